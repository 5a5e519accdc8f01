package io.perigee.broker.sequencer;

import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.LargePayloadPool;
import io.perigee.pipeline.PayloadSlab;
import org.agrona.concurrent.UnsafeBuffer;

/** Finds the payload of a send in the slab or in a large buffer, and returns it to ingress. Part of the sequencer. */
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

    /** The payload of an event is not needed any more. */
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

    /** Release the slab space of all finished events. */
    void releaseFinished()
    {
        if (hasSlabToRelease)
        {
            hasSlabToRelease = false;
            slab.release(slabReleased);
        }
    }
}
