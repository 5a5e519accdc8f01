package io.perigee.broker.request;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;

/**
 * The payload of a send that comes in parts, in pages of the {@link LargePayloadPool}. Ingress fills it. A payload of
 * several pages passes to the sequencer with the ring event, and back through the pool.
 */
public final class LargePayload
{
    /** The fields of the first frame. */
    public final BrokerEvent send = new BrokerEvent();
    /** Ingress: bytes that have arrived. */
    public int receivedLength;
    /** Ingress: the time and the received length at the last progress. */
    public long progressNs;
    public int progressLength;
    /** Ingress: whether the broker has left the session's next frame in its link, and since when. */
    public boolean isHeldUp;
    public long heldUpNs;

    final ArrayList<UnsafeBuffer> pages = new ArrayList<>();
    LargePayloadPool.Wait wait = LargePayloadPool.Wait.NONE;
    /** Whether it has started while another payload waited. */
    boolean isOvertaking;

    private final int pageLength;

    LargePayload(final int pageLength)
    {
        this.pageLength = pageLength;
    }

    /** The whole payload, if it fits one page; otherwise null. */
    public UnsafeBuffer onlyPage()
    {
        return send.payloadLength <= pageLength ? pages.get(0) : null;
    }

    /** Copy bytes into pages that the pool has granted. */
    public void putBytes(final int payloadOffset, final DirectBuffer source, final int offset, final int length)
    {
        for (int done = 0; done < length;)
        {
            final int start = (payloadOffset + done) % pageLength;
            final int slice = Math.min(length - done, pageLength - start);
            pages.get((payloadOffset + done) / pageLength).putBytes(start, source, offset + done, slice);
            done += slice;
        }
    }

    public void getBytes(final int payloadOffset, final MutableDirectBuffer target, final int offset, final int length)
    {
        for (int done = 0; done < length;)
        {
            final int start = (payloadOffset + done) % pageLength;
            final int slice = Math.min(length - done, pageLength - start);
            target.putBytes(offset + done, pages.get((payloadOffset + done) / pageLength), start, slice);
            done += slice;
        }
    }
}
