package io.perigee.transport;

/**
 * A client's end of a broker's shared stream. Frames arrive in order, but any of them may be missing, and those of
 * other brokers on the same group address may lie between them. Belongs to one thread at a time.
 */
public interface SharedStreamSource extends AutoCloseable
{
    /**
     * Deliver frames that have arrived, or continue to join. Never blocks. After a loss, or after a long time without
     * a poll, the source continues with newer frames by itself.
     *
     * @return the number of frames.
     */
    int poll(FrameHandler handler, int frameLimit);

    /** Why this host cannot join the stream, as one sentence; empty while nothing has failed. */
    String explanation();

    @Override
    void close();
}
