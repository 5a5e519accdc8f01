package io.perigee.broker.timer;

/**
 * A reusable request of the sequencer to the {@link TimerLoader}. The loader owns its fields while it is open.
 */
abstract class LoaderRequest
{
    private volatile boolean isOpen;
    private volatile boolean isAwaited;
    private Runnable signal = () -> {};

    /** Set the action that wakes the loader, before any agent runs. */
    final void onSubmit(final Runnable action)
    {
        signal = action;
    }

    /** Whether the sequencer may fill and submit it. */
    final boolean isFree()
    {
        return !isAwaited && !isOpen;
    }

    final void submit()
    {
        isAwaited = true;
        isOpen = true;
        signal.run();
    }

    /** Whether the sequencer may read the answer, until it calls {@link #end()}. */
    final boolean isAnswered()
    {
        return isAwaited && !isOpen;
    }

    /** The sequencer needs the answer no longer. */
    final void end()
    {
        isAwaited = false;
    }

    final boolean isOpen()
    {
        return isOpen;
    }

    final boolean isAwaited()
    {
        return isAwaited;
    }

    /** Called by the loader. */
    final void answer()
    {
        isOpen = false;
    }
}
