package io.perigee.transport.session;

import io.perigee.transport.FrameAction;
import org.agrona.DirectBuffer;

/**
 * Receives the frames of a session, from its poll only.
 */
@FunctionalInterface
public interface SessionFrameHandler
{
    /**
     * A frame arrived. Its lengths are checked and its sequence is the next.
     *
     * @param buffer that holds the frame, header first.
     * @return ABORT to have it delivered again.
     */
    FrameAction onSessionFrame(int templateId, DirectBuffer buffer, int offset);
}
