package io.perigee.transport.aeron.driver;

import io.perigee.transport.Bursts;

/**
 * Does work of a client's media driver in the calls of a link, so that its frames wait for no other thread.
 */
public interface Pacer extends Bursts
{
    /**
     * The link was polled while it connects.
     *
     * @param hasProgress whether it may have given the driver a command.
     */
    void onConnecting(boolean hasProgress);

    /** A frame was written to the link. */
    void onFrame(int length);

    /** Frames were read from an image of the link, up to a position. */
    void onFrames(long imageId, long position);

    /** The link had no room for a frame. */
    void onRefusal();

    /**
     * The link has no frames to read.
     *
     * @return whether it may have some now.
     */
    boolean onEmptyPoll();
}
