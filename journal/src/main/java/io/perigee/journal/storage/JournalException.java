package io.perigee.journal.storage;

/**
 * An operation of the journal failed. The message is one sentence that names the file and the fix.
 */
public final class JournalException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    /** What went wrong. */
    public enum Kind
    {
        /** Another process holds the data directory. */
        IN_USE,
        /** The data directory or a file in it cannot be created or written. */
        NOT_WRITABLE,
        /** The file system is full. */
        FULL,
        /** Reading, writing or forcing failed: no data that was not forced earlier may be acknowledged. */
        FAILED,
        /** The files or the settings cannot be used. */
        INVALID,
        /** Durable data is damaged or missing. */
        CORRUPT,
        /** The file system cannot keep the guarantees. */
        UNSUPPORTED
    }

    /** What went wrong. */
    private final Kind kind;
    /** Log position of the damage, or -1. */
    private long position = -1;

    public JournalException(final Kind kind, final String message)
    {
        super(message);
        this.kind = kind;
    }

    public JournalException(final Kind kind, final String message, final Throwable cause)
    {
        super(message, cause);
        this.kind = kind;
    }

    /** What went wrong. */
    public Kind kind()
    {
        return kind;
    }

    /** Log position of the record or batch that is damaged; -1 for other failures. */
    public long position()
    {
        return position;
    }

    /** Set the {@link #position()}. */
    public JournalException at(final long damagedPosition)
    {
        position = damagedPosition;
        return this;
    }
}
