package io.perigee.protocol;

/** Values in the frames of a pass, which brings the messages of many pulls of a session in the order of the log. */
public final class PassFrames
{
    /** The pull id in the Records and RecordPart frames of a pass. */
    public static final long PULL_ID = -1;
    /** The records that a pass sends together in RecordPart frames are at most so long. */
    public static final int MAX_BLOCK_LENGTH = 16 * 1024;
    /** In DirectStart: the messages come in those frames. In PassMark: there is no sample. */
    public static final long NO_POSITION = -1;

    private PassFrames()
    {
    }
}
