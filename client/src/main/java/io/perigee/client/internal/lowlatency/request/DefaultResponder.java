package io.perigee.client.internal.lowlatency.request;

import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.client.Responder;
import io.perigee.client.Subscriber;
import io.perigee.client.internal.lowlatency.publish.DefaultPublisher;
import io.perigee.client.internal.lowlatency.session.Deadline;
import io.perigee.client.internal.lowlatency.session.SendDrain;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.client.internal.shared.CallGuard;
import io.perigee.client.internal.shared.OfferResults;
import io.perigee.client.internal.shared.OwnTopicCreation;
import io.perigee.client.internal.shared.Sender;
import io.perigee.client.internal.shared.reply.Replies;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.AsciiSequenceView;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A responder at the broker of its subscriber.
 */
public final class DefaultResponder implements Responder, Sender
{
    private static final MessageHandler NO_HANDLER = (message) -> {};
    /** Of a tag or an id. Requesters have shorter ones, and much longer ones would not fit a reply. */
    private static final int MAX_VALUE_LENGTH = 255;
    /** Time in the handler after which the subscriber is polled again, so that a slow handler keeps its sessions. */
    private static final long RUN_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final MessageHandler onRequest = this::onRequest;
    private final OutgoingMessage bodyOnly = new OutgoingMessage();
    /** A copy of the reply that the publisher has not taken yet. */
    private final OutgoingMessage held = new OutgoingMessage();
    private final ExpandableArrayBuffer heldBytes = new ExpandableArrayBuffer();
    private final UnsafeBuffer tag = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer id = new UnsafeBuffer(0, 0);
    private final AsciiSequenceView text = new AsciiSequenceView();
    private final ClientContext context;
    private final Subscriber subscriber;
    private final Runnable stopPoll;
    private final CallGuard guard;
    private final Function<String, DefaultPublisher> publishers;
    private final OwnTopicCreation creation;
    private DefaultPublisher publisher;
    private volatile boolean areOffersStopped;
    private boolean isHolding;
    /** Held replies that the publisher has refused for good. */
    private long droppedCount;
    private ErrorCode droppedCode = ErrorCode.BROKER_UNREACHABLE;
    private MessageHandler requestHandler;
    private long runEndNs;
    private boolean isRunOver;

    /**
     * @param guard      of the subscriber.
     * @param stopPoll   ends the subscriber's poll after the current message.
     * @param publishers opens one for the replies at the broker of a name.
     */
    public DefaultResponder(
        final ClientContext context,
        final Subscriber subscriber,
        final CallGuard guard,
        final Runnable stopPoll,
        final Function<String, DefaultPublisher> publishers,
        final OwnTopicCreation creation)
    {
        this.context = context;
        this.subscriber = subscriber;
        this.guard = guard;
        this.stopPoll = stopPoll;
        this.publishers = publishers;
        this.creation = creation;
        guard.sender(this);
    }

    @Override
    public int poll(final MessageHandler handler, final int limit)
    {
        final long outer = guard.enter();
        // The subscriber rejects a poll from within the handler, and the outer poll continues.
        final MessageHandler outerHandler = requestHandler;
        try
        {
            requestHandler = handler;
            return pollSessions(limit);
        }
        finally
        {
            requestHandler = outerHandler;
            guard.leave(outer);
        }
    }

    private int pollSessions(final int limit)
    {
        if (isHolding)
        {
            offerHeld();
        }
        int count = 0;
        do
        {
            isRunOver = false;
            runEndNs = context.nanoClock().nanoTime() + RUN_NS;
            count += subscriber.poll(onRequest, count < limit && canReply() ? limit - count : 0);
        }
        while (isRunOver && count < limit);
        if (null == publisher && subscriber.isConnected())
        {
            publisher = publishers.apply(subscriber.broker().name());
        }
        if (null != publisher)
        {
            publisher.poll();
            final boolean isMissing = !publisher.isClosed() && ErrorCode.TOPIC_NOT_FOUND == publisher.topic().fault();
            if (creation.poll(isMissing ? publisher.broker().name() : null))
            {
                publisher.topic().refresh();
            }
        }
        return count;
    }

    @Override
    public long reply(final RecordView request, final DirectBuffer buffer, final int offset, final int length)
    {
        final long outer = guard.enter();
        try
        {
            return send(request, bodyOnly.body(buffer, offset, length));
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public long reply(final RecordView request, final OutgoingMessage message)
    {
        final long outer = guard.enter();
        try
        {
            return send(request, message);
        }
        finally
        {
            guard.leave(outer);
        }
    }

    private long send(final RecordView request, final OutgoingMessage message)
    {
        if (!find(request, Replies.REPLY_TO, tag) || !find(request, Replies.CORRELATION_ID, id))
        {
            return NOT_A_REQUEST;
        }
        if (areOffersStopped || isClosed())
        {
            return Publisher.CLOSED;
        }
        if (null == publisher || isHolding)
        {
            return isHolding ? Publisher.BACK_PRESSURED : Publisher.NOT_CONNECTED;
        }

        final int propertiesLength = message.propertiesLength();
        int tagHash = 0;
        for (int i = 0; i < tag.capacity(); i++)
        {
            tagHash = 31 * tagHash + tag.getByte(i);
        }
        final long result = publisher.offer(message.topic(null).queueId(Replies.QUEUE_ID).tagHash(tagHash)
            .property(MessageConst.PROPERTY_TAGS, text.wrap(tag, 0, tag.capacity()))
            .property(MessageConst.PROPERTY_CORRELATION_ID, text.wrap(id, 0, id.capacity())));
        if (isTemporary(result))
        {
            hold(message);
        }
        message.truncateProperties(propertiesLength);
        return result > 0 || isHolding ? ACCEPTED : result;
    }

    @Override
    public int pending()
    {
        return (isHolding ? 1 : 0) + (null == publisher ? 0 : publisher.inFlight());
    }

    @Override
    public Subscriber subscriber()
    {
        return subscriber;
    }

    @Override
    public Publisher publisher()
    {
        return publisher;
    }

    @Override
    public void awaitConnected(final Duration timeout)
    {
        final Deadline deadline = new Deadline(context, timeout);
        subscriber.awaitConnected(timeout);
        while (!isConnected())
        {
            poll(NO_HANDLER, 0);
            deadline.idle(0);
            if (creation.isRefused())
            {
                throw new PerigeeException(ErrorCode.TOPIC_NOT_FOUND, creation.explanation());
            }
            if (!isConnected())
            {
                final ErrorCode fault = null == publisher ? subscriber.fault() : publisher.fault();
                deadline.check(ErrorCode.TOPIC_NOT_FOUND == fault ? ErrorCode.OK : fault,
                    null != publisher && AccessRefusals.contains(fault) ?
                    publisher.topic().explanation(fault) : Replies.TOPIC);
            }
        }
    }

    @Override
    public void close()
    {
        // The replies come first, because the subscriber commits their requests.
        CloseHelper.closeAll(() -> SendDrain.run(context, List.of(this)), this::endSends, creation, subscriber);
    }

    @Override
    public void closeNow()
    {
        CloseHelper.closeAll(this::endSends, creation, subscriber::closeNow);
    }

    @Override
    public CallGuard guard()
    {
        return guard;
    }

    @Override
    public void stopOffers()
    {
        areOffersStopped = true;
    }

    @Override
    public int unanswered()
    {
        return pending();
    }

    @Override
    public int pollAnswers()
    {
        return poll(NO_HANDLER, 0);
    }

    @Override
    public void endSends()
    {
        if (null != publisher)
        {
            publisher.closeNow();
        }
    }

    @Override
    public boolean hasEndedSends()
    {
        return null != publisher && publisher.hasEndedSends();
    }

    @Override
    public PerigeeException unreported()
    {
        final PerigeeException failure = null == publisher ? null : publisher.unreported();
        return null != failure ?
            failure : SendDrain.failure(droppedCode, droppedCount + (isHolding ? 1 : 0), "replies to requests");
    }

    private void onRequest(final RecordView request)
    {
        requestHandler.onMessage(request);
        isRunOver = context.nanoClock().nanoTime() - runEndNs >= 0;
        if (isRunOver || !canReply())
        {
            stopPoll.run();
        }
    }

    private boolean canReply()
    {
        return !isHolding && !areOffersStopped && isConnected();
    }

    private void offerHeld()
    {
        final long result = publisher.offer(held);
        isHolding = isTemporary(result);
        if (result < 0 && !isHolding)
        {
            droppedCount++;
            droppedCode = OfferResults.codeOf(result, publisher.topic());
            if (guard.reporter().isNew(droppedCode, Replies.TOPIC))
            {
                guard.reporter().log(droppedCode, "a reply that has waited for a session is dropped");
            }
        }
    }

    private void hold(final OutgoingMessage message)
    {
        final int bodyOffset = message.keysLength() + message.propertiesLength();
        message.copyPayload(heldBytes, 0);
        held.queueId(Replies.QUEUE_ID).userFlag(message.userFlag()).tagHash(message.tagHash())
            .delay(message.delayKind(), message.delay())
            .keys(heldBytes, 0, message.keysLength())
            .properties(heldBytes, message.keysLength(), message.propertiesLength())
            .body(heldBytes, bodyOffset, message.bodyLength());
        isHolding = true;
    }

    private static boolean isTemporary(final long result)
    {
        return Publisher.BACK_PRESSURED == result || Publisher.NOT_CONNECTED == result ||
            Publisher.TOPIC_NOT_FOUND == result || Publisher.REFUSED == result;
    }

    private boolean isConnected()
    {
        return null != publisher && publisher.isConnected();
    }

    /** Whether a message has the property, with a short value in ASCII. */
    private static boolean find(final RecordView message, final byte[] name, final UnsafeBuffer value)
    {
        boolean isValid = message.property(name, value) && value.capacity() > 0 && value.capacity() <= MAX_VALUE_LENGTH;
        for (int i = 0; isValid && i < value.capacity(); i++)
        {
            isValid = value.getByte(i) >= 0;
        }
        return isValid;
    }
}
