package io.perigee.transport;

import io.perigee.platform.address.HostPort;
import io.perigee.protocol.ErrorCode;

/**
 * The client's end of a link. It is returned before it is connected: poll it until {@link #isConnected()} or
 * {@link #isClosed()}.
 */
public interface ClientLink extends Link
{
    /**
     * Deliver frames that have arrived, or continue to connect. Never blocks.
     *
     * @param handler    for each frame.
     * @param frameLimit at most so many frames.
     * @return how much was done; 0 if nothing.
     */
    int poll(FrameHandler handler, int frameLimit);

    /**
     * Why the link could not be opened or has ended.
     *
     * @return one sentence, or an empty text while there is no failure.
     */
    String explanation();

    /** Where the link leads, for messages; empty if that is the address of the route. */
    default String target()
    {
        return "";
    }

    /** Where the link to an address leads, for messages. */
    default String target(final BrokerAddress address)
    {
        return target().isEmpty() ? HostPort.text(address.host(), address.requestPort()) : target();
    }

    /**
     * Whether a link that is not connected yet deserves more time, because the broker has answered it or the links
     * ahead of it. In a wave of clients, a new attempt would only repeat the work of both ends. True for a limited
     * time. Any thread.
     */
    default boolean isProgressing()
    {
        return false;
    }

    /** Whether frames of other sessions keep arriving in a shared link, so that those of this one may be queued. */
    default boolean isQueuing()
    {
        return false;
    }

    /** Whether a new link would show other credentials. Any thread; may read a file. */
    default boolean isOutdated()
    {
        return false;
    }

    /**
     * The kind of failure that {@link #explanation()} explains.
     *
     * @return a code, which names a fix.
     */
    default ErrorCode fault()
    {
        return ErrorCode.BROKER_UNREACHABLE;
    }
}
