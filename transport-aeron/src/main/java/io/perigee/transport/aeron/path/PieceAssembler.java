package io.perigee.transport.aeron.path;

import io.aeron.protocol.HeaderFlyweight;
import org.agrona.collections.Hashing;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.BitSet;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Joins the {@link Pieces} that arrive at a socket, in any order. A frame is dropped if one of its pieces is missing,
 * or if another frame takes its slot; the stream then repairs that loss. Safe for arbitrary input: the memory is
 * bounded, and the caller checks a joined frame like any datagram. Belongs to Aeron's receiver.
 */
public final class PieceAssembler
{
    private static final int SLOT_COUNT = 256;

    private final HeaderFlyweight header = new HeaderFlyweight();
    /** Filled on demand. */
    private final Slot[] slots = new Slot[SLOT_COUNT];

    /** Whether the datagram, which lies before the position of its buffer, is a piece. */
    public boolean isPiece(final ByteBuffer datagram)
    {
        header.wrap(datagram);
        return datagram.position() > Pieces.HEADER_LENGTH && HeaderFlyweight.HDR_TYPE_EXT == header.headerType() &&
            Pieces.FLAGS == header.flags();
    }

    /**
     * Take a piece. If it is the last missing one, its frame replaces it in the buffer.
     *
     * @return whether the buffer has a frame now.
     */
    public boolean tryComplete(final ByteBuffer datagram, final InetSocketAddress source)
    {
        header.wrap(datagram);
        final int number = header.getInt(Pieces.NUMBER_OFFSET, LITTLE_ENDIAN);
        final int place = Short.toUnsignedInt(header.getShort(Pieces.PLACE_OFFSET, LITTLE_ENDIAN));
        final int total = Short.toUnsignedInt(header.getShort(Pieces.TOTAL_OFFSET, LITTLE_ENDIAN));
        final int length = datagram.position() - Pieces.HEADER_LENGTH;
        if (place + length > total || total > datagram.capacity())
        {
            return false;
        }

        // The frames of one source that overtake each other never share a slot.
        final int index = Hashing.hash(source.hashCode()) + number & SLOT_COUNT - 1;
        if (null == slots[index])
        {
            slots[index] = new Slot();
        }
        final Slot slot = slots[index];
        if (number != slot.number || total != slot.total || !source.equals(slot.source))
        {
            slot.start(source, number, total);
        }

        header.getBytes(Pieces.HEADER_LENGTH, slot.bytes, place, length);
        slot.arrived.set(place, place + length);
        if (slot.arrived.nextClearBit(0) < total)
        {
            return false;
        }
        slot.source = null;
        datagram.clear().put(slot.bytes, 0, total);
        return true;
    }

    private static final class Slot
    {
        /** A bit for each byte. */
        private final BitSet arrived = new BitSet(PathMtu.ETHERNET_LENGTH);
        private byte[] bytes = new byte[PathMtu.ETHERNET_LENGTH];
        /** Null if the slot is free. */
        private InetSocketAddress source;
        private int number;
        private int total;

        void start(final InetSocketAddress newSource, final int newNumber, final int newTotal)
        {
            source = newSource;
            number = newNumber;
            total = newTotal;
            arrived.clear();
            bytes = bytes.length < total ? new byte[total] : bytes;
        }
    }
}
