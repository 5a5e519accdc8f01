package io.perigee.broker.append;

import java.util.function.Supplier;

/** A reusable request to the {@link RecordLoader}. It has one owner; the loader has its fields while it is open. */
public final class RecordLoad
{
    /** The message, for the report of its loss; null if a client names the positions, which may then be any. */
    final Supplier<String> subject;
    final String fix;
    long position = -1;
    volatile boolean isOpen;

    /** The result holds for the positions up to this one, and until a time. */
    long endPosition;
    long expiryNs;
    int result;
    /** Of the log's repairs, before the read. */
    long resultCount;
    /** Since when each result was that a repair is under way. */
    long repairStartNs;

    /** For the positions that a client names. */
    public RecordLoad()
    {
        this(null);
    }

    /** For the records of waiting messages, with the subject of a sentence such as "a delayed message". */
    public RecordLoad(final Supplier<String> subject)
    {
        this(subject, "send the message again");
    }

    /** The same, with what a user does about a loss. */
    public RecordLoad(final Supplier<String> subject, final String fix)
    {
        this.subject = subject;
        this.fix = fix;
    }

    public boolean isOpen()
    {
        return isOpen;
    }
}
