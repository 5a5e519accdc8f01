package io.perigee.broker.append;

import io.perigee.broker.metadata.Metadata;
import io.perigee.journal.log.LogReader;
import org.agrona.collections.LongArrayQueue;

/**
 * Records of tables that the sequencer has appended and that are not committed yet. Each is applied to the metadata
 * when the commit position is about to pass it. Owned by the sequencer.
 */
public final class UncommittedMetadata
{
    private final Metadata metadata;
    private final LogReader reader;
    private final LongArrayQueue positions = new LongArrayQueue(Long.MAX_VALUE);
    /** End of the last record of {@link #onChange(long)}; 0 once it is committed. */
    private long changeEndPosition;

    /**
     * Create.
     *
     * @param metadata to apply records to.
     * @param reader   at the first record that the metadata lacks.
     */
    public UncommittedMetadata(final Metadata metadata, final LogReader reader)
    {
        this.metadata = metadata;
        this.reader = reader;
    }

    /**
     * Apply all records that recovery has kept, messages too, in steps.
     *
     * @param limit       end of the last of them.
     * @param recordLimit most records that are applied.
     * @return how many were applied.
     */
    public int replay(final long limit, final int recordLimit)
    {
        int count = 0;
        while (count < recordLimit && reader.nextVerified(limit) > 0)
        {
            metadata.apply(reader.buffer(), reader.offset(), reader.position());
            count++;
        }
        if (0 == count)
        {
            reader.release();
        }

        return count;
    }

    /** How far records were replayed. */
    public long replayPosition()
    {
        return reader.cursor();
    }

    /**
     * A record was appended.
     *
     * @param position of the record.
     */
    public void onAppended(final long position)
    {
        positions.addLong(position);
    }

    /**
     * A record changes or deletes a topic, deletes a group, or changes the broker.
     *
     * @param endPosition of the record.
     */
    public void onChange(final long endPosition)
    {
        changeEndPosition = endPosition;
    }

    /** Whether such a record is not committed yet. */
    public boolean isChanging()
    {
        return changeEndPosition > 0;
    }

    /**
     * Apply what is about to be committed.
     *
     * @param commitPosition that is published next.
     */
    public void apply(final long commitPosition)
    {
        if (positions.peekLong() >= commitPosition)
        {
            return;
        }
        while (positions.peekLong() < commitPosition)
        {
            final long position = positions.pollLong();
            if (LogReader.DAMAGED == (reader.isInWindow(position) ? reader.at(position) : reader.verifiedAt(position)))
            {
                throw reader.damageAfterCheckpoint(position);
            }
            metadata.apply(reader.buffer(), reader.offset(), reader.position());
        }
        reader.release();
        changeEndPosition = changeEndPosition > commitPosition ? changeEndPosition : 0;
    }

    /**
     * Take back what the sequencer knows of the records from a position on, and continue {@link #replay} there.
     *
     * @param endPosition    from which records are not committed in this term.
     * @param appendPosition where the log ends now.
     */
    public void rewind(final long endPosition, final long appendPosition)
    {
        reader.seek(endPosition);
        while (reader.nextVerified(appendPosition) > 0)
        {
            metadata.revert(reader.buffer(), reader.offset(), reader.position());
        }
        reader.release();
        for (int i = positions.size(); i > 0; i--)
        {
            final long position = positions.pollLong();
            if (position < endPosition)
            {
                positions.addLong(position);
            }
        }
        changeEndPosition = changeEndPosition > endPosition ? 0 : changeEndPosition;
        reader.seek(endPosition);
    }
}
