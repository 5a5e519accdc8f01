package io.perigee.client.internal.lowlatency.session;

import io.perigee.protocol.ErrorCode;
import io.perigee.transport.FrameAction;
import io.perigee.transport.session.SessionFrameHandler;
import org.agrona.DirectBuffer;

/**
 * Receives what happens on a {@link Connection}, from its poll only.
 */
public interface ConnectionHandler extends SessionFrameHandler
{
    /** Ignores everything. */
    ConnectionHandler NONE = new ConnectionHandler()
    {
        @Override
        public void onSessionOpen()
        {
        }

        @Override
        public void onSessionEnded(final ErrorCode code, final String explanation)
        {
        }

        @Override
        public FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
        {
            return FrameAction.CONTINUE;
        }
    };

    /** The broker has accepted the session; frames can be written. */
    void onSessionOpen();

    /**
     * The session has ended or could not be opened. The connection starts the next one.
     *
     * @param explanation may be empty.
     */
    void onSessionEnded(ErrorCode code, String explanation);
}
