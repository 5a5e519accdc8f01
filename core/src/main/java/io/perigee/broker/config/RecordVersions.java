package io.perigee.broker.config;

import io.perigee.journal.record.RecordFormat;
import io.perigee.journal.storage.JournalException;

/**
 * The version of the records in a log, and the version that its slaves support. Any thread reads; the owner of the
 * metadata writes, unless a method says otherwise.
 */
public final class RecordVersions
{
    private final RecordFormat format;
    private volatile int committed = RecordFormat.FIRST_VERSION;
    private volatile int appended = RecordFormat.FIRST_VERSION;
    private volatile int ofSlaves;
    private long appendedPosition;

    public RecordVersions(final RecordFormat format)
    {
        this.format = format;
        ofSlaves = format.version();
    }

    /** The records that this broker supports. */
    public RecordFormat format()
    {
        return format;
    }

    /** The version that the log uses. Every replica that is served supports its records and frames. */
    public int committed()
    {
        return committed;
    }

    /** The version that a replica needs for the whole log. It rises before the record that raises it can be read. */
    public int required()
    {
        return Math.max(appended, committed);
    }

    /** The highest version that this broker and all known slaves and mirrors support, absent ones too. */
    public int ofSlaves()
    {
        return ofSlaves;
    }

    /** Written by the thread of the prefetcher. */
    public void ofSlaves(final int version)
    {
        ofSlaves = version;
    }

    /** A record that raises the version is about to be published at a position. */
    public void onAppend(final int version, final long position)
    {
        appended = version;
        appendedPosition = position;
    }

    /** The records from a position on are taken back. */
    public void onCut(final long position)
    {
        if (appendedPosition >= position)
        {
            appended = committed;
        }
    }

    /**
     * A committed record or a snapshot raises the version.
     *
     * @throws JournalException of kind INVALID if this broker does not support it.
     */
    public void onCommit(final int version)
    {
        if (version > format.version())
        {
            throw new JournalException(JournalException.Kind.INVALID, format.refusal(version));
        }
        committed = Math.max(committed, version);
    }
}
