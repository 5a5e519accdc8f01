package io.perigee.transport.aeron;

/**
 * Which threads run the media driver of a client over UDP.
 */
public enum UdpThreading
{
    /** The callers send and receive; a thread of the driver does that while they are away, and all other work. */
    SHARED,
    /** The callers do all work, and no thread is started. */
    INVOKER
}
