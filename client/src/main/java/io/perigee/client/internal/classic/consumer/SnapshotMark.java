package io.perigee.client.internal.classic.consumer;

import io.perigee.client.internal.classic.consumer.dispatch.MessageDispatcher;
import io.perigee.client.internal.classic.consumer.dispatch.QueueWindow;
import io.perigee.client.internal.shared.thread.ClientRuntime;

/**
 * The start or the end of a snapshot among the records of a queue. Its listener is called after the earlier messages
 * are consumed, and the later ones wait for that call.
 */
final class SnapshotMark
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");

    private final QueueWindow window;
    private final MessageDispatcher dispatcher;
    private final Runnable listener;
    private boolean isSubmitted;
    private volatile boolean isPassed;

    SnapshotMark(final QueueWindow window, final MessageDispatcher dispatcher, final Runnable listener)
    {
        this.window = window;
        this.dispatcher = dispatcher;
        this.listener = listener;
    }

    /** Returns whether the listener has been called. The I/O thread only. */
    boolean tryPass()
    {
        if (!isSubmitted && 0 == window.cachedCount() && window.tryBeginCall())
        {
            isSubmitted = true;
            dispatcher.execute(this::call);
        }
        return isPassed;
    }

    private void call()
    {
        try
        {
            listener.run();
        }
        catch (final Throwable ex)
        {
            ClientRuntime.current().onListenerFailure(ex);
            LOGGER.log(System.Logger.Level.WARNING, "the SnapshotListener threw for " + window.queue(), ex);
        }
        finally
        {
            window.endCall();
            isPassed = true;
        }
    }
}
