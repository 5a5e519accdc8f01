package io.perigee.client.internal.lowlatency.publish;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.ConnectionHandler;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.ProducerSequence;
import io.perigee.protocol.RunAckDecoder;
import io.perigee.protocol.SendAckDecoder;
import io.perigee.transport.FrameAction;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;

import static io.perigee.client.ClientContext.MAX_IN_FLIGHT;

/**
 * The sessions of a publisher, one after the other: takes their limits, reads the answers, and sends what is left to
 * send. An idempotent publisher sends what a lost session has left unanswered again, before anything else, as long as
 * the broker has the same log.
 */
final class PublisherSessions implements ConnectionHandler
{
    private static final int FRAME_LIMIT = 32;

    final Connection connection;
    final TopicLookups topics;
    final SendProxy sends;
    final InFlightSends inFlight;
    /** Null unless the publisher is a feed. */
    FeedSession feed;

    private final BrokerSession session;
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final SendAckDecoder sendAckDecoder = new SendAckDecoder();
    private final RunAckDecoder runAckDecoder = new RunAckDecoder();
    private final ErrorReplyDecoder errorReplyDecoder = new ErrorReplyDecoder();
    private final boolean isIdempotent;
    private long logId;
    private AckLevel ackLevel;
    private boolean isLast;

    /**
     * @param copies of an idempotent publisher, else null.
     */
    PublisherSessions(final ClientContext context, final String topic, final String brokerName, final SendCopies copies)
    {
        connection = new Connection(context, topic, brokerName, Connection.MASTER, this).countReconnects();
        session = connection.session();
        session.bulk(true);
        topics = new TopicLookups(context, connection);
        sends = new SendProxy(context, session, copies);
        isIdempotent = null != copies;
        inFlight = new InFlightSends(isIdempotent ?
            Math.min(context.get(MAX_IN_FLIGHT), ProducerSequence.MAX_GRANTED) : context.get(MAX_IN_FLIGHT), copies,
            context.monitor().counters());
    }

    int poll(final long nowNs)
    {
        int workCount = connection.poll(nowNs, FRAME_LIMIT);
        sends.onPoll();
        if (session.isOpen())
        {
            if (sends.hasParts())
            {
                workCount += sends.sendParts();
            }
            else
            {
                workCount += inFlight.repeat(sends) + topics.poll(nowNs);
            }
        }
        workCount += null == feed ? 0 : feed.poll(nowNs);
        inFlight.rethrowFailure();

        return workCount;
    }

    /** Why the publisher's feed has stopped; null if it has not, or there is none. */
    PerigeeException failure()
    {
        return null == feed ? null : feed.failure();
    }

    /** Of the last answer; null before the first. */
    AckLevel ackLevel()
    {
        return ackLevel;
    }

    /** No session follows this one, so its end gives up all unanswered sends. */
    void stopRepeating()
    {
        isLast = true;
    }

    /** Not from within a poll. */
    void close()
    {
        // An open claim would hold up everything that was sent before it.
        sends.abortClaim();
        connection.close();
        onSessionEnded(ErrorCode.OK, "");
    }

    @Override
    public void onSessionOpen()
    {
        onGrant(session.handshake().maxIdempotentInFlight());
        sends.onSessionOpen();
        if (logId != session.handshake().logId() && null == feed)
        {
            logId = session.handshake().logId();
            // Another log says nothing about the last one, except for the position of a feed.
            inFlight.abandon();
        }
        connection.explainSessionEnd(session);
        connection.clearFailures();
    }

    @Override
    public void onSessionEnded(final ErrorCode code, final String explanation)
    {
        sends.onSessionEnded();
        topics.onSessionEnded();
        inFlight.onSessionEnded();
        if (null != feed)
        {
            feed.onSessionEnded(code);
        }
        if (isLast)
        {
            inFlight.abandon();
        }
    }

    @Override
    public FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        switch (templateId)
        {
            case SendAckDecoder.TEMPLATE_ID ->
            {
                ackLevel = AckLevel.of(sendAckDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder).level());
                onGrant(sendAckDecoder.maxIdempotentInFlight());
                checkAnswers(inFlight.onAcks(sendAckDecoder.results()));
                if (inFlight.takeTopicRefusal())
                {
                    topics.refresh();
                }
            }
            case RunAckDecoder.TEMPLATE_ID ->
            {
                ackLevel = AckLevel.of(runAckDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder).level());
                onGrant(runAckDecoder.maxIdempotentInFlight());
                checkAnswers(inFlight.onRunAck(runAckDecoder));
            }
            case ErrorReplyDecoder.TEMPLATE_ID ->
            {
                errorReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                if (!inFlight.onError(errorReplyDecoder.correlationId(), ErrorCode.of(errorReplyDecoder.status())))
                {
                    connection.calls().onFrame(templateId, buffer, offset);
                }
            }
            default -> connection.calls().onFrame(templateId, buffer, offset);
        }

        return FrameAction.CONTINUE;
    }

    private void checkAnswers(final boolean areValid)
    {
        if (!areValid)
        {
            session.end(ErrorCode.FRAME_INVALID, "the broker answered a send that was not sent");
        }
    }

    private void onGrant(final int maxIdempotentInFlight)
    {
        final int maxInFlight = session.handshake().maxInFlight();
        inFlight.onGrant(isIdempotent ?
            Math.min(maxInFlight, Math.max(ProducerSequence.MAX_UNANSWERED, maxIdempotentInFlight)) : maxInFlight);
    }
}
