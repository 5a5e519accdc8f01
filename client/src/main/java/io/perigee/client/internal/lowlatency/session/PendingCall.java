package io.perigee.client.internal.lowlatency.session;

import io.perigee.protocol.ErrorCode;

import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A {@link Call} that was started, and its result. Its {@link Calls} change it.
 *
 * @param <T> the decoded answer.
 */
public final class PendingCall<T>
{
    final Supplier<Call<T>> attempt;
    final Retry retry;
    final long pauseNs;
    final long deadlineNs;
    Call<T> step;
    long sequence;
    int answerCount;
    boolean isRepeated;

    private Consumer<PendingCall<T>> listener;
    private Result<T> result;
    private RuntimeException thrown;

    PendingCall(final Supplier<Call<T>> attempt, final Retry retry, final long pauseNs, final long deadlineNs)
    {
        this.attempt = attempt;
        this.retry = retry;
        this.pauseNs = pauseNs;
        this.deadlineNs = deadlineNs;
    }

    /** Set the listener before the next poll, in which it may run. */
    public void whenDone(final Consumer<PendingCall<T>> newListener)
    {
        listener = newListener;
    }

    public boolean isDone()
    {
        return null != result || null != thrown;
    }

    /** Null until it is done. An exception of the call's code is rethrown. */
    public Result<T> result()
    {
        if (null != thrown)
        {
            throw thrown;
        }
        return result;
    }

    public int answerCount()
    {
        return answerCount;
    }

    /** Whether a session has ended before an answer, so that the broker may have executed the call twice. */
    public boolean isRepeated()
    {
        return isRepeated;
    }

    void fail(final ErrorCode status, final String explanation)
    {
        end(new Result<>(status, null, explanation, ""), null);
    }

    void end(final Result<T> last, final RuntimeException failure)
    {
        result = last;
        thrown = failure;
        if (null != listener)
        {
            listener.accept(this);
        }
    }
}
