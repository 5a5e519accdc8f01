package io.perigee.transport.aeron;

/**
 * Runs a caller's code on Aeron's buffers: a client's link or shared stream. Any thread may call the methods.
 */
interface BufferUser
{
    /** Whether its owner is in a frame handler or fills a claim. */
    boolean isInBuffer();

    /** Whether its owner is in a frame handler although the stream has ended. */
    boolean isInClosedImage();

    /** Whether it is open, and was last polled by a thread that may poll it again at any moment. */
    boolean isOwnedByOtherThread();

    /** Whether it will never touch a buffer again. */
    boolean isFinished();
}
