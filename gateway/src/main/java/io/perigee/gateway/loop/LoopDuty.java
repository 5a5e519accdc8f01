package io.perigee.gateway.loop;

/**
 * Work that the loop runs in each cycle.
 */
@FunctionalInterface
public interface LoopDuty
{
    /**
     * Do a bounded amount of work, without waiting.
     *
     * @return how much was done; 0 if nothing.
     */
    int perform(long nowNs);
}
