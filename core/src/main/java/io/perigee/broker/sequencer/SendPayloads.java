package io.perigee.broker.sequencer;

import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.EventKind;
import io.perigee.broker.request.LargePayload;
import io.perigee.broker.request.LargePayloadPool;
import io.perigee.pipeline.PayloadSlab;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

/**
 * Finds the payload of a send, which is in the shared payload ring (the slab) or in pooled pages, and releases that
 * space for new sends afterwards. Part of the sequencer.
 */
public final class SendPayloads
{
    private final PayloadSlab slab;
    private final LargePayloadPool largePayloads;
    /** Holds the fields of a payload in pages that are read in place. It grows with them. */
    private final UnsafeBuffer gathered = new UnsafeBuffer(new byte[0]);
    private LargePayload gatheredPayload;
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

    /** The buffer with the keys and properties of a message, or with the whole payload of a batch or step. */
    UnsafeBuffer buffer(final BrokerEvent event)
    {
        if (null == event.largePayload)
        {
            return slab.buffer();
        }

        if (gatheredPayload != event.largePayload)
        {
            final int length = EventKind.SEND_BATCH == event.kind || EventKind.SEND_STEP == event.kind ?
                event.payloadLength : event.keysLength + event.propertiesLength;
            if (gathered.capacity() < length)
            {
                gathered.wrap(ByteBuffer.allocateDirect(length + length / 2));
            }
            event.largePayload.getBytes(0, gathered, 0, length);
            gatheredPayload = event.largePayload;
        }
        return gathered;
    }

    /** Copy any bytes of a payload, whose first byte has the offset {@link #offset}. */
    void copy(final BrokerEvent event, final int offset, final UnsafeBuffer target, final int to, final int length)
    {
        if (null == event.largePayload)
        {
            target.putBytes(to, slab.buffer(), offset, length);
        }
        else
        {
            event.largePayload.getBytes(offset, target, to, length);
        }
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
            gatheredPayload = null;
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
