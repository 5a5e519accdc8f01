package io.perigee.client.internal.lowlatency.session;

import io.perigee.protocol.ErrorCode;

import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * A request with the decoding of its answer, or a chain of them. A call is immutable and belongs to no connection.
 * {@link Calls} runs a chain within one session, and repeats it from its first request.
 *
 * @param <T> the decoded answer.
 */
public final class Call<T>
{
    /** Null if the call reads a further frame of the last answer. */
    final ToLongFunction<RequestProxy> writer;
    /** Returns the rest of the chain. */
    final Function<Answer, Call<T>> reader;
    /** Null before the end of the chain. */
    final Result<T> result;

    private Call(
        final ToLongFunction<RequestProxy> writer, final Function<Answer, Call<T>> reader, final Result<T> result)
    {
        this.writer = writer;
        this.reader = reader;
        this.result = result;
    }

    /** @param decoder also runs for a refusal. */
    public static <T> Call<T> of(final ToLongFunction<RequestProxy> writer, final Function<Answer, T> decoder)
    {
        return reading(writer, (answer) -> done(answer.result(decoder.apply(answer))));
    }

    /** A request whose answer decides how the call continues. */
    public static <T> Call<T> reading(final ToLongFunction<RequestProxy> writer, final Function<Answer, Call<T>> reader)
    {
        return new Call<>(writer, (answer) -> answer.isError() ? done(answer.error()) : reader.apply(answer), null);
    }

    /** The next frame of an answer that has several. */
    public static <T> Call<T> nextFrame(final Function<Answer, Call<T>> reader)
    {
        return reading(null, reader);
    }

    public static <T> Call<T> done(final Result<T> result)
    {
        return new Call<>(null, null, result);
    }

    public static <T> Call<T> value(final T value)
    {
        return done(new Result<>(ErrorCode.OK, value, "", ""));
    }

    public static <T> Call<T> failed(final ErrorCode status, final String explanation)
    {
        return done(new Result<>(status, null, explanation, ""));
    }

    /** Continue after a success or a refusal. */
    public <U> Call<U> handle(final Function<Result<T>, Call<U>> next)
    {
        return null != result ? next.apply(result) :
            new Call<>(writer, (answer) -> reader.apply(answer).handle(next), null);
    }

    /** Continue after a success. */
    public <U> Call<U> then(final Function<T, Call<U>> next)
    {
        return handle((last) -> last.isOk() ? next.apply(last.value()) :
            done(new Result<U>(last.status(), null, last.explanation(), last.limit())));
    }

    public <U> Call<U> map(final Function<T, U> mapper)
    {
        return then((last) -> value(mapper.apply(last)));
    }

    /** Succeed with a value in the place of one refusal. */
    public Call<T> recover(final ErrorCode status, final T fallback)
    {
        return handle((last) -> status == last.status() ? value(fallback) : done(last));
    }

    /** As {@link Result#about}. */
    public Call<T> about(final String subject)
    {
        return handle((last) -> done(last.about(subject)));
    }
}
