package io.perigee.client.internal.subscribe.delivery;

import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.subscribe.queue.TopicSelection;
import io.perigee.client.internal.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.subscribe.queue.WatchChange;
import io.perigee.client.internal.subscribe.queue.WatchProxy;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.WatchReplyDecoder;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Defines the lists of keys and of tags in each delivery session, and sends the changes of the keys. A list of keys
 * that the broker cannot take ends the session, unless the pulls of its topic are refused too. Without a list of tags
 * the broker sends all messages, and the client selects.
 */
final class WatchDefinitions
{
    private static final int FIRST_SCHEMA_VERSION = 13;

    private final BrokerSession session;
    private final List<TopicSubscription> topics;
    private final SubscriptionListener listener;
    private final Int2ObjectHashMap<Definition> byId = new Int2ObjectHashMap<>();
    private final Map<TopicSelection, Definition> tagLists = new HashMap<>();
    private final List<Definition> keyLists = new ArrayList<>();
    private final ArrayDeque<WatchChange> unsent = new ArrayDeque<>(0);
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final WatchReplyDecoder reply = new WatchReplyDecoder();
    /** Null until the first list. */
    private WatchProxy requests;
    private int lastId;
    private boolean areDefined;

    WatchDefinitions(
        final BrokerSession session, final List<TopicSubscription> topics, final SubscriptionListener listener)
    {
        this.session = session;
        this.topics = topics.stream().filter(TopicSubscription::needsList).toList();
        this.listener = listener;
        this.areDefined = this.topics.isEmpty();
    }

    /** Whether the broker of the open session has watch lists, and reports the offsets that it skips. */
    boolean areSupported()
    {
        return session.handshake().schemaVersion() >= FIRST_SCHEMA_VERSION;
    }

    /** Define the tags of a topic if they need a list. Returns false until its queues may be pulled. */
    boolean defineTags(final TopicSelection topic)
    {
        if (!topic.needsTagList() || !areSupported())
        {
            return true;
        }
        if (!tagLists.containsKey(topic))
        {
            tagLists.put(topic, newDefinition(topic, false));
            unsent.add(WatchChange.defineTags(lastId, topic));
        }
        return tagLists.get(topic).isAnswered;
    }

    /** Free the list of a topic that is no longer read, or has another id. */
    void dropTags(final TopicSelection topic)
    {
        final Definition dropped = tagLists.remove(topic);
        if (null != dropped)
        {
            byId.remove(dropped.id);
            topic.tagListId(0);
            unsent.add(WatchChange.drop(dropped.id, topic));
        }
    }

    /** The lists end with their session. */
    void reset()
    {
        tagLists.keySet().forEach((topic) -> topic.tagListId(0));
        keyLists.forEach((list) -> list.topic.keys().onSessionEnded());
        tagLists.clear();
        keyLists.clear();
        byId.clear();
        unsent.clear();
        lastId = 0;
        areDefined = topics.isEmpty();
    }

    /** Whether the broker has answered for the topics of the subscription. */
    boolean areDefined()
    {
        return areDefined;
    }

    /** Send what is due, as far as there is room. Returns whether a change was completed. */
    boolean poll()
    {
        if (!areDefined && session.isOpen())
        {
            defineAll();
        }

        boolean hasSent = false;
        while (hasUnsent() && session.isOpen() && requests.send(unsent.element(), session.maxFrameLengthBytes()))
        {
            unsent.remove();
            hasSent = true;
        }
        return hasSent;
    }

    /** Report the patterns that have become complete. */
    void report()
    {
        for (int i = 0; i < keyLists.size(); i++)
        {
            keyLists.get(i).topic.keys().report(listener);
        }
    }

    void onReply(final DirectBuffer buffer, final int offset)
    {
        final Definition list = byId.get(reply.wrapAndApplyHeader(buffer, offset, headerDecoder).listId());
        if (null == list)
        {
            return;
        }

        final ErrorCode status = ErrorCode.of(reply.status());
        if (!list.hasKeys)
        {
            list.isAnswered = true;
            list.topic.tagListId(ErrorCode.OK == status ? list.id : 0);
        }
        else if (ErrorCode.OK == status)
        {
            list.isAnswered = true;
            list.topic.keys().onAccepted(reply.number());
        }
        else if (ErrorCode.ACCESS_DENIED == status || ErrorCode.TOPIC_NOT_FOUND == status)
        {
            list.topic.keys().onDenied();
        }
        else
        {
            onKeysRefused(list, status, reply.explanation());
        }
    }

    private void onKeysRefused(final Definition list, final ErrorCode status, final String explanation)
    {
        final boolean isShorter = (list.isAnswered || ErrorCode.TOO_MANY_PATTERNS == status) &&
            list.topic.keys().onRefused(reply.number(), status, explanation, listener);
        if (!list.isAnswered && isShorter)
        {
            defineKeys(list);
        }
        else if (!list.isAnswered)
        {
            session.end(status, explanation + " (topic '" + list.topic.name() + "')");
        }
    }

    private void defineAll()
    {
        if (0 == lastId)
        {
            topics.stream().filter(TopicSubscription::isDescribed).forEach(this::define);
        }
        areDefined = session.isOpen() &&
            byId.values().stream().allMatch((list) -> list.isAnswered || list.hasKeys && list.topic.keys().isDenied());
    }

    private void define(final TopicSelection topic)
    {
        if (null != topic.keys() && !areSupported())
        {
            session.end(ErrorCode.VERSION_UNSUPPORTED,
                "broker " + session.handshake().brokerName() + " cannot select by key; that needs version 0.4");
        }
        else if (null != topic.keys())
        {
            final Definition list = newDefinition(topic, true);
            keyLists.add(list);
            defineKeys(list);
        }
        defineTags(topic);
    }

    private void defineKeys(final Definition list)
    {
        list.topic.keys().define(list.id);
        unsent.add(list.topic.keys().takeChange());
    }

    private Definition newDefinition(final TopicSelection topic, final boolean hasKeys)
    {
        final Definition list = new Definition(++lastId, topic, hasKeys);
        requests = null == requests ? new WatchProxy(session) : requests;
        byId.put(list.id, list);
        return list;
    }

    /** Takes the next change of each list when the earlier ones are sent. */
    private boolean hasUnsent()
    {
        for (int i = unsent.isEmpty() ? keyLists.size() - 1 : -1; i >= 0; i--)
        {
            final Definition list = keyLists.get(i);
            final WatchChange change = list.isAnswered ? list.topic.keys().takeChange() : null;
            if (null != change)
            {
                unsent.add(change);
            }
        }
        return !unsent.isEmpty();
    }

    private static final class Definition
    {
        private final int id;
        private final TopicSelection topic;
        private final boolean hasKeys;
        private boolean isAnswered;

        Definition(final int id, final TopicSelection topic, final boolean hasKeys)
        {
            this.id = id;
            this.topic = topic;
            this.hasKeys = hasKeys;
        }
    }
}
