package io.perigee.broker.append;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.Signals;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.log.MessageReader;
import io.perigee.journal.log.RepairingReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.pipeline.Duty;
import io.perigee.pipeline.Position;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;

/**
 * Reads old records for ingress and the sequencer, so that these find them in memory. It requests the repair of a
 * damaged record, and keeps a waiting message until it is given up. Runs on a thread that may wait for the disk.
 */
public final class RecordLoader implements Duty
{
    /** The record is in memory. The other results differ from those of the {@link RecordWriter}. */
    public static final int LOADED = 0;
    /** The record is being read: ask again later. */
    public static final int LOADING = RecordWriter.STORAGE_FULL - 1;
    /** The record is damaged, and another replica may have it: ask again later. */
    public static final int REPAIRING = LOADING - 1;
    /** The record was removed, or is damaged at every replica. That of a waiting message was also given up. */
    public static final int LOST = LOADING - 2;
    /** No committed record or entry starts at the position that a client has named. */
    public static final int NO_RECORD = LOADING - 3;
    /** The record of a waiting message is damaged at every replica, and a backup may have it: ask again later. */
    public static final int AWAITED = LOADING - 4;

    private static final int MAX_REQUESTS = 1024;
    private static final int LOADS_PER_CYCLE = 16;
    /** How long a record that was read counts as in memory. */
    private static final long LOADED_NS = TimeUnit.SECONDS.toNanos(5);
    /** How long the frames of a session wait for a repair. */
    private static final long REPAIR_WAIT_NS = TimeUnit.SECONDS.toNanos(1);
    /** A client usually names the following records next. */
    private static final int READ_AHEAD_LENGTH = 64 * 1024;

    private final ManyToOneConcurrentArrayQueue<RecordLoad> requests =
        new ManyToOneConcurrentArrayQueue<>(MAX_REQUESTS);
    private final CommitLog log;
    private final LogReader reader;
    private final RepairingReader repairing;
    private final MessageReader messages;
    /** Owned by ingress. */
    private final LoadedMessage named;
    private final Position commit;
    private final NanoClock clock;
    private final ErrorHandler errorHandler;
    private final Signals signals;

    public RecordLoader(final BrokerContext ctx, final CommitLog log)
    {
        this.log = log;
        reader = log.newReader();
        repairing = new RepairingReader(log, reader);
        messages = new MessageReader(reader);
        named = newMessage();
        commit = ctx.positions().commit();
        clock = ctx.nanoClock();
        errorHandler = ctx.errorHandler();
        signals = ctx.signals();
    }

    /** Whether a result means that the record is damaged, and that an intact copy may come. */
    public static boolean mayReturn(final int result)
    {
        return REPAIRING == result || AWAITED == result;
    }

    /** A reader for a feature of the sequencer. */
    public LoadedMessage newMessage()
    {
        return new LoadedMessage(this, log.newReader());
    }

    /**
     * Load the record at any position that a client has named, before its frame enters the ring. So only that session
     * waits for the disk. For ingress.
     *
     * @return {@link #LOADING} while the frame must wait, which includes the first second of a repair. A record
     *     that is {@link #LOADED} was verified in this call, so only damage or retention can fail a later read.
     */
    public int loadNamed(final RecordLoad load, final long position)
    {
        if (position < log.minPosition() || position >= commit.get() || 0 != position % RecordLayout.ALIGNMENT)
        {
            return NO_RECORD;
        }

        final boolean isInMemory = position != load.position && position >= log.prefetchLimit();
        final int recent = isInMemory ? LOADED : load(load, position);
        final int result = LOADED != recent || named.readNamed(position) ? recent : reload(load, position);
        named.release();
        return REPAIRING == result && clock.nanoTime() - load.repairStartNs < REPAIR_WAIT_NS ? LOADING : result;
    }

    @Override
    public int perform(final long nowNs)
    {
        int count = 0;
        RecordLoad load;
        while (count < LOADS_PER_CYCLE && null != (load = requests.poll()))
        {
            answer(load);
            count++;
        }
        messages.release();
        return count;
    }

    @Override
    public String roleName()
    {
        return "loader";
    }

    void abandon(final long position)
    {
        log.repairs().release(position);
    }

    /** The recent result for a position; without one the record is read. For the owner of the request. */
    int load(final RecordLoad load, final long position)
    {
        // Read once: an answer that arrives now must not be discarded.
        if (load.isOpen)
        {
            return LOADING;
        }

        final boolean isAnswered = position >= load.position && position < load.endPosition &&
            clock.nanoTime() - load.expiryNs < 0 &&
            (LOADED == load.result || load.resultCount == log.repairs().resultCount());
        return isAnswered ? load.result : reload(load, position);
    }

    /** Have a record read, whatever the last result was. For the owner of the request. */
    int reload(final RecordLoad load, final long position)
    {
        if (!load.isOpen)
        {
            load.position = position;
            load.endPosition = position;
            load.isOpen = true;
            if (!requests.offer(load))
            {
                load.isOpen = false;
            }
            signals.wakePrefetcher();
        }

        return LOADING;
    }

    private void answer(final RecordLoad load)
    {
        final boolean isNamed = null == load.subject;
        load.resultCount = log.repairs().resultCount();
        final int length = isNamed ? repairing.readAround(load.position) : repairing.read(load.position);
        final boolean isLost = RepairingReader.LOST == length && !isNamed;
        final boolean isAwaited = isLost && log.repairs().awaitRestore(load.position);
        if (isLost && !isAwaited)
        {
            errorHandler.onError(repairing.loss(load.subject.get() + " is lost", load.fix, load.position));
        }
        final int failure = RepairingReader.REPAIRING == length ? REPAIRING : isAwaited ? AWAITED : LOST;
        final int result = length <= 0 ? failure : isNamed && isInsideMessage(load.position) ? NO_RECORD : LOADED;
        load.endPosition =
            Math.max(load.position + 1, LOADED == result && isNamed ? readAhead(reader.endPosition()) : 0);

        final long nowNs = clock.nanoTime();
        load.repairStartNs = REPAIRING == load.result && nowNs - load.expiryNs < 0 ? load.repairStartNs : nowNs;
        load.result = result;
        load.expiryNs = nowNs + LOADED_NS;
        load.isOpen = false;
    }

    /** Whether the record at the reader is valid, and neither it nor one of its entries starts at a position. */
    private boolean isInsideMessage(final long position)
    {
        messages.forget();
        return messages.verifiedAt(position, (int)(position - reader.position())) <= 0 && messages.isRecordValid();
    }

    /** Returns the end of the valid records that were read. */
    private long readAhead(final long startPosition)
    {
        final long limit = Math.min(startPosition + READ_AHEAD_LENGTH, Math.min(log.windowPosition(), commit.get()));
        long position = startPosition;
        while (position < limit && reader.verifiedAt(position) > 0)
        {
            position = reader.endPosition();
        }

        return position;
    }
}
