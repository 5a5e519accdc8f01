package io.perigee.protocol;

/** Values in the frames of a pass, which brings the messages of many pulls of a session in the order of the log. */
public final class PassFrames
{
    /** In PassMark: there is no sample. */
    public static final long NO_POSITION = -1;
    /** Most topics in a PassRequest. They fit the shortest frame. */
    public static final int MAX_TOPICS = 128;

    /** Where a client reads its pass. The ordinal stands in PassRequest. */
    public enum Source
    {
        /** The log stream in its own session, which waits for it. No other source does. */
        OWN_STREAM,
        /** The broker's tail window, which it has mapped. */
        WINDOW,
        /** A log stream in another session, for all subscribers of its process with the same topics. */
        PROCESS_STREAM,
        /** The log stream that the broker sends to all hosts at once. */
        SHARED_STREAM
    }

    /** Whether a client maps the tail window. The ordinal stands in PassRequest. */
    public enum Window
    {
        NONE,
        /** The broker offers it when the pass starts. */
        WELCOME,
        /** The broker answers at once, and hands over all pulls whatever their share of the log is. */
        ASKED
    }

    private PassFrames()
    {
    }
}
