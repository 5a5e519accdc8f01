package io.perigee.client.internal.admin;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.StoredMessage;
import io.perigee.client.TransactionInfo;
import io.perigee.client.internal.AccessRefusals;
import io.perigee.client.internal.Names;
import io.perigee.client.internal.Namespace;
import io.perigee.client.internal.session.Connection;
import io.perigee.client.internal.session.Deadline;
import io.perigee.client.internal.transaction.TransactionProxy;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.HalfSend;
import io.perigee.protocol.TransactionInfoDecoder;
import io.perigee.protocol.access.Right;
import org.agrona.ExpandableArrayBuffer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** The requests of an admin about transactions. */
final class TransactionRequests
{
    private static final Duration LOADING_PAUSE = Duration.ofMillis(10);

    private final ClientContext context;
    private final BrokerAdmin admin;
    private final Connection connection;
    private final TransactionProxy ofAllGroups;

    /**
     * One answer to a query.
     *
     * @param transactions with their names as the broker has them.
     * @param nextPosition where the list continues; negative at its end.
     */
    record Page(List<TransactionInfo> transactions, long nextPosition)
    {
        static Page decode(final TransactionInfoDecoder reply)
        {
            final List<TransactionInfo> transactions = new ArrayList<>();
            reply.rows().forEach((row) -> transactions.add(TransactionProxy.decode(row, Namespace.NONE)));

            return new Page(transactions, reply.nextPosition());
        }
    }

    TransactionRequests(final ClientContext context, final BrokerAdmin admin, final Connection connection)
    {
        this.context = context;
        this.admin = admin;
        this.connection = connection;
        ofAllGroups = new TransactionProxy(connection.session(), connection.namespace(), "");
    }

    List<TransactionInfo> list(final String group, final int maxCount)
    {
        final Namespace names = connection.namespace();
        final TransactionProxy requests =
            group.isEmpty() ? ofAllGroups : new TransactionProxy(connection.session(), names, Names.checkGroup(group));
        checkVersion();
        final List<TransactionInfo> found = new ArrayList<>();
        long next = 0;
        while (next >= 0 && found.size() < maxCount)
        {
            final long position = next;
            final Page page = send(() -> requests.query(position, 0), group).transactions();
            found.addAll(page.transactions);
            next = page.nextPosition;
        }

        return found.stream().limit(Math.max(0, maxCount)).map((open) -> new TransactionInfo(open.id(),
            names.strip(open.group()), names.strip(open.topic()), open.queueId(), open.ageMs(), open.checkCount()))
            .toList();
    }

    StoredMessage read(final long id)
    {
        checkVersion();
        final ExpandableArrayBuffer record = new ExpandableArrayBuffer();
        int length = 0;
        while (0 == length || length < RecordLayout.length(record, 0))
        {
            final int offset = length;
            final byte[] part = send(() -> ofAllGroups.read(id, offset), name(id)).part();
            record.putBytes(offset, part);
            length += part.length;
        }
        final RecordView view = new RecordView().wrap(record, 0);

        return new StoredMessage(admin.topicName(view.topicId()), connection.broker(), view);
    }

    void end(final long id, final boolean isCommit)
    {
        checkVersion();
        send(() -> ofAllGroups.end(id, isCommit), name(id));
    }

    /** An older broker would end the session at the first frame. */
    private void checkVersion()
    {
        admin.awaitSession();
        if (connection.session().handshake().schemaVersion() < HalfSend.SCHEMA_VERSION)
        {
            throw new PerigeeException(ErrorCode.TRANSACTIONS_UNSUPPORTED, connection.broker().name());
        }
    }

    private PendingRequest send(final LongSupplier writer, final String detail)
    {
        final Deadline deadline = new Deadline(context, admin.timeout());
        PendingRequest request = admin.send(writer);
        while (ErrorCode.TRANSACTION_LOADING == request.status() && !deadline.isOver())
        {
            final Deadline pause = new Deadline(context, LOADING_PAUSE);
            while (!pause.isOver())
            {
                pause.checkInterrupt();
                pause.idle(admin.poll());
            }
            request = admin.send(writer);
        }

        return PendingRequest.check(request.ifDenied(detail.isEmpty() ? AccessRefusals.NEEDS_MONITOR :
            AccessRefusals.needs(Right.MANAGE, "the producer group (" + detail + ")")), detail);
    }

    private static String name(final long id)
    {
        return String.format("%016x", id);
    }
}
