package io.perigee.journal.record;

/**
 * Why the bytes at a position are not a record of this log.
 */
public enum RecordDefect
{
    /** Nothing is wrong. */
    NONE("is valid"),
    /** The length is zero: nothing was published here. */
    ABSENT("is absent"),
    /** The length is impossible. */
    LENGTH("has an impossible length"),
    /** The magic is another. */
    MAGIC("has a wrong magic"),
    /** The type or the flags are impossible. */
    HEADER("has an impossible header"),
    /** The parts are longer than the record, or padding does not reach the end of the segment. */
    PARTS("has inconsistent lengths"),
    /** The entries of a batch record do not fill it, or one has a wrong distance or index. */
    ENTRIES("has inconsistent entries"),
    /** It does not follow the record before it. */
    CHAIN("does not follow the record before it"),
    /** It is not the record that the checkpoint names. */
    REPLACED("is not the one that the checkpoint names"),
    /** The content has changed since it was written, or was written for another position. */
    CRC("has a wrong checksum"),
    /** It begins a batch, and a later record of the batch is not valid. */
    BATCH("begins a batch that is not complete"),
    /** The file ends before the record does. */
    SHORT("is cut off by the end of its file"),
    /** The device cannot read the bytes. */
    UNREADABLE("cannot be read");

    private final String text;

    RecordDefect(final String text)
    {
        this.text = text;
    }

    @Override
    public String toString()
    {
        return text;
    }
}
