package io.perigee.broker.service;

import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.RecordLayout;

/**
 * Finds the last damage in a part of the log that no replica can repair. A reader in log order stops at a damaged
 * record of any topic, so the queues of its inputs do not show all such places. Waits for the disk.
 */
final class DamageSearch
{
    /** Start of the last damage; negative without one. */
    long lastPosition = -1;
    /** Of the next record, or within damage. */
    long position;

    private final CommitLog log;
    private final LogReader reader;
    private final int segmentLength;
    private final long endPosition;
    private boolean isInDamage;

    DamageSearch(final CommitLog log, final LogReader reader, final long startPosition, final long endPosition)
    {
        this.log = log;
        this.reader = reader;
        this.endPosition = endPosition;
        segmentLength = log.context().get(JournalContext.SEGMENT_LENGTH);
        position = reader.startAround(Math.max(startPosition, log.minPosition()));
    }

    boolean isDone()
    {
        return position >= endPosition;
    }

    /** Read one record. Returns false while a replica may repair it. */
    boolean advance()
    {
        int length = reader.verifiedAt(position);
        if (LogReader.DAMAGED == length && !isInDamage)
        {
            if (log.repairs().request(position))
            {
                return false;
            }
            // The damaged copy may have been that of the tail window, which has moved on since.
            length = reader.verifiedAt(position);
            lastPosition = LogReader.DAMAGED == length ? position : lastPosition;
        }
        isInDamage = length <= 0;
        position = RecordLayout.nextPosition(position + (isInDamage ? RecordLayout.ALIGNMENT : length), segmentLength);

        return true;
    }
}
