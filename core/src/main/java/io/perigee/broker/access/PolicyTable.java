package io.perigee.broker.access;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.metadata.ReplicatedTable;
import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowType;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.broker.state.AccessState;
import io.perigee.broker.state.StoredPolicy;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.transport.TransportException;
import org.agrona.DirectBuffer;

import java.nio.ByteBuffer;
import java.util.List;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The last committed policy. One owner.
 * <pre>
 *   record POLICY   version i64, time of the change i64, the encoded policy
 *   row POLICY      id 0; the same
 * </pre>
 */
public final class PolicyTable implements ReplicatedTable
{
    private static final int HEADER_LENGTH = 2 * Long.BYTES;

    private StoredPolicy committed = StoredPolicy.NONE;
    /** Null in the table of the next snapshot. */
    private AccessState access;
    /** Of the last policy that the start has found after the snapshot; -1 once it is committed or cut off. */
    private long recoveredPosition = -1;
    private long recoveredTerm;

    /**
     * Put its policies in force. The commit position is not stored, so until the log is committed again, the last
     * policy in it applies: an earlier one may already have been replaced. Waits for the disk.
     *
     * @param position of the snapshot that the table was filled from.
     * @throws TransportException if the log is secured or has a policy, and the broker is open only by default.
     */
    public void enforce(final BrokerContext ctx, final CommitLog log, final long position)
    {
        access = ctx.access();
        access.policy(committed);
        final boolean isOpenByDefault = ctx.get(BrokerContext.IS_OPEN_BY_DEFAULT);
        final boolean needsPolicy =
            isOpenByDefault || SecurityMode.OFF != ctx.securityMode() || PolicyWithdrawal.isTakenBack(log);
        try (LogReader reader = log.newReader())
        {
            final RecordView record = new RecordView();
            reader.seek(position);
            while (needsPolicy && reader.next(log.recoveredPosition()) > 0)
            {
                if (RecordType.POLICY == record.wrap(reader.buffer(), reader.offset()).type())
                {
                    recoveredPosition = reader.position();
                    recoveredTerm = record.term();
                    access.policy(read(record));
                }
            }
        }
        if (isOpenByDefault && (log.identity().isSecured() || access.policy().version() > 0))
        {
            throw new TransportException(ErrorCode.DIRECTORY_SECURED, ErrorCode.DIRECTORY_SECURED.sentence());
        }
    }

    @Override
    public void apply(final RecordView record, final long position)
    {
        if (RecordType.POLICY == record.type())
        {
            committed = read(record);
        }

        if (null != access && committed != access.policy() &&
            (position >= recoveredPosition || record.term() > recoveredTerm))
        {
            recoveredPosition = -1;
            access.policy(committed);
        }
    }

    @Override
    public void writeRows(final RowWriter rows)
    {
        if (committed.version() > 0)
        {
            rows.add(List.of(committed), (stored) -> rows.row(RowType.POLICY, 0).putBytes(body(stored)));
        }
    }

    @Override
    public boolean readRow(final RowReader row)
    {
        if (RowType.POLICY == row.type())
        {
            try
            {
                committed = StoredPolicy.of(row.getLong(), row.getLong(), row.getBytes());
            }
            catch (final IllegalArgumentException ignore)
            {
                row.check(false);
            }
        }

        return RowType.POLICY == row.type();
    }

    static byte[] body(final StoredPolicy stored)
    {
        return ByteBuffer.allocate(HEADER_LENGTH + stored.bytes().length).order(LITTLE_ENDIAN)
            .putLong(stored.version()).putLong(stored.appliedMs()).put(stored.bytes()).array();
    }

    /** @throws IllegalArgumentException if the record, of type POLICY, has no valid policy. */
    public static StoredPolicy read(final RecordView record)
    {
        final DirectBuffer buffer = record.buffer();
        final int body = record.bodyOffset();
        final byte[] bytes = new byte[record.bodyLength() - HEADER_LENGTH];
        buffer.getBytes(body + HEADER_LENGTH, bytes);
        return StoredPolicy.of(
            buffer.getLong(body, LITTLE_ENDIAN), buffer.getLong(body + Long.BYTES, LITTLE_ENDIAN), bytes);
    }
}
