package io.perigee.journal.log;

import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.TwoSlotFile;
import io.perigee.settings.ShellWord;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Identity of a log: its id, format, ancestors, and the name of its broker. The content of {@code DIR/identity}, a
 * {@link TwoSlotFile} whose version is the version of the whole directory.
 * <p>
 * Positions, offsets and terms are valid only together with the id of their log. A log that continues a copy of another
 * one, or whose end was cut off, is a branch: it gets a new id, and stores how much it shares with its ancestors.
 * <pre>
 *    0  segmentLength  i32  of the log, in bytes
 *    4  nameLength     i32  bytes of the name
 *    8  name                of the broker, UTF-8
 *       logId          i64
 *       isCopy         i32  1 in a backup until its first start
 *       ancestorCount  i32
 *       ancestors           the newest last; each: logId i64, lastTerm i64
 *       promotion           only after one: originId i64, parentId i64, position i64, epoch i64
 *       flags          i32  only if one is set. Bit 0: a broker with credentials has used the log
 * </pre>
 */
public final class LogIdentity
{
    /** First four bytes of a slot: "PGID" read as text. */
    public static final int MAGIC = 0x44494750;
    /** Version of all files of the data directory together. Raised when older programs must not read them. */
    public static final int FORMAT_VERSION = 3;
    /** Clients of older ancestors continue at the committed offset of their group, as on an unrelated log. */
    static final int MAX_ANCESTORS = 64;

    private static final int NAME_LENGTH_OFFSET = 4;
    private static final int NAME_OFFSET = 8;
    private static final int BRANCH_HEADER_LENGTH = 16;
    private static final int ANCESTOR_LENGTH = 16;
    private static final int PROMOTION_LENGTH = 32;
    private static final int SECURED_FLAG = 1;

    private final int segmentLength;
    private final String brokerName;
    private final long logId;
    private final boolean isCopy;
    private final List<Ancestor> ancestors;
    /** Null if there was none. */
    private final Promotion promotion;
    private final boolean isSecured;

    /**
     * A log that this one is a branch of.
     *
     * @param logId    its id.
     * @param lastTerm of the records that both share.
     */
    private record Ancestor(long logId, long lastTerm)
    {
    }

    /**
     * The last promotion of a slave that has led to this log.
     *
     * @param originId of the log before the first one.
     * @param parentId of the log before the last one.
     * @param position up to which the slave had that log.
     * @param epoch    higher than that of the one before.
     */
    private record Promotion(long originId, long parentId, long position, long epoch)
    {
    }

    private LogIdentity(
        final int segmentLength,
        final String brokerName,
        final long logId,
        final boolean isCopy,
        final List<Ancestor> ancestors,
        final Promotion promotion,
        final boolean isSecured)
    {
        this.segmentLength = segmentLength;
        this.brokerName = brokerName;
        this.logId = logId;
        this.isCopy = isCopy;
        this.ancestors = ancestors;
        this.promotion = promotion;
        this.isSecured = isSecured;
    }

    /** The identity of a new log. */
    public LogIdentity(final int segmentLength, final String brokerName, final long logId)
    {
        this(segmentLength, brokerName, logId, false, List.of(), null, false);
    }

    /** The identity of a directory, or null if it has none that can be read. Changes nothing. */
    public static LogIdentity read(final StorageIo storageIo, final Path dataDirectory)
    {
        final Path path = dataDirectory.resolve(DirectoryLayout.IDENTITY_FILE);
        if (!storageIo.exists(path))
        {
            return null;
        }

        try (TwoSlotFile file = TwoSlotFile.openForReading(storageIo, path, MAGIC))
        {
            file.checkVersion(FORMAT_VERSION);
            if (file.isPresent() && file.version() < FORMAT_VERSION)
            {
                throw new JournalException(JournalException.Kind.INVALID, path + " has format " + file.version() +
                    ", which needs an upgrade to format " + FORMAT_VERSION + ": run 'perigee journal upgrade " +
                    ShellWord.of(dataDirectory) + "', or start a broker with it");
            }
            return file.isPresent() ? decode(new UnsafeBuffer(file.payload(), 0, file.payloadLength())) : null;
        }
    }

    /**
     * Write it, unless the file has the same content.
     *
     * @return number of slots that could not be read before.
     */
    public int write(final StorageIo storageIo, final Path dataDirectory)
    {
        final Path path = dataDirectory.resolve(DirectoryLayout.IDENTITY_FILE);
        try (TwoSlotFile file = storageIo.exists(path) ?
            TwoSlotFile.open(storageIo, path, MAGIC, FORMAT_VERSION) :
            TwoSlotFile.create(storageIo, path, MAGIC, FORMAT_VERSION))
        {
            final UnsafeBuffer payload = encode();
            final boolean isStored = file.isPresent() && 0 == file.damagedSlots() &&
                payload.capacity() == file.payloadLength() &&
                0 == payload.compareTo(new UnsafeBuffer(file.payload(), 0, file.payloadLength()));
            if (!isStored)
            {
                file.write(payload, 0, payload.capacity());
            }
            return file.damagedSlots();
        }
    }

    /** The same log with the name of its broker, if there is one. */
    LogIdentity named(final String name)
    {
        return name.isEmpty() ? this :
            new LogIdentity(segmentLength, name, logId, isCopy, ancestors, promotion, isSecured);
    }

    /** The same log, once a broker with credentials uses it. Its copies and branches keep that mark. */
    LogIdentity secured()
    {
        return new LogIdentity(segmentLength, brokerName, logId, isCopy, ancestors, promotion, true);
    }

    /** The identity of a backup: that of its source, until a broker starts with it. */
    public LogIdentity copied()
    {
        return new LogIdentity(segmentLength, brokerName, logId, true, ancestors, promotion, isSecured);
    }

    /**
     * Create the identity of a log that continues this one.
     *
     * @param newLogId    of the branch.
     * @param lastTerm    of the last record that both share, 0 if they share none.
     */
    LogIdentity branch(final long newLogId, final long lastTerm)
    {
        final List<Ancestor> shared = new ArrayList<>(ancestors);
        if (lastTerm > 0)
        {
            shared.add(new Ancestor(logId, lastTerm));
        }
        final List<Ancestor> newest = shared.subList(Math.max(0, shared.size() - MAX_ANCESTORS), shared.size());
        return new LogIdentity(segmentLength, brokerName, newLogId, false, List.copyOf(newest), promotion, isSecured);
    }

    /** The identity of a backup that continues as a slave, and so does not branch off. */
    public LogIdentity following()
    {
        return new LogIdentity(segmentLength, brokerName, logId, false, ancestors, promotion, isSecured);
    }

    /** The identity of the branch that a slave starts as the master, after a record of a term that ends there. */
    LogIdentity promoted(final long newLogId, final long lastTerm, final long position, final long epoch)
    {
        return new LogIdentity(segmentLength, brokerName, newLogId, false, branch(newLogId, lastTerm).ancestors,
            new Promotion(originId(), logId, position, epoch), isSecured);
    }

    /** The ids of the logs that this one is a branch of, the newest last. */
    public List<Long> ancestorIds()
    {
        return ancestors.stream().map(Ancestor::logId).toList();
    }

    /** Id of the log before the first promotion. */
    public long originId()
    {
        return null == promotion ? logId : promotion.originId;
    }

    /** Orders the promotions of one origin; 0 before the first. */
    public long epoch()
    {
        return null == promotion ? 0 : promotion.epoch;
    }

    /** Whether a promotion has put this log in the place of another one. */
    public boolean replaces(final LogIdentity other)
    {
        return originId() == other.originId() && epoch() > other.epoch();
    }

    /** Position up to which this log has one that it replaces; -1 unless that was the last promotion. */
    public long promotedAt(final LogIdentity replaced)
    {
        return null != promotion && promotion.parentId == replaced.logId ? promotion.position : -1;
    }

    /** Id of the log before the last promotion; 0 without one. */
    public long replacedLogId()
    {
        return null == promotion ? 0 : promotion.parentId;
    }

    /** End of the log at its last promotion; 0 without one. */
    public long promotionPosition()
    {
        return null == promotion ? 0 : promotion.position;
    }

    public int segmentLength()
    {
        return segmentLength;
    }

    /** Name of the broker, empty if none is known. */
    public String brokerName()
    {
        return brokerName;
    }

    public long logId()
    {
        return logId;
    }

    /** Whether a broker with credentials has used this log or one that it continues. */
    public boolean isSecured()
    {
        return isSecured;
    }

    boolean isCopy()
    {
        return isCopy;
    }

    /**
     * Find out how much of another log this one shares.
     *
     * @param otherLogId id of the other log.
     * @return last term of the records that both share: {@link Long#MAX_VALUE} for this log itself, 0 if it is not
     * related.
     */
    public long lastSharedTerm(final long otherLogId)
    {
        long lastTerm = Long.MAX_VALUE;
        if (otherLogId == logId)
        {
            return lastTerm;
        }
        for (int i = ancestors.size() - 1; i >= 0; i--)
        {
            final Ancestor ancestor = ancestors.get(i);
            lastTerm = Math.min(lastTerm, ancestor.lastTerm);
            if (ancestor.logId == otherLogId)
            {
                return lastTerm;
            }
        }
        return 0;
    }

    /** The bytes that are stored, and sent to slaves. */
    public UnsafeBuffer encode()
    {
        final byte[] name = brokerName.getBytes(StandardCharsets.UTF_8);
        final int branchOffset = NAME_OFFSET + name.length;
        final UnsafeBuffer buffer = new UnsafeBuffer(
            new byte[branchOffset + BRANCH_HEADER_LENGTH + ancestors.size() * ANCESTOR_LENGTH +
                (null == promotion ? 0 : PROMOTION_LENGTH) + (isSecured ? Integer.BYTES : 0)]);
        buffer.putInt(0, segmentLength, LITTLE_ENDIAN);
        buffer.putInt(NAME_LENGTH_OFFSET, name.length, LITTLE_ENDIAN);
        buffer.putBytes(NAME_OFFSET, name);
        buffer.putLong(branchOffset, logId, LITTLE_ENDIAN);
        buffer.putInt(branchOffset + 8, isCopy ? 1 : 0, LITTLE_ENDIAN);
        buffer.putInt(branchOffset + 12, ancestors.size(), LITTLE_ENDIAN);
        int offset = branchOffset + BRANCH_HEADER_LENGTH;
        for (final Ancestor ancestor : ancestors)
        {
            buffer.putLong(offset, ancestor.logId, LITTLE_ENDIAN);
            buffer.putLong(offset + 8, ancestor.lastTerm, LITTLE_ENDIAN);
            offset += ANCESTOR_LENGTH;
        }
        if (null != promotion)
        {
            buffer.putLong(offset, promotion.originId, LITTLE_ENDIAN);
            buffer.putLong(offset + 8, promotion.parentId, LITTLE_ENDIAN);
            buffer.putLong(offset + 16, promotion.position, LITTLE_ENDIAN);
            buffer.putLong(offset + 24, promotion.epoch, LITTLE_ENDIAN);
        }
        if (isSecured)
        {
            buffer.putInt(buffer.capacity() - Integer.BYTES, SECURED_FLAG, LITTLE_ENDIAN);
        }
        return buffer;
    }

    /**
     * Read the bytes of {@link #encode()}.
     *
     * @throws JournalException of kind INVALID if they are too short.
     */
    public static LogIdentity decode(final DirectBuffer payload)
    {
        final int maxNameLength = payload.capacity() - NAME_OFFSET - BRANCH_HEADER_LENGTH;
        if (maxNameLength < 0)
        {
            throw new JournalException(JournalException.Kind.INVALID, "the identity of the log is too short");
        }

        final int nameLength = payload.getInt(NAME_LENGTH_OFFSET, LITTLE_ENDIAN);
        final byte[] name = new byte[Math.max(0, Math.min(nameLength, maxNameLength))];
        payload.getBytes(NAME_OFFSET, name);
        final int segmentLength = payload.getInt(0, LITTLE_ENDIAN);
        final String brokerName = new String(name, StandardCharsets.UTF_8);
        final int branchOffset = NAME_OFFSET + name.length;
        final List<Ancestor> ancestors = new ArrayList<>();
        final int count = payload.getInt(branchOffset + 12, LITTLE_ENDIAN);
        int offset = branchOffset + BRANCH_HEADER_LENGTH;
        for (int i = 0; i < count && offset + ANCESTOR_LENGTH <= payload.capacity(); i++)
        {
            ancestors.add(new Ancestor(
                payload.getLong(offset, LITTLE_ENDIAN),
                payload.getLong(offset + 8, LITTLE_ENDIAN)));
            offset += ANCESTOR_LENGTH;
        }
        final Promotion promotion = offset + PROMOTION_LENGTH > payload.capacity() ? null : new Promotion(
            payload.getLong(offset, LITTLE_ENDIAN), payload.getLong(offset + 8, LITTLE_ENDIAN),
            payload.getLong(offset + 16, LITTLE_ENDIAN), payload.getLong(offset + 24, LITTLE_ENDIAN));
        offset += null == promotion ? 0 : PROMOTION_LENGTH;
        final int flags = offset + Integer.BYTES > payload.capacity() ? 0 : payload.getInt(offset, LITTLE_ENDIAN);
        return new LogIdentity(segmentLength, brokerName, payload.getLong(branchOffset, LITTLE_ENDIAN),
            0 != payload.getInt(branchOffset + 8, LITTLE_ENDIAN), List.copyOf(ancestors), promotion,
            0 != (flags & SECURED_FLAG));
    }
}
