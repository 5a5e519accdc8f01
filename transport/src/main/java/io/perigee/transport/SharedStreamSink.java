package io.perigee.transport;

/**
 * The broker's end of its <i>shared stream</i>, which brings each frame to all listening hosts at once. No receiver can
 * hold it up: one that is too slow loses frames.
 */
public interface SharedStreamSink extends FrameSink
{
    /** What a client passes to {@link ClientTransport#join}. */
    String channel();
}
