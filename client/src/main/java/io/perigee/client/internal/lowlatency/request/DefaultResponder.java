package io.perigee.client.internal.lowlatency.request;

import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.client.ReplyAddress;
import io.perigee.client.Responder;
import io.perigee.client.Subscriber;
import io.perigee.client.internal.lowlatency.publish.DefaultPublisher;
import io.perigee.client.internal.lowlatency.session.Deadline;
import io.perigee.client.internal.lowlatency.session.SendDrain;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.client.internal.shared.CallGuard;
import io.perigee.client.internal.shared.OfferResults;
import io.perigee.client.internal.shared.OwnTopicCreation;
import io.perigee.client.internal.shared.Replies;
import io.perigee.client.internal.shared.Sender;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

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
    /** Time in the handler after which the subscriber is polled again, so that a slow handler keeps its sessions. */
    private static final long RUN_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final MessageHandler onRequest = this::onRequest;
    private final OutgoingMessage bodyOnly = new OutgoingMessage();
    private final OutgoingMessage addressed = new OutgoingMessage();
    private final ReplyAddress current = new ReplyAddress();
    private final HeldReplies held = new HeldReplies();
    private final ClientContext context;
    private final Subscriber subscriber;
    private final Runnable stopPoll;
    private final CallGuard guard;
    private final Function<String, DefaultPublisher> publishers;
    private final OwnTopicCreation creation;
    private DefaultPublisher publisher;
    private volatile boolean areOffersStopped;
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
        offerHeld();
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
            return reply(request, bodyOnly.body(buffer, offset, length));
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
            current.readFrom(request);
            return send(current, message, true);
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public long reply(
        final ReplyAddress to, final DirectBuffer buffer, final int offset, final int length, final boolean isLast)
    {
        final long outer = guard.enter();
        try
        {
            return send(to, bodyOnly.body(buffer, offset, length), isLast);
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public long reply(final ReplyAddress to, final OutgoingMessage message, final boolean isLast)
    {
        final long outer = guard.enter();
        try
        {
            return send(to, message, isLast);
        }
        finally
        {
            guard.leave(outer);
        }
    }

    private long send(final ReplyAddress to, final OutgoingMessage content, final boolean isLast)
    {
        if (!to.isOpen())
        {
            return NOT_A_REQUEST;
        }
        if (areOffersStopped || isClosed())
        {
            return Publisher.CLOSED;
        }
        if (null == publisher || held.isFull())
        {
            return null == publisher ? Publisher.NOT_CONNECTED : Publisher.BACK_PRESSURED;
        }

        final long result = offerOrHold(to.address(addressed, content, isLast));
        if (result > 0)
        {
            to.onReplied(isLast);
        }

        return result > 0 ? ACCEPTED : result;
    }

    private long offerOrHold(final OutgoingMessage reply)
    {
        final long result = held.isEmpty() ? publisher.offer(reply) :
            isTooLarge(reply) ? Publisher.MESSAGE_TOO_LARGE : Publisher.BACK_PRESSURED;
        if (isTemporary(result))
        {
            held.add(reply);
            return ACCEPTED;
        }

        return result;
    }

    private boolean isTooLarge(final OutgoingMessage reply)
    {
        return reply.bodyLength() > publisher.maxMessageLengthBytes() || publisher.isConnected() &&
            reply.keysLength() + reply.propertiesLength() > publisher.maxAttributesLengthBytes();
    }

    @Override
    public int pending()
    {
        return held.size() + (null == publisher ? 0 : publisher.inFlight());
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
            failure : SendDrain.failure(droppedCode, droppedCount + held.size(), "replies to requests");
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
        return held.isEmpty() && !areOffersStopped && isConnected();
    }

    private void offerHeld()
    {
        long result;
        while (!held.isEmpty() && !isTemporary(result = publisher.offer(held.first())))
        {
            held.removeFirst();
            if (result < 0)
            {
                droppedCount++;
                droppedCode = OfferResults.codeOf(result, publisher.topic());
                if (guard.reporter().isNew(droppedCode, Replies.TOPIC))
                {
                    guard.reporter().log(droppedCode, "a reply that has waited for a session is dropped");
                }
            }
        }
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
}
