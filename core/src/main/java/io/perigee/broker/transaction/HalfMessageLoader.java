package io.perigee.broker.transaction;

import io.perigee.journal.log.LogReader;
import io.perigee.journal.storage.JournalException;
import io.perigee.pipeline.Duty;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

/**
 * Reads half messages that have left the tail window, so that they are in memory when the sequencer copies them. Runs
 * on a thread that may wait for the disk.
 */
public final class HalfMessageLoader implements Duty
{
    private static final int MAX_REQUESTS = 256;
    /** How long a record that was read counts as in memory. */
    private static final long LOADED_MS = 5_000;

    private final OneToOneConcurrentArrayQueue<Load> requests = new OneToOneConcurrentArrayQueue<>(MAX_REQUESTS);
    private final OneToOneConcurrentArrayQueue<Load> loaded = new OneToOneConcurrentArrayQueue<>(MAX_REQUESTS);
    private final LogReader reader;
    private final ErrorHandler errorHandler;
    private int requestCount;

    private record Load(Transaction transaction, long position)
    {
    }

    /**
     * @param reader       of its own.
     * @param errorHandler gets the messages that are damaged.
     */
    public HalfMessageLoader(final LogReader reader, final ErrorHandler errorHandler)
    {
        this.reader = reader;
        this.errorHandler = errorHandler;
    }

    @Override
    public int perform(final long nowNs)
    {
        final Load load = requests.poll();
        if (null == load)
        {
            return 0;
        }
        if (LogReader.DAMAGED == reader.verifiedAt(load.position))
        {
            errorHandler.onError(new JournalException(JournalException.Kind.INVALID,
                "the message of " + load.transaction + " is lost: the record at position " + load.position + " in " +
                reader.fileName(load.position) + " " + reader.defect()));
        }
        reader.release();
        // There are never more requests than places.
        loaded.offer(load);

        return 1;
    }

    @Override
    public String roleName()
    {
        return "half";
    }

    /** Whether a half message was read a moment ago; if not, it is read soon. The sequencer only. */
    boolean isLoaded(final Transaction open, final long nowMs)
    {
        Load load;
        while (null != (load = loaded.poll()))
        {
            requestCount--;
            load.transaction.isLoading = false;
            if (load.position == load.transaction.position)
            {
                load.transaction.loadedUntilMs = nowMs + LOADED_MS;
            }
        }

        final boolean isLoaded = nowMs < open.loadedUntilMs;
        if (!isLoaded && !open.isLoading && requestCount < MAX_REQUESTS)
        {
            requests.offer(new Load(open, open.position));
            requestCount++;
            open.isLoading = true;
        }

        return isLoaded;
    }
}
