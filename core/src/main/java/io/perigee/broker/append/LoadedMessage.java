package io.perigee.broker.append;

import io.perigee.journal.log.LogReader;
import io.perigee.journal.log.MessageReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordView;
import org.agrona.MutableDirectBuffer;

/**
 * A message of the log that is read without a wait for the disk, for {@link RecordWriter#appendCopy}. Results are those
 * of the {@link RecordLoader}. Part of the sequencer.
 */
public final class LoadedMessage
{
    private final RecordLoader loader;
    private final LogReader log;
    private final MessageReader reader;
    private RecordView view;

    LoadedMessage(final RecordLoader loader, final LogReader log)
    {
        this.loader = loader;
        this.log = log;
        reader = new MessageReader(log);
    }

    /** Have the record of a waiting message brought into memory, unless it is there. */
    public int prefetch(final RecordLoad load, final long position)
    {
        return log.isInWindow(position) ? RecordLoader.LOADED : loader.load(load, position);
    }

    /**
     * Read the record of a waiting message.
     *
     * @param isPrefetched whether it was brought into memory together with others.
     */
    public int read(final RecordLoad load, final long position, final boolean isPrefetched)
    {
        final boolean isInMemory = position != load.position && (isPrefetched || log.isInWindow(position));
        final int result = isInMemory ? RecordLoader.LOADED : loader.load(load, position);

        // Only the loader decides about damage.
        return RecordLoader.LOADED != result || isValid(reader.verifiedAt(position, 0)) ? result :
            loader.reload(load, position);
    }

    /** Read at a visible position after {@link RecordLoader#loadNamed}; false if no record or entry starts there. */
    public boolean readNamed(final long position)
    {
        return 0 == position % RecordLayout.ALIGNMENT && isValid(reader.verifiedAt(position));
    }

    /** Of the last successful read. It may lack the body. */
    public RecordView view()
    {
        return view;
    }

    /** Fill a buffer with a part of a record that is in memory; false to try again later. */
    public boolean copy(final long position, final MutableDirectBuffer part)
    {
        return log.copy(position, part.capacity(), part, 0);
    }

    /** The record of a waiting message is no longer needed, even if it is damaged. */
    public void abandon(final long position)
    {
        loader.abandon(position);
    }

    /** Let retention delete the segment of the last read. */
    public void release()
    {
        reader.release();
    }

    boolean copyBody(final MutableDirectBuffer target, final int offset)
    {
        return reader.copyBody(target, offset);
    }

    private boolean isValid(final int length)
    {
        view = length > 0 ? reader.message().view() : null;
        return length > 0;
    }
}
