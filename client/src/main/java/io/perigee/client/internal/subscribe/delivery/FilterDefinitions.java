package io.perigee.client.internal.subscribe.delivery;

import io.perigee.client.internal.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.subscribe.queue.TopicSelection;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterReplyDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Defines the SQL filters of a subscription at the start of each delivery session. Nothing is pulled before the broker
 * has answered for all of them. A refusal ends the session, unless the other topics are read without the refused one.
 * A filter for which the broker had no room is then sent again from time to time.
 */
final class FilterDefinitions
{
    private static final int FIRST_SCHEMA_VERSION = 12;
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final BrokerSession session;
    private final TopicSelection[] filtered;
    /** Null without filters. */
    private final SubscriberProxy requests;
    /** The refusal of a slave only leaves the queues at the master. */
    private final boolean isAtSlave;
    private final boolean hasOtherTopics;
    private final ArrayDeque<TopicSelection> unsent = new ArrayDeque<>();
    private final List<TopicSelection> withoutRoom = new ArrayList<>();
    private long retryNs;
    /** Whether the subscriber has started with these filters, so that no caller waits for a refusal. */
    private boolean wereAccepted;
    /** Of the next filter. */
    private int sentLength;
    private int answeredCount;

    FilterDefinitions(final BrokerSession session, final TopicSelection[] topics, final boolean isAtSlave)
    {
        this.isAtSlave = isAtSlave;
        this.session = session;
        this.hasOtherTopics = topics.length > 1;
        this.filtered = Stream.of(topics).filter(TopicSelection::hasSql).toArray(TopicSelection[]::new);
        this.requests = 0 == filtered.length ? null : new SubscriberProxy(session);
        Collections.addAll(unsent, filtered);
    }

    /** A session starts. */
    void begin(final long nowNs)
    {
        retryNs = nowNs + RETRY_NS;
        wereAccepted |= areAccepted();
        unsent.clear();
        Collections.addAll(unsent, filtered);
        withoutRoom.clear();
        sentLength = 0;
        answeredCount = 0;
    }

    boolean areAccepted()
    {
        return answeredCount >= filtered.length;
    }

    /** Send the texts, as far as there is room. */
    void poll()
    {
        if (session.isOpen() && session.handshake().schemaVersion() < FIRST_SCHEMA_VERSION)
        {
            while (session.isOpen() && !unsent.isEmpty())
            {
                refuse(unsent.remove(), ErrorCode.VERSION_UNSUPPORTED,
                    "broker " + session.handshake().brokerName() + " has no SQL filters; they need version 0.3");
            }
        }

        while (session.isOpen() && !unsent.isEmpty())
        {
            final TopicSelection topic = unsent.peek();
            final int length = requests.filterPart(topic, sentLength, session.maxFrameLengthBytes());
            if (0 == length)
            {
                return;
            }

            sentLength += length;
            if (sentLength == topic.sql().length)
            {
                sentLength = 0;
                unsent.remove();
            }
        }
    }

    /** Send the filters again that have found no room. Only when all are answered. */
    void retry(final long nowNs)
    {
        if (!withoutRoom.isEmpty() && nowNs - retryNs >= 0)
        {
            retryNs = nowNs + RETRY_NS;
            unsent.addAll(withoutRoom);
            withoutRoom.clear();
        }
        if (!unsent.isEmpty())
        {
            poll();
        }
    }

    void onReply(final DirectBuffer buffer, final int offset)
    {
        final FilterReplyDecoder reply =
            new FilterReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        final ErrorCode status = ErrorCode.of(reply.status());
        final TopicSelection topic =
            Stream.of(filtered).filter((it) -> it.filterId() == reply.filterId()).findFirst().orElse(null);
        if (null == topic || areAccepted() && ErrorCode.TOO_MANY_FILTERS != topic.sqlRefusal())
        {
            session.end(ErrorCode.FRAME_INVALID, "the broker sent a FilterReply that is not valid");
        }
        else if (ErrorCode.OK != status)
        {
            final String where = topic.name().isEmpty() ? "" : " (topic '" + topic.name() + "')";
            refuse(topic, status, reply.explanation() + where);
        }
        else
        {
            answeredCount++;
            if (!isAtSlave)
            {
                topic.onSqlAccepted();
            }
        }
    }

    private void refuse(final TopicSelection topic, final ErrorCode code, final String explanation)
    {
        final boolean lacksRoom = ErrorCode.TOO_MANY_FILTERS == code;
        if (!isAtSlave && (topic.tryRefuseAlone(code, explanation) || lacksRoom && wereAccepted && hasOtherTopics))
        {
            answeredCount++;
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
}
