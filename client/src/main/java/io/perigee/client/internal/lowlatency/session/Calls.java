package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.internal.shared.Namespace;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.TopicWatch;
import io.perigee.transport.FrameAction;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The requests of a connection: matches answers, and repeats and expires calls. Calls start in their order. An answer
 * that no call awaits is dropped. Belongs to the thread of the connection.
 */
public final class Calls
{
    private static final int MAX_RUNNING = 128;
    /** All answers have this field at the same place. */
    private static final int SEQUENCE_OFFSET =
        MessageHeaderDecoder.ENCODED_LENGTH + OffsetReplyDecoder.requestSequenceEncodingOffset();

    private final ArrayDeque<PendingCall<?>> waiting = new ArrayDeque<>();
    /** In the order of their starts. Each is written or unwritten. */
    private final ArrayDeque<PendingCall<?>> running = new ArrayDeque<>();
    private final ArrayDeque<PendingCall<?>> unwritten = new ArrayDeque<>();
    private final Long2ObjectHashMap<PendingCall<?>> written = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<BoundCalls<?>> bound = new Long2ObjectHashMap<>();
    private final Answer answer = new Answer();
    private final BrokerSession session;
    private final RequestProxy requests;
    private final NanoClock clock;
    private Consumer<Answer> notices;
    private long pauseEndNs;

    Calls(final BrokerSession session, final Namespace namespace, final NanoClock clock)
    {
        this.session = session;
        this.requests = new RequestProxy(session, namespace);
        this.clock = clock;
        this.pauseEndNs = clock.nanoTime();
    }

    public RequestProxy requests()
    {
        return requests;
    }

    public <S> BoundCalls<S> bind(final BiConsumer<S, Answer> listener)
    {
        return new BoundCalls<>(bound, listener);
    }

    /** Receive the notices of a {@link TopicWatch}. */
    public void onNotice(final Consumer<Answer> listener)
    {
        notices = listener;
    }

    /**
     * Start a call at a later {@link #poll}. After the end of a session it starts again, whatever its rule.
     *
     * @param attempt   runs at each start, while the session is open.
     * @param pauseNs   after an error of the rule, in which no call starts.
     * @param timeoutNs after which such an error is the result.
     */
    public <T> PendingCall<T> start(
        final Supplier<Call<T>> attempt, final Retry retry, final long pauseNs, final long timeoutNs)
    {
        final PendingCall<T> call = new PendingCall<>(attempt, retry, pauseNs, clock.nanoTime() + timeoutNs);
        waiting.add(call);
        return call;
    }

    public int waitingCount()
    {
        return waiting.size();
    }

    /** The call is not written any more, and its answer is dropped. Returns false if it had ended. */
    public boolean cancel(final PendingCall<?> call)
    {
        if (call == written.get(call.sequence))
        {
            written.remove(call.sequence);
        }
        unwritten.remove(call);
        return running.remove(call) || waiting.remove(call);
    }

    /** Write the requests that are due. Returns the number of calls that have started. */
    public int poll(final long nowNs)
    {
        for (int i = unwritten.size(); i > 0 && session.isOpen(); i--)
        {
            resume(unwritten.remove());
        }
        int count = 0;
        while (!waiting.isEmpty() && unwritten.isEmpty() && session.isOpen() && running.size() < MAX_RUNNING &&
            nowNs - pauseEndNs >= 0)
        {
            begin(waiting.remove());
            count++;
        }
        return count;
    }

    /** Fail the next calls to write or start, as far as their timeouts are over. Returns their number. */
    public int expire(final long nowNs, final String explanation)
    {
        int count = 0;
        for (; !unwritten.isEmpty() && nowNs - unwritten.element().deadlineNs >= 0; count++)
        {
            running.remove(unwritten.element());
            unwritten.remove().fail(ErrorCode.BROKER_UNREACHABLE, explanation);
        }
        for (; !waiting.isEmpty() && nowNs - waiting.element().deadlineNs >= 0; count++)
        {
            waiting.remove().fail(ErrorCode.BROKER_UNREACHABLE, explanation);
        }
        return count;
    }

    /** Fail the calls that wait for a session. */
    public void failWaiting(final ErrorCode code, final String explanation)
    {
        for (int i = waiting.size(); i > 0; i--)
        {
            waiting.remove().fail(code, explanation);
        }
    }

    /** Fail all calls, because no session follows. */
    public void failAll(final ErrorCode code, final String explanation)
    {
        restart();
        failWaiting(code, explanation);
    }

    /** A frame that is no answer ends the session. */
    public FrameAction onFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        if (!answer.wrap(templateId, buffer, offset) ||
            !onAnswer(buffer.getLong(offset + SEQUENCE_OFFSET, ByteOrder.LITTLE_ENDIAN)))
        {
            session.end(ErrorCode.FRAME_INVALID, "unexpected frame of template " + templateId);
        }
        return FrameAction.CONTINUE;
    }

    /** The session has ended: its calls are the first of the next one. */
    void restart()
    {
        while (!running.isEmpty())
        {
            final PendingCall<?> call = running.removeLast();
            call.isRepeated |= call.sequence > 0;
            waiting.addFirst(call);
        }
        written.clear();
        unwritten.clear();
    }

    void cancelBound()
    {
        bound.values().forEach(BoundCalls::cancelAll);
        bound.clear();
    }

    private boolean onAnswer(final long sequence)
    {
        final PendingCall<?> call = written.remove(sequence);
        final BoundCalls<?> kind = answer.isError() ? bound.get(sequence) : bound.remove(sequence);
        try
        {
            if (null != call)
            {
                read(call);
            }
            else if (null != kind && answer.isError())
            {
                session.end(answer.status(), answer.error().explanation());
            }
            else if (null != kind)
            {
                kind.onAnswer(sequence, answer);
            }
            else if (TopicWatch.NOTICE_SEQUENCE == sequence && null != notices)
            {
                notices.accept(answer);
            }
            return true;
        }
        catch (final Answer.Unexpected ex)
        {
            return false;
        }
    }

    private <T> void begin(final PendingCall<T> call)
    {
        running.add(call);
        advance(call, call.attempt);
    }

    private <T> void resume(final PendingCall<T> call)
    {
        advance(call, () -> call.step);
    }

    private <T> void read(final PendingCall<T> call)
    {
        call.answerCount++;
        advance(call, () -> call.step.reader.apply(answer));
    }

    private <T> void advance(final PendingCall<T> call, final Supplier<Call<T>> next)
    {
        try
        {
            call.step = next.get();
            call.sequence = null == call.step.writer ? call.sequence : call.step.writer.applyAsLong(requests);
        }
        catch (final Answer.Unexpected ex)
        {
            call.step = Call.failed(ex.code(), ex.getMessage());
        }
        catch (final RuntimeException ex)
        {
            running.remove(call);
            call.end(null, ex);
            return;
        }

        if (null != call.step.result)
        {
            onResult(call, call.step.result);
        }
        else if (call.sequence > 0)
        {
            written.put(call.sequence, call);
        }
        else
        {
            unwritten.add(call);
        }
    }

    private <T> void onResult(final PendingCall<T> call, final Result<T> result)
    {
        running.remove(call);
        final long retryNs = clock.nanoTime() + call.pauseNs;
        if (call.retry.covers(result.status()) && retryNs - call.deadlineNs < 0)
        {
            pauseEndNs = retryNs;
            waiting.add(call);
        }
        else
        {
            call.end(result, null);
        }
    }
}
