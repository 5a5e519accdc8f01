package io.perigee.broker.sequencer;

import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.LargePayloadPool;
import io.perigee.pipeline.PayloadSlab;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Finds the payload of a send, which is in the shared payload ring (the slab) or in a pooled large buffer, and releases
 * that space for new sends afterwards. Part of the sequencer.
 */
public final class SendPayloads
{
    private final PayloadSlab slab;
    private final LargePayloadPool largePayloads;
    private long slabReleased;
    private boolean hasSlabToRelease;

    public SendPayloads(final PayloadSlab slab, final LargePayloadPool largePayloads)
    {
        this.slab = slab;
        this.largePayloads = largePayloads;
    }

    PayloadSlab slab()
    {
        return slab;
    }

    UnsafeBuffer buffer(final BrokerEvent event)
    {
        return null == event.largePayload ? slab.buffer() : event.largePayload.buffer();
    }

    int offset(final BrokerEvent event)
    {
        return null == event.largePayload ? slab.offset(event.slabPosition) : 0;
    }

    /** Mark the payload of an event as no longer needed, so that its space can be reused. */
    void finish(final BrokerEvent event)
    {
        if (null == event.largePayload)
        {
            slabReleased = PayloadSlab.end(event.slabPosition, event.payloadLength);
            hasSlabToRelease = true;
        }
        else
        {
            largePayloads.release(event.largePayload);
            event.largePayload = null;
        }
    }

    /** Release the space that the payloads of all finished events occupy in the shared payload ring (the slab). */
    void releaseFinished()
    {
        if (hasSlabToRelease)
        {
            hasSlabToRelease = false;
            slab.release(slabReleased);
        }
    }
}
