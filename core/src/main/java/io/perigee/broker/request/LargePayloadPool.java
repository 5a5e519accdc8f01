package io.perigee.broker.request;

import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

/**
 * The buffers for messages that arrive in parts. Ingress takes them, the sequencer returns them. While none is free,
 * only clients that start another large message wait.
 */
public final class LargePayloadPool
{
    private final OneToOneConcurrentArrayQueue<LargePayload> returned;
    private final LargePayload[] free;
    private int freeCount;

    public LargePayloadPool(final int count, final int capacityBytes)
    {
        returned = new OneToOneConcurrentArrayQueue<>(Math.max(2, count));
        free = new LargePayload[count];
        for (int i = 0; i < count; i++)
        {
            free[i] = new LargePayload(capacityBytes);
        }
        freeCount = count;
    }

    /**
     * Take a buffer. Ingress only.
     *
     * @return null if none is free.
     */
    public LargePayload take()
    {
        if (freeCount > 0)
        {
            return free[--freeCount];
        }

        return returned.poll();
    }

    /**
     * Return a buffer that never reached the ring. Ingress only.
     *
     * @param payload that is not needed any more.
     */
    public void putBack(final LargePayload payload)
    {
        free[freeCount++] = payload;
    }

    /**
     * Return a buffer that came with an event. The sequencer only.
     *
     * @param payload that was copied into the log.
     */
    public void release(final LargePayload payload)
    {
        // There are never more buffers than places.
        returned.offer(payload);
    }
}
