package io.perigee.transport;

/**
 * The result of a {@link FrameHandler}.
 */
public enum FrameAction
{
    /** The frame is consumed; go on with the next one. */
    CONTINUE,
    /** The frame is consumed; poll no more frames of this link now. */
    BREAK,
    /** The frame is not consumed, for lack of space. A later poll delivers it again. */
    ABORT
}
