package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.StoredMessage;
import io.perigee.client.TransactionInfo;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.PendingCall;
import io.perigee.client.internal.lowlatency.transaction.TransactionProxy;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.TransactionInfoDecoder;
import io.perigee.protocol.access.Right;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The calls of an operator about transactions. */
public final class TransactionCalls
{
    /** A connection writes this many calls at a time, so that those that it repeats stay in their order. */
    public static final int MAX_ENDS_IN_FLIGHT = 128;

    // The next position is negative at the end of the list.
    private record Page(List<TransactionInfo> transactions, long nextPosition)
    {
    }

    private TransactionCalls()
    {
    }

    /** The topic of an open transaction. */
    public static Call<Integer> topicId(final long id)
    {
        return part(id, 0).about(name(id)).map((part) -> new RecordView().wrap(new UnsafeBuffer(part), 0).topicId());
    }

    static List<TransactionInfo> list(final BlockingCalls calls, final String group, final int maxCount)
    {
        final String name = group.isEmpty() ? "" : NameChecks.checkGroup(group);
        final List<TransactionInfo> found = new ArrayList<>();
        long next = 0;
        while (next >= 0 && found.size() < maxCount)
        {
            final long position = next;
            final Page page = get(calls, group, call(name, (out) -> out.query(position, 0),
                (answer) -> decodePage(answer.transactions(), calls.connection.namespace())));
            found.addAll(page.transactions);
            next = page.nextPosition;
        }

        return found.stream().limit(Math.max(0, maxCount)).toList();
    }

    static StoredMessage read(final BlockingCalls calls, final long id)
    {
        final ExpandableArrayBuffer record = new ExpandableArrayBuffer();
        int length = 0;
        while (0 == length || length < RecordLayout.length(record, 0))
        {
            final byte[] part = get(calls, name(id), part(id, length));
            record.putBytes(length, part);
            length += part.length;
        }
        final RecordView view = new RecordView().wrap(record, 0);
        final String topic = calls.get(TopicCalls.name(view.topicId()), "topic id " + view.topicId(), "");

        return new StoredMessage(calls.connection.namespace().strip(topic), calls.connection.broker(), view);
    }

    /** Each request names the one before it, so that none overtakes a commit that waits for the disk. */
    static void end(final BlockingCalls calls, final List<Long> ids, final boolean isCommit)
    {
        for (int first = 0; first < ids.size(); first += MAX_ENDS_IN_FLIGHT)
        {
            final List<Long> part = ids.subList(first, Math.min(ids.size(), first + MAX_ENDS_IN_FLIGHT));
            final List<PendingCall<ErrorCode>> started = new ArrayList<>();
            try
            {
                for (final long id : part)
                {
                    final long previousId = started.isEmpty() ? 0 : part.get(started.size() - 1);
                    started.add(calls.start(call("", (out) -> out.endAfter(previousId, id, isCommit), Answer::status)));
                }
                for (int i = 0; i < part.size(); i++)
                {
                    get(calls, name(part.get(i)), started.get(i));
                }
            }
            finally
            {
                started.forEach(calls::cancel);
            }
        }
    }

    private static Call<byte[]> part(final long id, final int offset)
    {
        return call("", (out) -> out.read(id, offset), (answer) ->
        {
            final byte[] part = new byte[answer.transaction().partLength()];
            answer.transaction().getPart(part, 0, part.length);
            return part;
        });
    }

    private static <T> Call<T> call(
        final String group, final ToLongFunction<TransactionProxy> writer, final Function<Answer, T> decoder)
    {
        return Call.of(
            (out) -> writer.applyAsLong(new TransactionProxy(out.session(), out.namespace(), group)), decoder);
    }

    private static <T> T get(final BlockingCalls calls, final String subject, final Call<T> call)
    {
        return get(calls, subject, calls.start(call));
    }

    private static <T> T get(final BlockingCalls calls, final String subject, final PendingCall<T> call)
    {
        return calls.await(call).ifDenied(subject.isEmpty() ? AccessRefusals.NEEDS_MONITOR :
            AccessRefusals.needs(Right.MANAGE, "the producer group (" + subject + ")")).about(subject).get();
    }

    private static Page decodePage(final TransactionInfoDecoder reply, final Namespace namespace)
    {
        final List<TransactionInfo> transactions = new ArrayList<>();
        reply.rows().forEach((row) -> transactions.add(TransactionProxy.decode(row, namespace)));
        return new Page(transactions, reply.nextPosition());
    }

    private static String name(final long id)
    {
        return String.format("%016x", id);
    }
}
