package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.lowlatency.subscribe.queue.DefinitionProxy;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSelection;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.WatchChange;
import io.perigee.client.internal.lowlatency.subscribe.queue.WatchedKeys;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterReplyDecoder;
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
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Defines the SQL filters and the lists of keys and tags at the start of each delivery session, and sends the changes
 * of the keys. Nothing is pulled before the broker has answered for all of them.
 * <ul>
 * <li>A refused filter ends the session, unless the other topics are read without its topic. A filter for which the
 * broker had no room is then sent again from time to time.
 * <li>A refused list of keys ends the session, unless the pulls of its topic are refused too.
 * <li>Without a list of tags the broker sends all messages, and the client selects.
 * </ul>
 */
final class Definitions
{
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final BrokerSession session;
    private final List<TopicSubscription> topics;
    private final SubscriptionListener listener;
    private final Int2ObjectHashMap<Definition> byId = new Int2ObjectHashMap<>();
    private final Map<TopicSelection, Definition> tagLists = new HashMap<>();
    private final List<Definition> keyLists = new ArrayList<>();
    private final ArrayDeque<WatchChange> unsent = new ArrayDeque<>(0);
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final WatchReplyDecoder reply = new WatchReplyDecoder();
    /** Null until the first definition. */
    private DefinitionProxy requests;
    private int lastId;
    private boolean areListsDefined;

    private final List<TopicSelection> filtered;
    private final ArrayDeque<TopicSelection> unsentFilters;
    private final List<TopicSelection> withoutRoom = new ArrayList<>();
    /** The refusal of a slave only leaves the queues at the master. */
    private final boolean isAtSlave;
    private final boolean hasOtherTopics;
    private long retryNs;
    /** Whether the subscriber has started with these filters, so that no caller waits for a refusal. */
    private boolean wereAccepted;
    private int sentFilterLength;
    private int awaitedFilters;

    Definitions(
        final BrokerSession session,
        final TopicSelection[] selections,
        final List<TopicSubscription> listed,
        final SubscriptionListener listener,
        final boolean isAtSlave)
    {
        this.session = session;
        this.listener = listener;
        this.isAtSlave = isAtSlave;
        this.hasOtherTopics = selections.length > 1;
        this.topics = listed.stream().filter(TopicSubscription::needsList).toList();
        this.areListsDefined = topics.isEmpty();
        this.filtered = Stream.of(selections).filter(TopicSelection::hasSql).toList();
        this.unsentFilters = new ArrayDeque<>(filtered);
        this.awaitedFilters = filtered.size();
    }

    /** A session starts. */
    void begin(final long nowNs)
    {
        retryNs = nowNs + RETRY_NS;
        wereAccepted |= awaitedFilters <= 0;
        unsentFilters.clear();
        unsentFilters.addAll(filtered);
        withoutRoom.clear();
        sentFilterLength = 0;
        awaitedFilters = filtered.size();
        endLists();
    }

    /** Define the tags of a topic if they need a list. Returns false until its queues may be pulled. */
    boolean defineTags(final TopicSelection topic)
    {
        if (!topic.needsTagList())
        {
            return true;
        }
        if (!tagLists.containsKey(topic))
        {
            tagLists.put(topic, newDefinition(topic, null));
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
    void endLists()
    {
        tagLists.keySet().forEach((topic) -> topic.tagListId(0));
        keyLists.forEach((list) -> list.keys.onSessionEnded());
        tagLists.clear();
        keyLists.clear();
        byId.clear();
        unsent.clear();
        lastId = 0;
        areListsDefined = topics.isEmpty();
    }

    /** Whether the broker has answered for the topics of the subscription. */
    boolean areAnswered()
    {
        return areListsDefined && awaitedFilters <= 0;
    }

    /** Send what is due, as far as there is room. Returns whether a change of a list was completed. */
    boolean poll(final long nowNs)
    {
        if (!areListsDefined && session.isOpen())
        {
            defineAll();
        }

        boolean hasSent = false;
        while (hasUnsent() && session.isOpen() && requests().send(unsent.element(), session.maxFrameLengthBytes()))
        {
            unsent.remove();
            hasSent = true;
        }

        if (!withoutRoom.isEmpty() && areAnswered() && nowNs - retryNs >= 0)
        {
            retryNs = nowNs + RETRY_NS;
            unsentFilters.addAll(withoutRoom);
            withoutRoom.clear();
        }
        while (!unsentFilters.isEmpty() && session.isOpen() && sendFilter(unsentFilters.element()))
        {
            unsentFilters.remove();
            sentFilterLength = 0;
        }
        return hasSent;
    }

    /** Report the patterns that have become complete. */
    void report()
    {
        for (int i = 0; i < keyLists.size(); i++)
        {
            keyLists.get(i).keys.report(listener);
        }
    }

    void onFilterReply(final DirectBuffer buffer, final int offset)
    {
        final FilterReplyDecoder answer = new FilterReplyDecoder().wrapAndApplyHeader(buffer, offset, headerDecoder);
        final ErrorCode status = ErrorCode.of(answer.status());
        final TopicSelection topic =
            filtered.stream().filter((it) -> it.filterId() == answer.filterId()).findFirst().orElse(null);
        if (null == topic || awaitedFilters <= 0 && ErrorCode.TOO_MANY_FILTERS != topic.sqlRefusal())
        {
            session.end(ErrorCode.FRAME_INVALID, "the broker sent a FilterReply that is not valid");
        }
        else if (ErrorCode.OK != status)
        {
            onFilterRefused(topic, status, withTopic(answer.explanation(), topic));
        }
        else
        {
            awaitedFilters--;
            if (!isAtSlave)
            {
                topic.onSqlAccepted();
            }
        }
    }

    void onListReply(final DirectBuffer buffer, final int offset)
    {
        final Definition list = byId.get(reply.wrapAndApplyHeader(buffer, offset, headerDecoder).listId());
        if (null == list)
        {
            return;
        }

        final ErrorCode status = ErrorCode.of(reply.status());
        if (!list.hasKeys())
        {
            list.isAnswered = true;
            list.topic.tagListId(ErrorCode.OK == status ? list.id : 0);
        }
        else if (ErrorCode.OK == status)
        {
            list.isAnswered = true;
            list.keys.onAccepted(reply.number());
        }
        else if (ErrorCode.ACCESS_DENIED == status || ErrorCode.TOPIC_NOT_FOUND == status)
        {
            list.keys.onDenied();
        }
        else
        {
            onKeysRefused(list, status, reply.explanation());
        }
    }

    /** Returns false if there was no room for the rest of the text. */
    private boolean sendFilter(final TopicSelection topic)
    {
        int length;
        do
        {
            length = requests().filterPart(topic, sentFilterLength, session.maxFrameLengthBytes());
            sentFilterLength += length;
        }
        while (length > 0 && sentFilterLength < topic.sql().length);
        return length > 0;
    }

    private void onFilterRefused(final TopicSelection topic, final ErrorCode code, final String explanation)
    {
        final boolean lacksRoom = ErrorCode.TOO_MANY_FILTERS == code;
        if (!isAtSlave && (topic.tryRefuseAlone(code, explanation) || lacksRoom && wereAccepted && hasOtherTopics))
        {
            awaitedFilters--;
            if (lacksRoom)
            {
                withoutRoom.add(topic);
            }
        }
        else
        {
            session.end(code, explanation);
        }
    }

    private void onKeysRefused(final Definition list, final ErrorCode status, final String explanation)
    {
        final boolean isShorter = (list.isAnswered || ErrorCode.TOO_MANY_PATTERNS == status) &&
            list.keys.onRefused(reply.number(), status, explanation, listener);
        if (!list.isAnswered && isShorter)
        {
            defineKeys(list);
        }
        else if (!list.isAnswered)
        {
            session.end(status, withTopic(explanation, list.topic));
        }
    }

    private void defineAll()
    {
        if (0 == lastId)
        {
            topics.stream().filter(TopicSubscription::isDescribed).forEach(this::define);
        }
        areListsDefined = session.isOpen() &&
            byId.values().stream().allMatch((list) -> list.isAnswered || list.hasKeys() && list.keys.isDenied());
    }

    private void define(final TopicSubscription topic)
    {
        if (null != topic.keys())
        {
            final Definition list = newDefinition(topic, topic.keys());
            keyLists.add(list);
            defineKeys(list);
        }
        defineTags(topic);
    }

    private void defineKeys(final Definition list)
    {
        list.keys.define(list.id);
        unsent.add(list.keys.takeChange());
    }

    private Definition newDefinition(final TopicSelection topic, final WatchedKeys keys)
    {
        final Definition list = new Definition(++lastId, topic, keys);
        byId.put(list.id, list);
        return list;
    }

    /** Takes the next change of each list when the earlier ones are sent. */
    private boolean hasUnsent()
    {
        for (int i = unsent.isEmpty() ? keyLists.size() - 1 : -1; i >= 0; i--)
        {
            final Definition list = keyLists.get(i);
            final WatchChange change = list.isAnswered ? list.keys.takeChange() : null;
            if (null != change)
            {
                unsent.add(change);
            }
        }
        return !unsent.isEmpty();
    }

    private DefinitionProxy requests()
    {
        requests = null == requests ? new DefinitionProxy(session) : requests;
        return requests;
    }

    private static String withTopic(final String explanation, final TopicSelection topic)
    {
        return topic.name().isEmpty() ? explanation : explanation + " (topic '" + topic.name() + "')";
    }

    private static final class Definition
    {
        private final int id;
        private final TopicSelection topic;
        /** Null for a list of tags. */
        private final WatchedKeys keys;
        private boolean isAnswered;

        Definition(final int id, final TopicSelection topic, final WatchedKeys keys)
        {
            this.id = id;
            this.topic = topic;
            this.keys = keys;
        }

        boolean hasKeys()
        {
            return null != keys;
        }
    }
}
