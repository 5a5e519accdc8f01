package io.perigee.protocol;

/**
 * The rule for the order of RecordPart frames.
 */
public final class RecordParts
{
    /** A broker sends the longer records of a session one after the other, as far as it can. */
    public static final int MAX_INTERLEAVED_LENGTH = 128 * 1024;

    private RecordParts()
    {
    }
}
