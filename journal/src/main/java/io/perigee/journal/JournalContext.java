package io.perigee.journal;

import io.perigee.journal.record.RecordFormat;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.FileStorageIo;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import io.perigee.settings.Setting;
import io.perigee.settings.Settings;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemEpochNanoClock;

import java.nio.ByteOrder;
import java.nio.file.Path;

import static io.perigee.settings.Setting.choice;
import static io.perigee.settings.Setting.duration;
import static io.perigee.settings.Setting.internal;
import static io.perigee.settings.Setting.longSize;
import static io.perigee.settings.Setting.path;
import static io.perigee.settings.Setting.percent;
import static io.perigee.settings.Setting.powerOfTwo;

/**
 * What the journal is opened with: settings, file system and clock.
 */
public final class JournalContext extends Settings<JournalContext>
{
    public static final Setting<Path> DIRECTORY = path("perigee.journal.directory", "data/dev",
        "Where the data lies. The default is for embedded servers; commands use ~/.local/share/perigee.");
    public static final Setting<Integer> SEGMENT_LENGTH = powerOfTwo(
        "perigee.journal.segment.length", "64m", "4k", "1g",
        "Length of a CommitLog segment, a power of two. It cannot be changed once there is a log.");
    public static final Setting<Long> RETENTION_TIME = duration(
        "perigee.journal.retention.time", "72h", "0", "1000000h",
        "How long messages are kept at least; 0 keeps them for ever. If it is not set, a longer time of an earlier " +
        "start or of the master stays in force.").unambiguous();
    public static final Setting<Long> RETENTION_LENGTH = longSize(
        "perigee.journal.retention.length", "0", "0", "1000000g",
        "Longest log: beyond it the oldest segment is deleted, whatever its age; 0 for no bound.").unambiguous();
    public static final Setting<Long> RETENTION_INTERVAL = duration(
        "perigee.journal.retention.interval", "1s", "1ns", "1h",
        "Longest time between two checks of the retention. Each full segment causes a check, too.");
    public static final Setting<Integer> DISK_HURRY_PERCENT = percent("perigee.journal.disk.hurry.percent", 75,
        "Used part of the disk from which on retention checks it ten times as often.");
    public static final Setting<Integer> DISK_DELETE_PERCENT = percent("perigee.journal.disk.delete.percent", 100,
        "Used part of the disk from which on the oldest segment is deleted, whatever its age; 100 for never.");
    public static final Setting<Integer> DISK_REFUSE_PERCENT = percent("perigee.journal.disk.refuse.percent", 90,
        "Used part of the disk from which on messages are refused.");
    public static final Setting<Long> DISK_RESERVE = longSize(
        "perigee.journal.disk.reserve", "4g", "0", "8000000000g",
        "The percentages apply only with less free space: than this to refuse, twice this to delete, and three " +
        "times this to hurry.");
    public static final Setting<Long> SCRUB_RATE = longSize("perigee.journal.scrub.rate", "8m", "0", "4g",
        "Bytes of the log that are checked for damage in a second; 0 checks records only when they are read.");
    public static final Setting<Long> SCRUB_INTERVAL = duration(
        "perigee.journal.scrub.interval", "24h", "1ns", "1000000h",
        "Time from the start of one check of the whole log to the start of the next.");
    public static final Setting<Long> ACCEPT_LOSS_FROM = longSize(
        "perigee.journal.accept.loss.from", "-1", "-1", "1000000g",
        "Position from which on the log is given up, if a start finds it damaged exactly there; -1 for none.");
    public static final Setting<DirectIo> DIRECT_IO = choice("perigee.journal.direct.io", DirectIo.ON,
        "Whether segments are written past the page cache, where the file system can. Async flush caches its records.");

    /** Name of the broker; a directory of another broker is refused. Empty to open any directory. */
    public static final Setting<String> BROKER_NAME = internal("");
    /** Identity of a log that is new or branches off in this start; 0 for the time in nanoseconds. */
    public static final Setting<Long> NEW_LOG_ID = internal(0L);
    /** Epoch of the promotion of a slave, or 0. The log branches off, unless it has this epoch already. */
    public static final Setting<Long> PROMOTION_EPOCH = internal(0L);
    /** Whether the log only copies another one, so that it stays the same log when it loses its end. */
    public static final Setting<Boolean> IS_SLAVE = internal(false);
    /** Whether the broker is only tried out, so that a file system without the guarantees is a warning. */
    public static final Setting<Boolean> IS_TRIAL = internal(false);
    /** Whether the broker has credentials, which the identity of the log then records for ever. */
    public static final Setting<Boolean> IS_SECURED = internal(false);
    /** Longest payload of a record: keys, properties and body together. */
    public static final Setting<Integer> MAX_PAYLOAD_LENGTH = internal(4 * 1024 * 1024);
    /** The records that can be read. Tests set that of an older or an invented version. */
    public static final Setting<RecordFormat> RECORD_FORMAT = internal(RecordFormat.CURRENT);
    /** Whether producers wait for forces. Then the log is filled with zeros ahead; otherwise its space is reserved. */
    public static final Setting<Boolean> IS_SYNC = internal(true);
    /** Prepared part of the log that a full disk leaves to consumer offsets; at most a segment. */
    public static final Setting<Integer> METADATA_RESERVE = internal(64 * 1024 * 1024);
    /** Bytes of consume queues that are not in their files yet. */
    public static final Setting<Long> QUEUE_PAGE_POOL = internal(64L * 1024 * 1024);
    /** Entries in a file of a consume queue, a multiple of 200. */
    public static final Setting<Integer> QUEUE_FILE_ENTRIES = internal(300_000);
    /** Bytes of the key index that are not in its files yet, 8 for each key. */
    public static final Setting<Long> KEY_INDEX_MEMORY = internal(64L * 1024 * 1024);
    /** The newest segments that are always mapped: half of the default {@code vm.max_map_count}. */
    public static final Setting<Integer> MAPPED_SEGMENTS = internal(32 * 1024);

    /** Longest name of a broker, in characters. */
    static final int BROKER_NAME_LENGTH_MAX = 1000;

    private StorageIo storageIo = new FileStorageIo();
    private EpochClock epochClock = SystemEpochClock.INSTANCE;

    /**
     * Check all settings and fill in the missing ones.
     *
     * @throws IllegalArgumentException if a setting is not valid.
     */
    public JournalContext conclude()
    {
        checkSettings();
        require(ByteOrder.LITTLE_ENDIAN == ByteOrder.nativeOrder(),
            "this machine stores numbers big-endian, and the log is shared with the hardware: use a little-endian one");
        final long recordLength =
            (long)get(MAX_PAYLOAD_LENGTH) + RecordLayout.HEADER_LENGTH + RecordLayout.EXTENSION_LENGTH;
        require(recordLength <= get(SEGMENT_LENGTH), SEGMENT_LENGTH,
            "at least " + recordLength + ", the longest record: raise it, or lower the longest message");
        require(get(ACCEPT_LOSS_FROM) < 0 || 0 == get(ACCEPT_LOSS_FROM) % RecordLayout.ALIGNMENT, ACCEPT_LOSS_FROM,
            "a position that a start has named");
        require(get(BROKER_NAME).length() <= BROKER_NAME_LENGTH_MAX,
            "the name of the broker must have at most " + BROKER_NAME_LENGTH_MAX + " characters");
        return 0 == get(NEW_LOG_ID) ? set(NEW_LOG_ID, SystemEpochNanoClock.INSTANCE.nanoTime()) : this;
    }

    /** The file system: a {@link FileStorageIo} if none is set. */
    public StorageIo storageIo()
    {
        return storageIo;
    }

    public JournalContext storageIo(final StorageIo storageIo)
    {
        this.storageIo = storageIo;
        return this;
    }

    /** Open a segment to write whole pages, with direct I/O unless that is turned off. */
    public StorageFile openForPages(final Path file)
    {
        return DirectIo.ON == get(DIRECT_IO) ? storageIo.openForPages(file) : storageIo.open(file);
    }

    /** Wall clock, from which store times are taken. */
    public EpochClock epochClock()
    {
        return epochClock;
    }

    public JournalContext epochClock(final EpochClock epochClock)
    {
        this.epochClock = epochClock;
        return this;
    }
}
