package io.perigee.broker.delivery.pull;

import io.perigee.broker.state.DeferredReporter;
import io.perigee.journal.log.LogRepairs;
import io.perigee.journal.storage.JournalException;
import org.agrona.ErrorHandler;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Reports stored records that have changed since they were written. Delivery finds those that a client wants, the scrub
 * of housekeeping the others; housekeeping reports each once.
 */
public final class DamagedRecordReporter
{
    /** Further damaged records are counted only. */
    private static final int MAX_REPORTED = 1024;

    private final DeferredReporter<Damage> unreported;
    private final LongHashSet reported = new LongHashSet();
    private final AtomicCounter counter;
    private final LogRepairs repairs;

    /**
     * @param repairs gets the position each time that a record is found damaged.
     */
    public DamagedRecordReporter(final AtomicCounter counter, final LogRepairs repairs)
    {
        this.repairs = repairs;
        this.counter = counter;
        this.unreported = new DeferredReporter<>(counter);
    }

    /**
     * A client wanted a record that is damaged. Delivery only. When many are at once, some are counted but not named.
     *
     * @param position of the record.
     * @param fileName of the file that holds it.
     * @param defect   what is wrong, as the end of a sentence.
     * @return whether a replica may repair it.
     */
    public boolean add(final long position, final String fileName, final String defect)
    {
        unreported.add(new Damage(position, fileName, defect));
        return repairs.request(position);
    }

    /**
     * Report the new ones. Housekeeping only.
     *
     * @param errorHandler for the report.
     * @return how many there were.
     */
    public int report(final ErrorHandler errorHandler)
    {
        return unreported.report((damage) -> handle(damage, errorHandler));
    }

    /**
     * The scrub has found a record that is damaged. Housekeeping only.
     *
     * @param position     of the record.
     * @param fileName     of the file that holds it.
     * @param defect       what is wrong, as the end of a sentence.
     * @param errorHandler for the report.
     */
    public void found(final long position, final String fileName, final String defect, final ErrorHandler errorHandler)
    {
        counter.increment();
        repairs.request(position);
        handle(new Damage(position, fileName, defect), errorHandler);
    }

    private void handle(final Damage damage, final ErrorHandler errorHandler)
    {
        if (reported.size() < MAX_REPORTED && reported.add(damage.position))
        {
            errorHandler.onError(new JournalException(JournalException.Kind.INVALID,
                "the record at position " + damage.position + " in " + damage.fileName + " " + damage.defect +
                ", and is not served: check the device, and restore the file from a backup or a replica"));
        }
    }

    private record Damage(long position, String fileName, String defect)
    {
    }
}
