package io.perigee.pipeline;

import io.perigee.transport.idle.Doorbell;
import org.agrona.concurrent.IdleStrategy;

/**
 * Idles a background agent as another strategy does, and rings the hot thread's doorbell after each cycle with work:
 * the hot duties may wait for its result.
 *
 * @param strategy of the agent.
 * @param doorbell of the hot thread.
 */
public record BackgroundIdleStrategy(IdleStrategy strategy, Doorbell doorbell) implements IdleStrategy
{
    @Override
    public void idle(final int workCount)
    {
        if (workCount > 0)
        {
            doorbell.ring();
        }
        strategy.idle(workCount);
    }

    @Override
    public void idle()
    {
        strategy.idle();
    }

    @Override
    public void reset()
    {
        strategy.reset();
    }

    @Override
    public String alias()
    {
        return strategy.alias();
    }
}
