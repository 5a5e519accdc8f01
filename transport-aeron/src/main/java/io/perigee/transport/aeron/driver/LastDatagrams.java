package io.perigee.transport.aeron.driver;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;

import java.nio.ByteBuffer;

/**
 * Remembers where the last datagram of each stream of a socket lies in its term buffer, so that a probe can repeat it.
 * Belongs to Aeron's sender.
 */
final class LastDatagrams
{
    /** A repeat goes beyond the window, so it is at most one packet of Ethernet. */
    static final int MAX_LENGTH = 1408;

    private final Long2ObjectHashMap<Place> places = new Long2ObjectHashMap<>();
    private final DataHeaderFlyweight header = new DataHeaderFlyweight();

    void open(final int sessionId, final int streamId)
    {
        places.put(Hashing.compoundKey(sessionId, streamId), new Place());
    }

    /** The stream's terms are about to be unmapped. */
    void close(final int sessionId, final int streamId)
    {
        places.remove(Hashing.compoundKey(sessionId, streamId));
    }

    void onSend(final ByteBuffer datagram)
    {
        header.wrap(datagram, datagram.position(), datagram.remaining());
        if (HeaderFlyweight.HDR_TYPE_DATA == header.headerType() && header.frameLength() > 0)
        {
            final Place place = places.get(Hashing.compoundKey(header.sessionId(), header.streamId()));
            if (null != place)
            {
                place.term = datagram;
                place.offset = datagram.position();
                place.endOffset = datagram.limit();
            }
        }
    }

    /** The datagram that ends at an offset of its term, ready to be sent; null if another was last, or it is long. */
    ByteBuffer endingAt(final int sessionId, final int streamId, final int endOffset)
    {
        final Place place = places.get(Hashing.compoundKey(sessionId, streamId));
        final boolean isLast = null != place && null != place.term && endOffset == place.endOffset;

        return isLast && endOffset - place.offset <= MAX_LENGTH ?
            place.term.limit(endOffset).position(place.offset) : null;
    }

    private static final class Place
    {
        private ByteBuffer term;
        private int offset;
        private int endOffset;
    }
}
