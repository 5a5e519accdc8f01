package io.perigee.transport;

/**
 * Receives the events of a {@link LinkAcceptor}. Called by its polling agent only.
 */
public interface AcceptorHandler extends FrameHandler
{
    /**
     * A client has connected. Nothing can be written before its first frame has arrived.
     *
     * @param link to the client.
     */
    void onLinkOpened(Link link);

    /**
     * A link has ended and delivers no more frames. Called once for each opened link.
     *
     * @param link that has ended.
     */
    void onLinkClosed(Link link);
}
