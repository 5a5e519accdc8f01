package io.perigee.client.internal.lowlatency.processor;

import io.perigee.client.FailedInput;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Calls;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.client.internal.lowlatency.subscribe.delivery.Pulls;
import io.perigee.client.internal.lowlatency.subscribe.queue.GroupMembership;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.StepInput;
import io.perigee.client.internal.shared.StepSubscriber;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The inputs of a processor that have failed, at most one for each queue. The queue of such an input is not pulled for
 * a growing pause, so that the other queues pass it. The application can skip the input, or make it a dead letter.
 * Belongs to the thread of the subscriber.
 */
final class FailedInputs
{
    private static final long MIN_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MAX_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int DEAD_LETTER_LEVEL = -1;

    private enum State
    {
        /** The queue is pulled, and the handler gets the input again. */
        RETRYING,
        PAUSED,
        /** The queue waits until the broker has stored the dead letter. */
        COPYING,
        /** The queue pauses after the refusal of the dead letter. */
        COPY_REFUSED,
        /** The queue is pulled after that pause. The application decides again if the input fails again. */
        RECHECKING,
        /** The queue is pulled, and the input passes without the handler. */
        SKIPPED
    }

    private final List<Failure> failures = new ArrayList<>();
    private final GroupMembership membership;
    private final RequestProxy requests;
    private final BoundCalls<Failure> copies;
    private final Supplier<Pulls> pulls;
    private final NanoClock clock;
    private StepSubscriber.Listener listener;

    FailedInputs(
        final Calls calls, final GroupMembership membership, final Supplier<Pulls> pulls, final NanoClock clock)
    {
        this.membership = membership;
        this.requests = calls.requests();
        this.copies = calls.bind(this::onCopied);
        this.pulls = pulls;
        this.clock = clock;
    }

    /** The pause after a number of failures in a row. */
    static long pauseNs(final int count)
    {
        return Math.min(MAX_PAUSE_NS, MIN_PAUSE_NS << Math.min(count - 1, Byte.SIZE));
    }

    void listener(final StepSubscriber.Listener newListener)
    {
        listener = newListener;
    }

    /** Count a failure of the input at an offset and a position. */
    FailedInput add(
        final QueueSubscription queue, final long queueOffset, final long position, final PerigeeException cause)
    {
        Failure failure = find(queue);
        if (null != failure && queueOffset != failure.input.queueOffset())
        {
            remove(queue);
            failure = null;
        }
        if (null == failure)
        {
            failure = new Failure(queue, position);
            failures.add(failure);
        }
        failure.count(queueOffset, cause);
        return failure.input;
    }

    /** Drop the received inputs of a queue, and read it again from an offset. Not from within a handler. */
    void reread(final QueueSubscription queue, final long queueOffset)
    {
        pulls.get().seek(queue, new Subscriber.Position(queueOffset, 0, 0));
        listener.onReread(queue.topic().name(), queue.queueId());
    }

    /**
     * Pause a queue that is to be {@linkplain #reread reread}, and report its failed input once for each cause.
     *
     * @param callNs duration of the attempt. The other queues get at least the same time.
     */
    void pause(final QueueSubscription queue, final long callNs)
    {
        final Failure failure = find(queue);
        failure.retryNs = clock.nanoTime() + pauseNs(failure.input.attempts()) + callNs;
        transition(failure, State.PAUSED);
        if (failure.reportedCodes.add(failure.input.error().code()))
        {
            listener.onWaiting(failure.input);
        }
    }

    void poll(final long nowNs)
    {
        for (int i = failures.size() - 1; i >= 0; i--)
        {
            final Failure failure = failures.get(i);
            if (failure.isOver())
            {
                remove(failure.queue);
            }
            else if (failure.isPaused() && nowNs - failure.retryNs >= 0)
            {
                transition(failure, State.PAUSED == failure.state ? State.RETRYING : State.RECHECKING);
            }
        }
    }

    /** The error of an input whose queue was paused, and that is not stored yet; null if there is none. */
    PerigeeException error()
    {
        for (int i = 0; i < failures.size(); i++)
        {
            final Failure failure = failures.get(i);
            if (!failure.reportedCodes.isEmpty() && !failure.isOver())
            {
                return failure.input.error();
            }
        }
        return null;
    }

    /** Null if no input of the queue has failed. */
    FailedInput of(final QueueSubscription queue)
    {
        final Failure failure = find(queue);
        return null == failure ? null : failure.input;
    }

    List<FailedInput> list()
    {
        return failures.isEmpty() ?
            List.of() : failures.stream().filter(Failure::isOpen).map((failure) -> failure.input).toList();
    }

    boolean isSkipped(final long position)
    {
        for (int i = 0; i < failures.size(); i++)
        {
            if (position == failures.get(i).position)
            {
                return State.SKIPPED == failures.get(i).state;
            }
        }
        return false;
    }

    boolean skip(final FailedInput input)
    {
        final Failure failure = findOpen(input);
        if (null != failure)
        {
            transition(failure, State.SKIPPED);
        }
        return null != failure;
    }

    boolean deadLetter(final FailedInput input)
    {
        final Failure failure = findOpen(input);
        final QueueSubscription queue = null == failure ? null : failure.queue;
        final boolean isSent = null != StepInput.of(queue) && queue.position().nextOffset() >= 0 &&
            copies.add(failure, requests.sendBack(queue.topic().topicId(), queue.queueId(), membership.groupId(),
            failure.position, DEAD_LETTER_LEVEL, 0));
        if (isSent)
        {
            reread(queue, queue.position().nextOffset());
            transition(failure, State.COPYING);
        }
        return isSent;
    }

    void onSessionEnded()
    {
        copies.cancelAll().forEach((failure) -> transition(failure, State.RETRYING));
    }

    /** Forget all failures, because their offsets may now be those of other messages. */
    void clear()
    {
        List.copyOf(failures).forEach((failure) -> remove(failure.queue));
    }

    void remove(final QueueSubscription queue)
    {
        final Failure failure = find(queue);
        if (null != failure)
        {
            failures.remove(failure);
            copies.cancel(failure);
            transition(failure, State.RETRYING);
        }
    }

    private void onCopied(final Failure failure, final Answer answer)
    {
        if (ErrorCode.OK == answer.status())
        {
            transition(failure, State.SKIPPED);
        }
        else
        {
            failure.count(
                failure.input.queueOffset(), new PerigeeException(answer.status(), "the dead letter was refused"));
            pause(failure.queue, 0);
            // Retention may have removed the input, which only the next pull shows.
            transition(failure, State.COPY_REFUSED);
        }
    }

    private void transition(final Failure failure, final State next)
    {
        failure.state = next;
        final StepInput input = StepInput.lastOf(failure.queue);
        if (null != input)
        {
            input.isWaiting(failure.isPaused() || State.COPYING == next);
            pulls.get().resume();
        }
    }

    private Failure find(final QueueSubscription queue)
    {
        for (int i = 0; i < failures.size(); i++)
        {
            if (queue == failures.get(i).queue)
            {
                return failures.get(i);
            }
        }
        return null;
    }

    private Failure findOpen(final FailedInput input)
    {
        return failures.stream()
            .filter((failure) -> failure.isOpen() && input.queueOffset() == failure.input.queueOffset())
            .filter((failure) -> input.queueId() == failure.input.queueId())
            .filter((failure) -> input.topic().equals(failure.input.topic()))
            .findAny().orElse(null);
    }

    private static final class Failure
    {
        final QueueSubscription queue;
        final long position;
        final Set<ErrorCode> reportedCodes = EnumSet.noneOf(ErrorCode.class);
        FailedInput input;
        State state = State.RETRYING;
        long retryNs;

        Failure(final QueueSubscription queue, final long position)
        {
            this.queue = queue;
            this.position = position;
        }

        void count(final long queueOffset, final PerigeeException cause)
        {
            final String topic = queue.topic().name();
            final PerigeeException error = new PerigeeException(cause.code(), cause.getMessage() +
                "; the input is offset " + queueOffset + " of queue " + queue.queueId() + " of '" + topic + "'",
                cause.getCause());
            final int attempts = null == input ? 1 : input.attempts() + 1;
            input = new FailedInput(topic, queue.queueId(), queueOffset, attempts, error);
        }

        boolean isPaused()
        {
            return State.PAUSED == state || State.COPY_REFUSED == state;
        }

        /** Whether the input is stored, or the queue belongs to another member. */
        boolean isOver()
        {
            final StepInput progress = StepInput.lastOf(queue);
            return null == progress || progress.storedOffset() > input.queueOffset();
        }

        /** Whether the application can decide about the input: no step or dead letter of it is on its way. */
        boolean isOpen()
        {
            return (State.RETRYING == state || State.PAUSED == state) && !isOver() &&
                StepInput.lastOf(queue).handledOffset() <= input.queueOffset();
        }
    }
}
