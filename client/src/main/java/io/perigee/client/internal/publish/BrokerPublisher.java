package io.perigee.client.internal.publish;

import io.perigee.client.AckHandler;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageBatch;
import io.perigee.client.MessageClaim;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.internal.Names;
import io.perigee.client.internal.session.Connection;
import io.perigee.client.internal.session.ConnectionHandler;
import io.perigee.client.internal.session.Deadline;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.ProducerSequence;
import io.perigee.protocol.SendAckDecoder;
import io.perigee.protocol.TopicReplyDecoder;
import io.perigee.transport.FrameAction;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;

import java.time.Duration;

import static io.perigee.client.ClientContext.MAX_IN_FLIGHT;
import static io.perigee.client.ClientContext.MAX_MESSAGE_LENGTH;
import static io.perigee.client.ClientContext.ROUTE_INTERVAL;

/**
 * Publishes to one broker, within the window that it grants. An idempotent publisher sends what a lost session has left
 * unanswered again, before anything else, as long as the broker has the same log.
 */
public final class BrokerPublisher implements Publisher, ConnectionHandler, MessageClaim.Owner
{
    private static final int FRAME_LIMIT = 32;
    private static final long SENDABLE = 0;

    private final ClientContext context;
    private final Connection connection;
    private final BrokerSession session;
    private final TopicLookups topics;
    private final SendProxy sends;
    private final InFlightSends inFlight;
    private final SendCopies copies;
    private final int maxWindow;
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final SendAckDecoder sendAckDecoder = new SendAckDecoder();
    private final TopicReplyDecoder topicReplyDecoder = new TopicReplyDecoder();
    private final ErrorReplyDecoder errorReplyDecoder = new ErrorReplyDecoder();
    private final TopicLookup topic;
    private final int queueId;
    private final OutgoingMessage bodyOnly = new OutgoingMessage();
    private int window;
    private int maxMessageLengthBytes;
    private long logId;
    private AckLevel ackLevel;
    private int claimedLength;
    private boolean isClaimed;
    private boolean isPolling;
    private boolean isClosed;

    /**
     * @param topicName    of the publisher's own topic; empty for none.
     * @param brokerName   to send to; empty for any.
     * @param queueId      of offers that do not name one.
     * @param isIdempotent whether unanswered sends are sent again.
     */
    public BrokerPublisher(
        final ClientContext context,
        final String topicName,
        final String brokerName,
        final int queueId,
        final boolean isIdempotent)
    {
        this.context = context;
        this.connection = new Connection(context, topicName, brokerName, Connection.MASTER, this);
        this.session = connection.session();
        this.topics = new TopicLookups(connection, context.get(ROUTE_INTERVAL), context.nanoClock().nanoTime());
        this.copies = isIdempotent ? new SendCopies() : null;
        this.maxWindow = isIdempotent ?
            Math.min(context.get(MAX_IN_FLIGHT), ProducerSequence.MAX_UNANSWERED) : context.get(MAX_IN_FLIGHT);
        this.sends = new SendProxy(context, session, copies);
        this.inFlight = new InFlightSends(maxWindow, copies);
        this.maxMessageLengthBytes = context.get(MAX_MESSAGE_LENGTH);
        this.topic = topicName.isEmpty() ? null : topics.add(topicName);
        this.queueId = queueId;
    }

    @Override
    public Publisher ackHandler(final AckHandler handler)
    {
        inFlight.ackHandler(handler);
        return this;
    }

    @Override
    public PublishedTopic addTopic(final String name)
    {
        return topics.add(Names.checkTopic(name));
    }

    @Override
    public PublishedTopic topic()
    {
        return topic;
    }

    @Override
    public int queueId()
    {
        return queueId;
    }

    @Override
    public long offer(final int toQueueId, final DirectBuffer buffer, final int offset, final int length)
    {
        return offer(bodyOnly.queueId(toQueueId).body(buffer, offset, length));
    }

    @Override
    public long offer(final OutgoingMessage message)
    {
        final TopicLookup target = own(null == message.topic() ? topic : message.topic());
        final long result = check(
            target, message.queueId(), message.bodyLength(), message.payloadLength() - message.bodyLength());

        return SENDABLE == result ? onSent(sends.send(target.topicId(), message)) : result;
    }

    @Override
    public long offerBatch(final PublishedTopic target, final int toQueueId, final MessageBatch batch)
    {
        if (0 == batch.messageCount())
        {
            throw new IllegalArgumentException("the batch is empty");
        }
        final TopicLookup known = own(target);
        final long result = check(known, toQueueId, batch.lengthBytes(), batch.longestAttributesLength());

        return SENDABLE == result ? onSent(sends.sendBatch(known.topicId(), toQueueId, batch)) : result;
    }

    @Override
    public long tryClaim(final int toQueueId, final int length, final MessageClaim claim)
    {
        if (claim.isOpen())
        {
            throw new IllegalStateException("the claim is open");
        }
        final TopicLookup target = own(topic);
        final long refusal = check(target, toQueueId, length, 0);
        if (SENDABLE != refusal)
        {
            return refusal;
        }
        if (length > sends.maxSliceLength())
        {
            return MESSAGE_TOO_LARGE;
        }

        final long sequence = sends.claim(target.topicId(), bodyOnly.queueId(toQueueId), length);
        if (sequence > 0)
        {
            isClaimed = true;
            claimedLength = length;
            final int offset = session.offset();
            claim.wrap(this, session.buffer(), offset, offset + SendProxy.SEND_OVERHEAD, length, sequence);
            return inFlight.publicSequence(sequence);
        }

        return sequence;
    }

    @Override
    public long commitClaim(final long sequence)
    {
        if (!isClaimed)
        {
            return CLOSED;
        }

        isClaimed = false;
        sends.commit(claimedLength);
        return onSent(sequence);
    }

    @Override
    public void abortClaim()
    {
        if (isClaimed)
        {
            isClaimed = false;
            session.abort();
        }
    }

    @Override
    public long lastBornTimestampMs()
    {
        return sends.lastBornTimestampMs();
    }

    @Override
    public void giveUp(final long sequence)
    {
        inFlight.giveUp(sequence);
    }

    @Override
    public int poll()
    {
        if (isPolling)
        {
            throw new IllegalStateException("an ack handler must not poll its publisher");
        }
        if (isClosed || isClaimed)
        {
            return 0;
        }

        isPolling = true;
        try
        {
            return poll(context.nanoClock().nanoTime());
        }
        finally
        {
            isPolling = false;
            if (isClosed)
            {
                end();
            }
        }
    }

    @Override
    public boolean isConnected()
    {
        return !isClosed && session.isOpen() && (null == topic || topic.isResolved());
    }

    @Override
    public boolean isClosed()
    {
        return isClosed;
    }

    @Override
    public ErrorCode fault()
    {
        return null != topic && ErrorCode.OK != topic.fault() ? topic.fault() : connection.fault();
    }

    @Override
    public ErrorCode lastSessionEnd()
    {
        return connection.lastSessionEnd();
    }

    @Override
    public BrokerInfo broker()
    {
        return connection.broker();
    }

    @Override
    public AckLevel ackLevel()
    {
        return ackLevel;
    }

    @Override
    public int inFlight()
    {
        return inFlight.size();
    }

    @Override
    public int maxInFlight()
    {
        return window;
    }

    @Override
    public int maxMessageLengthBytes()
    {
        return maxMessageLengthBytes;
    }

    @Override
    public int maxAttributesLengthBytes()
    {
        return session.handshake().maxAttributesLengthBytes();
    }

    @Override
    public int maxClaimLengthBytes()
    {
        return sends.maxSliceLength();
    }

    @Override
    public void awaitConnected(final Duration timeout)
    {
        if (isClosed)
        {
            throw new IllegalStateException("the publisher is closed");
        }
        final Deadline deadline = new Deadline(context, timeout);
        connection.clearFault();
        topics.clearFaults();
        while (!isConnected())
        {
            final int workCount = poll();
            if (!isConnected())
            {
                final boolean isTopic = null != topic && ErrorCode.OK != topic.fault();
                deadline.check(fault(), isTopic ? topic.name() : connection.explanation());
                deadline.idle(workCount);
            }
        }
    }

    @Override
    public boolean awaitAnswers(final Duration timeout)
    {
        final Deadline deadline = new Deadline(context, timeout);
        while (inFlight.size() > 0 && !deadline.isOver())
        {
            deadline.idle(poll());
        }

        return 0 == inFlight.size();
    }

    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            if (!isPolling)
            {
                end();
            }
        }
    }

    @Override
    public void onSessionOpen()
    {
        window = Math.min(maxWindow, session.handshake().maxInFlight());
        maxMessageLengthBytes = Math.min(context.get(MAX_MESSAGE_LENGTH), session.handshake().maxMessageLengthBytes());
        if (null != copies)
        {
            maxMessageLengthBytes = Math.min(maxMessageLengthBytes, SendCopies.MAX_PAYLOAD_LENGTH);
        }
        if (logId != session.handshake().logId())
        {
            logId = session.handshake().logId();
            // Another log says nothing about the last one.
            inFlight.abandon();
        }
        connection.explainSessionEnd(session);
        connection.clearFailures();
    }

    @Override
    public void onSessionEnded(final ErrorCode code, final String explanation)
    {
        sends.dropParts();
        isClaimed = false;
        window = 0;
        topics.onSessionEnded();
        inFlight.onSessionEnded();
        if (isClosed)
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
                if (!inFlight.onAcks(sendAckDecoder.results()))
                {
                    session.end(ErrorCode.FRAME_INVALID, "the broker answered a send that was not sent");
                }
                if (inFlight.takeTopicRefusal())
                {
                    topics.refresh();
                }
            }
            case TopicReplyDecoder.TEMPLATE_ID ->
                topics.onReply(topicReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case ErrorReplyDecoder.TEMPLATE_ID ->
                onError(errorReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            default -> session.end(ErrorCode.FRAME_INVALID, "unexpected frame of template " + templateId);
        }

        return FrameAction.CONTINUE;
    }

    private int poll(final long nowNs)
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
                workCount += inFlight.repeat(sends, window) + topics.poll(nowNs);
            }
        }
        inFlight.rethrowFailure();

        return workCount;
    }

    private void end()
    {
        // An open claim would hold up everything that was sent before it.
        abortClaim();
        connection.close();
        onSessionEnded(ErrorCode.OK, "");
    }

    private TopicLookup own(final PublishedTopic target)
    {
        if (null == target)
        {
            throw new IllegalArgumentException("the publisher has no topic of its own: name one in the message");
        }
        if (!(target instanceof TopicLookup) || !((TopicLookup)target).isOf(topics))
        {
            throw new IllegalArgumentException("topic '" + target.name() + "' belongs to another publisher");
        }

        return (TopicLookup)target;
    }

    private long check(final TopicLookup target, final int toQueueId, final int length, final long attributesLength)
    {
        if (isClosed)
        {
            return CLOSED;
        }
        if (length > maxMessageLengthBytes || length < 0)
        {
            return MESSAGE_TOO_LARGE;
        }
        if (!session.isOpen() || !target.isResolved())
        {
            return ErrorCode.TOPIC_NOT_FOUND == target.fault() ? TOPIC_NOT_FOUND : NOT_CONNECTED;
        }
        if (toQueueId < 0 || toQueueId >= target.queueCount())
        {
            return target.unknownQueue(toQueueId);
        }
        if (attributesLength > maxAttributesLengthBytes())
        {
            return MESSAGE_TOO_LARGE;
        }

        return hasRoom(length + (int)attributesLength) ? SENDABLE : BACK_PRESSURED;
    }

    private boolean hasRoom(final int payloadLength)
    {
        return inFlight.size() < window && !isClaimed && !sends.hasParts() && !inFlight.hasUnsent() &&
            (null == copies || copies.hasRoom(SendProxy.SEND_OVERHEAD + payloadLength));
    }

    private void onError(final ErrorReplyDecoder reply)
    {
        final ErrorCode code = ErrorCode.of(reply.status());
        if (!inFlight.onError(reply.correlationId(), code))
        {
            topics.onError(reply.correlationId(), code);
        }
    }

    private long onSent(final long sequence)
    {
        return sequence > 0 ? inFlight.add(sequence, sends.copyPosition()) : sequence;
    }
}
