package io.perigee.client.internal.classic.consumer;

import io.perigee.client.Subscriber;
import io.perigee.client.internal.classic.consumer.dispatch.FailedMessage;
import io.perigee.client.internal.classic.consumer.dispatch.QueueWindow;
import io.perigee.protocol.ErrorCode;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Messages of a broker that the application has failed on: sends them back, and ends them when the broker has answered.
 * A queue that cannot send holds up no other. Belongs to the I/O thread, except for {@link #add(FailedMessage)}.
 */
final class FailedMessages
{
    private record Sent(QueueWindow window, PendingSendBack request)
    {
    }

    private final Queue<FailedMessage> added = new ConcurrentLinkedQueue<>();
    private final Map<QueueWindow, ArrayDeque<PendingSendBack>> waiting = new LinkedHashMap<>();
    private final Long2ObjectHashMap<Sent> sent = new Long2ObjectHashMap<>();
    private final ConsumerLog log;
    private final DeadLetterCopies copies;
    private final int maxReconsumeCount;
    private final boolean isBroadcasting;

    /**
     * @param isBroadcasting whether each member gets all messages. The broker takes none back then: they are retried
     *                       here, and dropped only at a limit that the application has set.
     */
    FailedMessages(
        final ConsumerLog log, final DeadLetterCopies copies, final int maxReconsumeCount, final boolean isBroadcasting)
    {
        this.isBroadcasting = isBroadcasting;
        this.log = log;
        this.copies = copies;
        this.maxReconsumeCount = maxReconsumeCount;
    }

    /** Called by any thread. */
    void add(final FailedMessage failed)
    {
        added.add(failed);
    }

    void add(final QueueWindow window, final PendingSendBack request)
    {
        waiting.computeIfAbsent(window, (key) -> new ArrayDeque<>()).add(request);
    }

    /** Whether the broker has not answered for some. */
    boolean hasUnanswered()
    {
        return !sent.isEmpty() || !copies.isEmpty();
    }

    /** Send messages back, as far as there is room. Returns how many do not wait any more. */
    int send(final Subscriber subscriber)
    {
        int workCount = copies.poll();
        FailedMessage failed;
        while (null != (failed = added.poll()))
        {
            if (isBroadcasting && !failed.window().isDropped())
            {
                final boolean isSpent =
                    failed.delayLevel() < 0 || failed.message().message().getReconsumeTimes() >= maxReconsumeCount;
                log.onBroadcastFailed(failed, isSpent);
                failed.window().onSentBack(failed, isSpent);
                workCount++;
            }
            else
            {
                add(failed.window(), new Failure(failed));
            }
        }
        return waiting.isEmpty() ? workCount : workCount + sendWaiting(subscriber);
    }

    /** The broker has answered for the message at a position of its log. */
    void onAnswer(final long position, final ErrorCode code, final String explanation)
    {
        final Sent answered = sent.remove(position);
        if (ErrorCode.OUTCOME_UNKNOWN == code)
        {
            // Sent again in the next session: the broker keeps one copy while it waits.
            add(answered.window, answered.request);
            return;
        }
        answered.request.onAnswer(code, explanation);
    }

    void close()
    {
        copies.close();
    }

    private int sendWaiting(final Subscriber subscriber)
    {
        int workCount = 0;
        final Iterator<Map.Entry<QueueWindow, ArrayDeque<PendingSendBack>>> entries = waiting.entrySet().iterator();
        while (entries.hasNext())
        {
            final Map.Entry<QueueWindow, ArrayDeque<PendingSendBack>> entry = entries.next();
            final ArrayDeque<PendingSendBack> requests = entry.getValue();
            while (!requests.isEmpty() && trySend(entry.getKey(), requests.peek(), subscriber))
            {
                requests.remove();
                workCount++;
            }
            if (requests.isEmpty())
            {
                entries.remove();
            }
        }
        return workCount;
    }

    private boolean trySend(final QueueWindow window, final PendingSendBack request, final Subscriber subscriber)
    {
        if (request.isCancelled())
        {
            request.onAnswer(null, "");
            return true;
        }
        final long position = request.position();
        if (sent.containsKey(position))
        {
            // It was read again and has failed again: the answers could not be told apart.
            return false;
        }
        sent.put(position, new Sent(window, request));
        final boolean isSent = subscriber.sendBack(
            window.topicId(), window.queue().getQueueId(), position, request.delayLevel(), maxReconsumeCount);
        if (!isSent)
        {
            sent.remove(position);
        }
        return isSent;
    }

    /** A message that a listener has failed on. */
    private final class Failure implements PendingSendBack
    {
        private final FailedMessage failed;

        private Failure(final FailedMessage failed)
        {
            this.failed = failed;
        }

        @Override
        public long position()
        {
            return failed.message().position();
        }

        @Override
        public int delayLevel()
        {
            return failed.delayLevel();
        }

        @Override
        public boolean isCancelled()
        {
            return failed.window().isDropped();
        }

        @Override
        public void onAnswer(final ErrorCode code, final String explanation)
        {
            if (ErrorCode.MESSAGE_NOT_FOUND == code && failed.delayLevel() < 0)
            {
                copies.add(failed);
                return;
            }
            if (ErrorCode.MESSAGE_NOT_FOUND == code &&
                failed.message().message().getReconsumeTimes() >= maxReconsumeCount)
            {
                // The request for a dead letter has the broker create their topic.
                add(failed.asDeadLetter());
                return;
            }
            if (null != code)
            {
                log.onSentBack(failed, code, explanation);
            }
            failed.window().onSentBack(failed, ErrorCode.OK == code);
        }
    }
}
