package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;

/**
 * The end of a {@link Call}.
 *
 * @param <T>         the decoded answer.
 * @param status      of the last answer.
 * @param value       of a refusal too, if its answer has one; otherwise null.
 * @param explanation of a refusal; may be empty.
 * @param limit       that the request has reached, in words; empty for none.
 */
public record Result<T>(ErrorCode status, T value, String explanation, String limit)
{
    public boolean isOk()
    {
        return ErrorCode.OK == status;
    }

    /** Returns the value, or throws the refusal. */
    public T get()
    {
        if (!isOk())
        {
            throw failure();
        }
        return value;
    }

    public PerigeeException failure()
    {
        return new PerigeeException(
            status, limit + (limit.isEmpty() || explanation.isEmpty() ? "" : ": ") + explanation);
    }

    /** Name the subject of a refusal that has no explanation. */
    public Result<T> about(final String subject)
    {
        return explanation.isEmpty() ? explained(subject) : this;
    }

    /** Explain a denial for which the broker sends no detail. */
    public Result<T> ifDenied(final String need)
    {
        final boolean hasNoDetail = explanation.isEmpty() || status.sentence().equals(explanation);
        return ErrorCode.ACCESS_DENIED == status && hasNoDetail ? explained(need) : this;
    }

    public Result<T> explained(final String text)
    {
        return new Result<>(status, value, text, limit);
    }
}
