package io.perigee.client.internal.classic.producer;

import io.perigee.client.AckHandler;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.internal.shared.OfferResults;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The sends through one publisher: those that wait for the transport, and those that wait for an answer. The former are
 * in lists that take turns, so that none holds up another one. A subclass offers the sends, reports their results
 * and decides when they time out. Belongs to the thread that polls the publisher.
 *
 * @param <S> of the sends.
 */
public abstract class SendQueue<S extends SendQueue.Entry> implements AckHandler
{
    /** The result of an offer whose send the subclass has ended or passed on. */
    protected static final long REMOVED = 0;

    private static final int OFFER_LIMIT = 256;
    private static final long REVIEW_INTERVAL_NS = TimeUnit.HOURS.toNanos(1);

    protected final Publisher publisher;

    /** The lists with sends, the one whose turn is next first. */
    private final ArrayDeque<Waiting<S>> waiting = new ArrayDeque<>();
    /** In the order of their sequences, which is almost always that of the answers. */
    private final ArrayDeque<S> inFlight = new ArrayDeque<>();
    /** Sent with the id of a deleted topic, the last one first. They wait for a lookup: it may be recreated. */
    private final ArrayDeque<S> outdated = new ArrayDeque<>();
    /** No send in flight is due for a review before this time. */
    private long inFlightReviewNs;

    @SuppressWarnings("this-escape")
    protected SendQueue(final Publisher publisher)
    {
        this.publisher = publisher.ackHandler(this);
    }

    /** The list in which a send waits for the transport. */
    protected abstract Waiting<S> listOf(S send);

    /** Returns the result of the publisher, or {@link #REMOVED}. After NOT_CONNECTED only the send's list waits. */
    protected abstract long offer(S send);

    protected abstract void onSent(S send, long sequence);

    /** The publisher has refused an offer. */
    protected abstract void onRefused(S send, ErrorCode code);

    /** @param lengthBytes of the first message in the log. */
    protected abstract void onAnswer(S send, int status, int queueId, long queueOffset, long position, int lengthBytes);

    /** End a send that is not stored, or pass it on. Returns false if it stays. */
    protected abstract boolean tryEndWaiting(S send, long nowNs);

    protected abstract boolean awaitsAnswer(S send, long nowNs);

    /** The send may be stored, and is not repeated any more. */
    protected abstract void onGivenUp(S send, long nowNs);

    /** Offer a send to the transport when its turn comes. */
    protected final void enqueue(final S send)
    {
        final Waiting<S> list = listOf(send);
        if (list.sends.isEmpty() || send.reviewNs() - list.reviewNs < 0)
        {
            list.reviewNs = send.reviewNs();
        }
        list.sends.add(send);
        if (!list.hasTurn)
        {
            queueTurn(list);
        }
    }

    /** Offer a new send to the transport at once, unless others wait for their turn. Not during a poll. */
    void offerOrAdd(final S send)
    {
        if (!waiting.isEmpty() || !tryOfferNew(send))
        {
            enqueue(send);
        }
    }

    /** Returns false if the send has to wait. */
    private boolean tryOfferNew(final S send)
    {
        final long result;
        try
        {
            result = offer(send);
        }
        catch (final RuntimeException ex)
        {
            enqueue(send); // it must still end by its timeout
            throw ex;
        }
        if (Publisher.BACK_PRESSURED == result || Publisher.NOT_CONNECTED == result)
        {
            return false;
        }
        onResult(send, result);
        return true;
    }

    boolean isExpecting()
    {
        return !inFlight.isEmpty() || !waiting.isEmpty() || !outdated.isEmpty();
    }

    @Override
    public final void onAck(
        final long sequence,
        final int count,
        final int status,
        final int queueId,
        final long queueOffset,
        final long position,
        final int recordLengthBytes)
    {
        for (int i = 0; i < count; i++)
        {
            final S send = answered(sequence + i);
            if (null != send && ErrorCode.TOPIC_NOT_FOUND.status() == status && listOf(send).topic.forgetId())
            {
                outdated.addFirst(send);
            }
            else if (null != send)
            {
                onAnswer(
                    send, status, queueId, queueOffset + i, position + (long)i * recordLengthBytes, recordLengthBytes);
            }
        }
        afterAnswers(!inFlight.isEmpty());
    }

    /** Also called for the answers of sends that have ended or are repeated. */
    void afterAnswers(final boolean areMoreDue)
    {
    }

    /** Remove a send from those in flight; null if it is not among them. */
    private S answered(final long sequence)
    {
        final S oldest = inFlight.peek();
        if (null == oldest || oldest.sequence() >= sequence)
        {
            return null != oldest && oldest.sequence() == sequence ? inFlight.remove() : null;
        }
        for (final Iterator<S> sends = inFlight.iterator(); sends.hasNext();)
        {
            final S send = sends.next();
            if (send.sequence() == sequence)
            {
                sends.remove();
                return send;
            }
        }
        return null;
    }

    /** Call between each poll of the publisher and the next offer. Returns the number of offered sends. */
    protected final int afterPoll()
    {
        if (!outdated.isEmpty())
        {
            outdated.removeIf(this::tryPutBack);
        }
        return offerWaiting();
    }

    /** Put an outdated send before the later ones, unless its topic is still being looked up. */
    private boolean tryPutBack(final S send)
    {
        final Waiting<S> list = listOf(send);
        if (!list.topic.isResolved() && ErrorCode.OK == list.topic.fault())
        {
            return false;
        }
        enqueue(send);
        list.sends.addFirst(list.sends.removeLast());
        return true;
    }

    protected final int offerWaiting()
    {
        return waiting.isEmpty() ? 0 : offerInTurns();
    }

    private int offerInTurns()
    {
        int count = 0;
        int notReady = 0;
        while (count < OFFER_LIMIT && notReady < waiting.size())
        {
            final Waiting<S> list = waiting.peek();
            final S send = list.sends.peek();
            final long result = offer(send);
            if (Publisher.BACK_PRESSURED == result)
            {
                break; // it is still the turn of this list
            }
            waiting.remove();
            if (Publisher.NOT_CONNECTED == result)
            {
                notReady++;
            }
            else
            {
                notReady = 0;
                count++;
                list.sends.remove();
                onResult(send, result);
            }
            queueTurn(list);
        }
        return count;
    }

    private void queueTurn(final Waiting<S> list)
    {
        list.hasTurn = !list.sends.isEmpty();
        if (list.hasTurn)
        {
            waiting.add(list);
        }
    }

    /** Of an offer that need not be repeated. */
    private void onResult(final S send, final long result)
    {
        if (result > 0)
        {
            if (inFlight.isEmpty() || send.reviewNs() - inFlightReviewNs < 0)
            {
                inFlightReviewNs = send.reviewNs();
            }
            inFlight.add(send);
            onSent(send, result);
        }
        else if (REMOVED != result)
        {
            onRefused(send, OfferResults.codeOf(result, listOf(send).topic));
        }
    }

    /** Let the subclass end sends. There can be too many to check each, so a list must be due or unable to send. */
    protected final void review(final long nowNs)
    {
        for (int i = outdated.size(); i > 0; i--)
        {
            final S oldest = outdated.removeLast();
            if (!tryEndWaiting(oldest, nowNs))
            {
                outdated.addFirst(oldest);
            }
        }
        for (int i = waiting.size(); i > 0; i--)
        {
            final Waiting<S> list = waiting.remove();
            if (list.isToBeReviewed(nowNs) || !publisher.isConnected())
            {
                list.reviewNs = nowNs + REVIEW_INTERVAL_NS;
                review(list, nowNs);
            }
            queueTurn(list);
        }
        if (nowNs - inFlightReviewNs >= 0 || !publisher.isConnected())
        {
            reviewInFlight(nowNs);
        }
    }

    private void reviewInFlight(final long nowNs)
    {
        long nextReviewNs = nowNs + REVIEW_INTERVAL_NS;
        for (final Iterator<S> unanswered = inFlight.iterator(); unanswered.hasNext();)
        {
            final S send = unanswered.next();
            if (!awaitsAnswer(send, nowNs))
            {
                publisher.giveUp(send.sequence());
                unanswered.remove();
                onGivenUp(send, nowNs);
            }
            else if (send.reviewNs() - nextReviewNs < 0)
            {
                nextReviewNs = send.reviewNs();
            }
        }
        inFlightReviewNs = nextReviewNs;
    }

    private void review(final Waiting<S> list, final long nowNs)
    {
        for (int i = list.sends.size(); i > 0; i--)
        {
            final S send = list.sends.remove();
            if (!tryEndWaiting(send, nowNs))
            {
                enqueue(send); // all that stay keep their order
            }
        }
    }

    final void close(final Consumer<S> unsent, final Consumer<S> unanswered)
    {
        for (final Waiting<S> list : waiting)
        {
            list.sends.forEach(unsent);
            list.sends.clear();
        }
        waiting.clear();
        outdated.forEach(unsent);
        outdated.clear();
        inFlight.forEach(unanswered);
        inFlight.clear();
        publisher.closeNow();
    }

    /** A send. */
    public interface Entry
    {
        /** As passed to {@link SendQueue#onSent}. */
        long sequence();

        /** The earliest time at which it may stop waiting for a connected broker. */
        long reviewNs();
    }

    /**
     * Sends to one topic that the transport has not taken yet, in the order of their submission.
     *
     * @param <S> of the sends.
     */
    public static final class Waiting<S>
    {
        private final ArrayDeque<S> sends = new ArrayDeque<>();
        private final PublishedTopic topic;
        private boolean hasTurn;
        private long reviewNs;

        public Waiting(final PublishedTopic topic)
        {
            this.topic = topic;
        }

        boolean isToBeReviewed(final long nowNs)
        {
            return nowNs - reviewNs >= 0 || !topic.isResolved();
        }
    }
}
