package io.perigee.transport.aeron.path;

/**
 * What a datagram has to wait for.
 */
enum Urgency
{
    /** New data waits for the window and for the pace. */
    NEW,
    /** Lost data holds up its stream, so it may use the reserve of the window. */
    LOST,
    /** A vote, a beat, a keep-alive or an answer may use the reserve too, and is not paced. */
    SHORT
}
