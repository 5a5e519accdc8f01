package io.perigee.sim;

import org.agrona.concurrent.IdleStrategy;

/**
 * Runs the rest of a simulation while a client waits.
 *
 * @param step lets a moment pass.
 */
public record SteppingIdleStrategy(Runnable step) implements IdleStrategy
{
    @Override
    public void idle(final int workCount)
    {
        step.run();
    }

    @Override
    public void idle()
    {
        step.run();
    }

    @Override
    public void reset()
    {
    }
}
