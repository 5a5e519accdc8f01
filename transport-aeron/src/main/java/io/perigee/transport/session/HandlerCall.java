package io.perigee.transport.session;

import io.perigee.transport.FrameAction;
import io.perigee.transport.thread.CompileBoundary;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;

import java.lang.invoke.MethodHandle;

/**
 * The {@link CompileBoundary} before the owner of a session. Without it, C2 compiles the handlers of publisher and
 * subscriber as one method, which takes several times as long as both alone.
 */
final class HandlerCall
{
    private static MethodHandle onSessionFrame = CompileBoundary.find(
        SessionFrameHandler.class, "onSessionFrame", FrameAction.class, int.class, DirectBuffer.class, int.class);

    private HandlerCall()
    {
    }

    static FrameAction onSessionFrame(
        final SessionFrameHandler handler, final int templateId, final DirectBuffer buffer, final int offset)
    {
        try
        {
            return (FrameAction)onSessionFrame.invokeExact(handler, templateId, buffer, offset);
        }
        catch (final Throwable failure)
        {
            LangUtil.rethrowUnchecked(failure);
            return FrameAction.BREAK;
        }
    }
}
