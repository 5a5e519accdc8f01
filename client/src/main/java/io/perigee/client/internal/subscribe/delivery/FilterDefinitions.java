package io.perigee.client.internal.subscribe.delivery;

import io.perigee.client.internal.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.subscribe.queue.TopicSubscription;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterReplyDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;

import java.util.stream.Stream;

/**
 * Defines the SQL filters of a subscription at the start of each delivery session. Nothing is pulled before the broker
 * has answered for all of them. A refusal ends the session, unless the other topics are read without the refused one.
 */
final class FilterDefinitions
{
    private static final int FIRST_SCHEMA_VERSION = 12;

    private final BrokerSession session;
    private final TopicSubscription[] filtered;
    /** Null without filters. */
    private final SubscriberProxy requests;
    /** The refusal of a slave only leaves the queues at the master. */
    private final boolean isAtSlave;
    private int sentCount;
    /** Of the next filter. */
    private int sentLength;
    private int answeredCount;

    FilterDefinitions(final BrokerSession session, final TopicSubscription[] topics, final boolean isAtSlave)
    {
        this.isAtSlave = isAtSlave;
        this.session = session;
        this.filtered = Stream.of(topics).filter(TopicSubscription::hasSql).toArray(TopicSubscription[]::new);
        this.requests = 0 == filtered.length ? null : new SubscriberProxy(session);
    }

    /** A session starts. */
    void begin()
    {
        sentCount = 0;
        sentLength = 0;
        answeredCount = 0;
    }

    boolean areAccepted()
    {
        return answeredCount == filtered.length;
    }

    /** Send the texts, as far as there is room. */
    void poll()
    {
        if (session.isOpen() && session.handshake().schemaVersion() < FIRST_SCHEMA_VERSION)
        {
            for (; sentCount < filtered.length && session.isOpen(); sentCount++)
            {
                refuse(filtered[sentCount], ErrorCode.VERSION_UNSUPPORTED,
                    "broker " + session.handshake().brokerName() + " has no SQL filters; they need version 0.3");
            }
        }

        while (session.isOpen() && sentCount < filtered.length)
        {
            final TopicSubscription topic = filtered[sentCount];
            final int length = requests.filterPart(topic, sentLength, session.maxFrameLengthBytes());
            if (0 == length)
            {
                return;
            }

            sentLength += length;
            if (sentLength == topic.sql().length)
            {
                sentLength = 0;
                sentCount++;
            }
        }
    }

    void onReply(final DirectBuffer buffer, final int offset)
    {
        final FilterReplyDecoder reply =
            new FilterReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        final ErrorCode status = ErrorCode.of(reply.status());
        final TopicSubscription topic =
            Stream.of(filtered).filter((it) -> it.filterId() == reply.filterId()).findFirst().orElse(null);
        if (null == topic || areAccepted())
        {
            session.end(ErrorCode.FRAME_INVALID, "the broker sent a FilterReply that is not valid");
        }
        else if (ErrorCode.OK != status)
        {
            refuse(topic, status, reply.explanation() + " (topic '" + topic.name() + "')");
        }
        else
        {
            answeredCount++;
        }
    }

    private void refuse(final TopicSubscription topic, final ErrorCode code, final String explanation)
    {
        if (!isAtSlave && topic.tryRefuseAlone(code, explanation))
        {
            answeredCount++;
        }
        else
        {
            session.end(code, explanation);
        }
    }
}
