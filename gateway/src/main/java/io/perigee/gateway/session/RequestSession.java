package io.perigee.gateway.session;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.session.Connection;
import io.perigee.client.internal.session.ConnectionHandler;
import io.perigee.protocol.AccessReplyDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageQueryReplyDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.PolicyPartDecoder;
import io.perigee.protocol.TopicReplyDecoder;
import io.perigee.protocol.TransactionReplyDecoder;
import io.perigee.transport.FrameAction;
import org.agrona.DirectBuffer;

import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs operations on the request lane of a broker. An operation is a chain of requests. If the session is lost or the
 * broker is busy, the whole operation starts again, so a failover is only a delay.
 */
final class RequestSession implements ConnectionHandler
{
    /** RocketMQ's clients wait 5 s for an offset. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(4);
    /** An absence of this length is no failover. Consumers query queue after queue, so a wait delays other brokers. */
    private static final long OUTAGE_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long OUTAGE_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long RETRY_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final int MAX_RUNNING = 128;
    private static final int MAX_WAITING = 32 * 1024;
    private static final int FRAME_LIMIT = 64;
    private static final Set<ErrorCode> TRANSIENT = EnumSet.of(ErrorCode.BROKER_UNREACHABLE, ErrorCode.NOT_LEADER,
        ErrorCode.TERM_ENDED, ErrorCode.OUTCOME_UNKNOWN, ErrorCode.NOT_A_MEMBER, ErrorCode.SEARCH_BUSY,
        ErrorCode.INDEX_NOT_READY, ErrorCode.TRANSACTION_LOADING);

    final Connection connection;

    private final ClientContext context;
    private final Runnable onOpen;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final Map<Long, CompletableFuture<Object>> unanswered = new LinkedHashMap<>();
    private final ArrayDeque<Operation<?>> waiting = new ArrayDeque<>();
    private int runningCount;
    private long pauseEndNs;
    private long lastOpenNs;

    RequestSession(final ClientContext context, final String brokerName, final Runnable onOpen)
    {
        this.context = context;
        this.onOpen = onOpen;
        connection = new Connection(context, "", brokerName, Connection.ANY_REPLICA, this);
        pauseEndNs = context.nanoClock().nanoTime();
        lastOpenNs = pauseEndNs;
    }

    <T> CompletableFuture<T> run(final Supplier<CompletableFuture<T>> requests)
    {
        if (waiting.size() >= MAX_WAITING)
        {
            return CompletableFuture.failedFuture(
                new PerigeeException(ErrorCode.LIMIT_REACHED, MAX_WAITING + " requests wait for the broker"));
        }
        final CompletableFuture<T> result = new CompletableFuture<>();
        final long nowNs = context.nanoClock().nanoTime();
        final boolean isOutage = !connection.session().isOpen() && nowNs - lastOpenNs > OUTAGE_NS;
        waiting.add(new Operation<>(requests, result, nowNs + (isOutage ? OUTAGE_TIMEOUT_NS : TIMEOUT_NS)));
        return result;
    }

    /** The answer to a frame that an operation has just written, read while it is in the transport's buffer. */
    <D, T> CompletableFuture<T> answer(final long sequence, final Class<D> decoder, final Function<D, T> reader)
    {
        if (sequence < 0)
        {
            return CompletableFuture.failedFuture(unreachable());
        }
        final CompletableFuture<Object> frame = new CompletableFuture<>();
        unanswered.put(sequence, frame);
        return frame.thenApply(reader.compose(decoder::cast));
    }

    int poll(final long nowNs)
    {
        int workCount = connection.poll(nowNs, FRAME_LIMIT);
        lastOpenNs = connection.session().isOpen() ? nowNs : lastOpenNs;
        for (; !waiting.isEmpty(); workCount++)
        {
            if (connection.session().isOpen() && runningCount < MAX_RUNNING && nowNs - pauseEndNs >= 0)
            {
                start(waiting.remove());
            }
            else if (nowNs - waiting.element().deadlineNs >= 0)
            {
                waiting.remove().result.completeExceptionally(unreachable());
            }
            else
            {
                break;
            }
        }
        return workCount;
    }

    @Override
    public void onSessionOpen()
    {
        connection.clearFailures();
        onOpen.run();
    }

    @Override
    public void onSessionEnded(final ErrorCode code, final String explanation)
    {
        final List<CompletableFuture<Object>> lost = List.copyOf(unanswered.values());
        unanswered.clear();
        lost.forEach((frame) -> frame.completeExceptionally(unreachable()));
    }

    @Override
    public FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        final Object decoder = switch (templateId)
        {
            case TopicReplyDecoder.TEMPLATE_ID -> new TopicReplyDecoder().wrapAndApplyHeader(buffer, offset, header);
            case GroupReplyDecoder.TEMPLATE_ID -> new GroupReplyDecoder().wrapAndApplyHeader(buffer, offset, header);
            case OffsetReplyDecoder.TEMPLATE_ID -> new OffsetReplyDecoder().wrapAndApplyHeader(buffer, offset, header);
            case AccessReplyDecoder.TEMPLATE_ID -> new AccessReplyDecoder().wrapAndApplyHeader(buffer, offset, header);
            case PolicyPartDecoder.TEMPLATE_ID -> new PolicyPartDecoder().wrapAndApplyHeader(buffer, offset, header);
            case MessageQueryReplyDecoder.TEMPLATE_ID ->
                new MessageQueryReplyDecoder().wrapAndApplyHeader(buffer, offset, header);
            case TransactionReplyDecoder.TEMPLATE_ID ->
                new TransactionReplyDecoder().wrapAndApplyHeader(buffer, offset, header);
            default -> null;
        };
        // All answers have this field at the same place.
        final int field = MessageHeaderDecoder.ENCODED_LENGTH + OffsetReplyDecoder.requestSequenceEncodingOffset();
        final CompletableFuture<Object> frame =
            null == decoder ? null : unanswered.remove(buffer.getLong(offset + field, ByteOrder.LITTLE_ENDIAN));
        if (null == frame)
        {
            connection.session().end(ErrorCode.FRAME_INVALID, "unexpected frame of template " + templateId);
        }
        else
        {
            frame.complete(decoder);
        }
        return FrameAction.CONTINUE;
    }

    private <T> void start(final Operation<T> operation)
    {
        runningCount++;
        Futures.start(operation.requests).whenComplete((value, failure) ->
        {
            runningCount--;
            final long nowNs = context.nanoClock().nanoTime();
            if (null == failure)
            {
                operation.result.complete(value);
            }
            else if (TRANSIENT.contains(Futures.code(failure)) && nowNs - operation.deadlineNs < 0)
            {
                pauseEndNs = nowNs + RETRY_PAUSE_NS;
                waiting.add(operation);
            }
            else
            {
                operation.result.completeExceptionally(failure);
            }
        });
    }

    private PerigeeException unreachable()
    {
        return new PerigeeException(ErrorCode.BROKER_UNREACHABLE, connection.explanation());
    }

    private record Operation<T>(Supplier<CompletableFuture<T>> requests, CompletableFuture<T> result, long deadlineNs)
    {
    }
}
