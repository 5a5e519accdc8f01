package io.perigee.broker.member;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.replication.RecordCopier;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.RecordFormat;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.storage.JournalException;
import io.perigee.raft.Members;
import io.perigee.raft.RaftLog;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Keeps the {@link RaftLog} in step with the records. A record of type MEMBERS repeats the whole outline, so a snapshot
 * needs only the last one.
 * <pre>
 *   0  logId i64     8  version i32     12  lastId i32     16  termCount i32
 *  20  for each term: position i64, timestampMs i64, term i32, leaderId i32
 *      the members, as text
 * </pre>
 */
final class MembersRecords implements RecordCopier.Listener
{
    private static final int TERMS_OFFSET = 20;
    private static final int TERM_LENGTH = 24;

    private final ExpandableArrayBuffer body = new ExpandableArrayBuffer();
    private final RecordWriter writer;
    private final RaftLog log;
    private final long logId;
    private final int segmentLength;
    private final RecordFormat format;

    /** Read the outline from the body in a snapshot, and from the records after that. */
    MembersRecords(final BrokerContext ctx, final CommitLog commitLog, final RecordWriter writer, final byte[] last)
    {
        this.writer = writer;
        logId = commitLog.logId();
        segmentLength = ctx.journal().get(JournalContext.SEGMENT_LENGTH);
        format = ctx.versions().format();
        long position = next(commitLog.replayedFrom());
        log = new RaftLog(Members.parse(ctx.get(BrokerContext.MEMBERS)), position);
        if (last.length > 0)
        {
            read(new UnsafeBuffer(last), 0);
            log.commit(position);
        }

        try (LogReader reader = commitLog.newReader())
        {
            for (; position < commitLog.recoveredPosition(); position = next(reader.endPosition()))
            {
                reader.at(position);
                onRecord(reader.buffer(), reader.offset(), position);
            }
        }
        if (0 == log.lastTerm() && position > 0)
        {
            // The log of a broker that has stood alone so far.
            log.onTerm(new RaftLog.TermStart(commitLog.lastTerm(), position - 1, 0, 0));
        }
        log.onPositions(position, position);
    }

    RaftLog log()
    {
        return log;
    }

    /** Two positions name the end of a segment's last record; Raft uses the higher one. */
    long next(final long position)
    {
        return RecordLayout.nextPosition(position, segmentLength);
    }

    @Override
    public void onRecord(final DirectBuffer buffer, final int offset, final long position)
    {
        if (RecordLayout.term(buffer, offset) > log.lastTerm())
        {
            log.onTerm(new RaftLog.TermStart(RecordLayout.term(buffer, offset), position, 0, 0));
        }
        if (RecordType.MEMBERS == RecordLayout.type(buffer, offset))
        {
            read(new UnsafeBuffer(
                buffer, RecordLayout.bodyOffset(buffer, offset), RecordLayout.bodyLength(buffer, offset)), position);
        }
    }

    /** Append a record in the writer's term; returns the result of the {@link RecordWriter}. */
    long append(final Members members, final int leaderId)
    {
        final long startPosition = next(writer.appendPosition());
        final List<RaftLog.TermStart> terms = new ArrayList<>(log.lastTerms(RaftLog.KEPT_TERMS));
        if (log.lastTerm() < writer.term())
        {
            terms.add(new RaftLog.TermStart(writer.term(), startPosition, leaderId, writer.nowMs()));
        }

        final int length = write(members, terms);
        final long endPosition = writer.appendMetadata(RecordType.MEMBERS, 0, body, length);
        if (writer.appendPosition() > startPosition)
        {
            // Padding alone starts the term, too.
            log.onTerm(terms.get(terms.size() - 1));
        }
        if (endPosition > 0)
        {
            log.onMembers(endPosition - RecordLayout.recordLength(length), members);
        }

        return endPosition;
    }

    private int write(final Members members, final List<RaftLog.TermStart> terms)
    {
        body.putLong(0, logId, LITTLE_ENDIAN);
        body.putInt(8, format.version(), LITTLE_ENDIAN);
        body.putInt(12, members.lastId(), LITTLE_ENDIAN);
        body.putInt(16, terms.size(), LITTLE_ENDIAN);
        int offset = TERMS_OFFSET;
        for (final RaftLog.TermStart start : terms)
        {
            body.putLong(offset, start.position(), LITTLE_ENDIAN);
            body.putLong(offset + 8, start.timestampMs(), LITTLE_ENDIAN);
            body.putInt(offset + 16, (int)start.term(), LITTLE_ENDIAN);
            body.putInt(offset + 20, start.leaderId(), LITTLE_ENDIAN);
            offset += TERM_LENGTH;
        }

        return offset + body.putStringWithoutLengthAscii(offset, members.toString());
    }

    private void read(final DirectBuffer bytes, final long position)
    {
        if (logId != bytes.getLong(0, LITTLE_ENDIAN))
        {
            // This log is a restored backup of that group.
            return;
        }
        final int version = bytes.getInt(8, LITTLE_ENDIAN);
        if (version > format.version())
        {
            throw new JournalException(JournalException.Kind.INVALID, format.refusal(version));
        }

        int offset = TERMS_OFFSET;
        for (int i = bytes.getInt(16, LITTLE_ENDIAN); i > 0; i--, offset += TERM_LENGTH)
        {
            final int term = bytes.getInt(offset + 16, LITTLE_ENDIAN);
            if (term >= log.lastTerm())
            {
                log.onTerm(new RaftLog.TermStart(term, bytes.getLong(offset, LITTLE_ENDIAN),
                    bytes.getInt(offset + 20, LITTLE_ENDIAN), bytes.getLong(offset + 8, LITTLE_ENDIAN)));
            }
        }
        final Members listed = Members.parse(bytes.getStringWithoutLengthAscii(offset, bytes.capacity() - offset));
        log.onMembers(position, new Members(listed.all(), bytes.getInt(12, LITTLE_ENDIAN)));
    }
}
