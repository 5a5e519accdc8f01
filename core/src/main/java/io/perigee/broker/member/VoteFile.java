package io.perigee.broker.member;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.TwoSlotFile;
import io.perigee.pipeline.Duty;
import io.perigee.protocol.AckLevel;
import io.perigee.raft.Vote;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.file.Path;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Stores the {@link Vote} of a member in {@code DIR/vote}, on the flusher's thread, and decides at a start whether the
 * member may have lost data.
 * <pre>
 *   0  term i64     8  candidateId i32     12  isRecovering i32     16  memberId i32
 *  20  isCopy i32   whether the recovery has started with a copy of another member's log
 *  24  bootId i64   of the host while acknowledged records may be in its memory only; otherwise 0
 *  32  replacedEndPosition i64   of a log that was deleted for a copy; otherwise 0
 * </pre>
 */
public final class VoteFile implements Duty
{
    /** "PGVT" read as text. */
    private static final int MAGIC = 0x54564750;
    private static final int VERSION = 1;
    private static final int LENGTH = 40;

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[LENGTH]);
    private final BrokerContext ctx;
    private final Path path;
    private final long bootId;
    private long replacedEndPosition;
    private boolean isCopy;
    private volatile Vote wanted;
    private volatile Vote stored;

    /** The caller has locked the directory. */
    public VoteFile(final BrokerContext ctx)
    {
        this.ctx = ctx;
        path = ctx.journal().get(JournalContext.DIRECTORY).resolve(DirectoryLayout.VOTE_FILE);
        bootId = ctx.transport().address().bootIdHigh() ^ ctx.transport().address().bootIdLow() << 1 | 1;
    }

    /** Store that the member loses records, before it does. */
    public void markRecovering()
    {
        write(read().recovering(), 0);
    }

    /** Store that the log is replaced by committed records. Nothing is lost if they reach its end. */
    public void markReplaced(final long endPosition)
    {
        final Vote vote = read();
        replacedEndPosition = Math.max(replacedEndPosition, endPosition);
        isCopy = true;
        write(vote, 0);
    }

    @Override
    public int perform(final long nowNs)
    {
        final Vote vote = wanted;
        if (vote == stored)
        {
            return 0;
        }
        isCopy &= vote.isRecovering();
        write(vote, AckLevel.DURABLE == ctx.get(BrokerContext.LEVEL) ? 0 : bootId);

        return 1;
    }

    @Override
    public void onClose()
    {
        if (ctx.positions().durable().get() >= ctx.positions().append().get())
        {
            write(wanted, 0);
        }
    }

    @Override
    public String roleName()
    {
        return "vote";
    }

    /** Read the vote, and force it: the last process may only have written it. The log is durable. */
    Vote recover(final long lastTerm, final long endPosition)
    {
        final Vote vote = read();
        final boolean hasLost = 0 == endPosition || endPosition < replacedEndPosition;
        final Vote current = lastTerm > vote.term() ? new Vote(lastTerm, 0, vote.isRecovering()) : vote;
        wanted = hasLost ? current.recovering() : current;
        replacedEndPosition = 0;
        perform(0);

        return stored;
    }

    /** Whether the member recovers by a copy, as of {@link #recover}. */
    boolean isCopy()
    {
        return isCopy;
    }

    /** Sequencer: have a vote stored. */
    void store(final Vote vote)
    {
        wanted = vote;
    }

    Vote stored()
    {
        return stored;
    }

    private Vote read()
    {
        try (TwoSlotFile file = open())
        {
            file.checkVersion(VERSION);
            final DirectBuffer bytes = file.payload();
            final int memberId = bytes.getInt(16, LITTLE_ENDIAN);
            if (file.isPresent() && memberId != ctx.replica().brokerId())
            {
                throw new JournalException(JournalException.Kind.INVALID, path.getParent() + " belongs to member " +
                    memberId + ", and this is member " + ctx.replica().brokerId() + ": give each its own directory");
            }

            isCopy = 0 != bytes.getInt(20, LITTLE_ENDIAN);
            replacedEndPosition = bytes.getLong(32, LITTLE_ENDIAN);
            final long lastBootId = bytes.getLong(24, LITTLE_ENDIAN);
            final String loss = !file.isPresent() && file.damagedSlots() > 0 ? path + " is damaged" :
                0 != lastBootId && bootId != lastBootId ? "the host has restarted with records in memory" : null;
            if (null != loss)
            {
                ctx.noticeHandler().accept(loss + ": this member counts for no majority until it has caught up");
            }

            return !file.isPresent() ? Vote.NONE : new Vote(bytes.getLong(0, LITTLE_ENDIAN),
                bytes.getInt(8, LITTLE_ENDIAN), null != loss || 0 != bytes.getInt(12, LITTLE_ENDIAN));
        }
    }

    private void write(final Vote vote, final long exposedBootId)
    {
        buffer.putLong(0, vote.term(), LITTLE_ENDIAN);
        buffer.putInt(8, vote.candidateId(), LITTLE_ENDIAN);
        buffer.putInt(12, vote.isRecovering() ? 1 : 0, LITTLE_ENDIAN);
        buffer.putInt(16, ctx.replica().brokerId(), LITTLE_ENDIAN);
        buffer.putInt(20, isCopy ? 1 : 0, LITTLE_ENDIAN);
        buffer.putLong(24, exposedBootId, LITTLE_ENDIAN);
        buffer.putLong(32, replacedEndPosition, LITTLE_ENDIAN);
        try (TwoSlotFile file = open())
        {
            // Both slots, so that a slot that is lost later brings back no older vote.
            file.write(buffer, 0, LENGTH);
            file.write(buffer, 0, LENGTH);
        }
        stored = vote;
    }

    private TwoSlotFile open()
    {
        final StorageIo storageIo = ctx.journal().storageIo();

        return storageIo.exists(path) ?
            TwoSlotFile.open(storageIo, path, MAGIC, VERSION) : TwoSlotFile.create(storageIo, path, MAGIC, VERSION);
    }
}
