package io.perigee.sim;

import io.perigee.transport.SharedStreamSink;
import io.perigee.transport.TransportResult;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The broker's end of a shared stream in {@link SimulatedGroups}.
 */
final class SimulatedGroupSink implements SharedStreamSink
{
    private static final byte CLAIMED_RUBBISH = (byte)0xA5;

    private final SimulatedNetwork network;
    private final SimulatedHost host;
    private final String group;
    private final CRC32C crc = new CRC32C();
    private UnsafeBuffer claim;
    private long position;
    private boolean wasAdminAction;

    SimulatedGroupSink(final SimulatedNetwork network, final SimulatedHost host, final String group)
    {
        this.network = network;
        this.host = host;
        this.group = group;
    }

    @Override
    public String channel()
    {
        return group;
    }

    @Override
    public int maxFrameLengthBytes()
    {
        return network.settings().maxFrameLengthBytes();
    }

    @Override
    public long tryClaim(final int lengthBytes)
    {
        if (null != claim || lengthBytes < 1 || lengthBytes > maxFrameLengthBytes())
        {
            throw new IllegalStateException(null != claim ? "a claim is open" : "frame of " + lengthBytes + " bytes");
        }
        if (host.isDown())
        {
            return TransportResult.CLOSED;
        }
        if (!network.groups().hasSource(group))
        {
            return TransportResult.NOT_CONNECTED;
        }

        wasAdminAction = !wasAdminAction && network.happens(network.settings().adminActionProbability());
        if (wasAdminAction)
        {
            return TransportResult.ADMIN_ACTION;
        }

        final byte[] bytes = new byte[SimulatedStream.FRAME_OFFSET + lengthBytes];
        Arrays.fill(bytes, CLAIMED_RUBBISH);
        claim = new UnsafeBuffer(bytes);
        position += bytes.length;
        return position;
    }

    @Override
    public MutableDirectBuffer claimedBuffer()
    {
        return claim;
    }

    @Override
    public int claimedOffset()
    {
        return SimulatedStream.FRAME_OFFSET;
    }

    @Override
    public void commit()
    {
        final UnsafeBuffer frame = new UnsafeBuffer(claim.byteArray().clone());
        claim = null;
        crc.reset();
        crc.update(frame.byteArray());
        network.trace().record(TraceKind.DATAGRAM_SENT, host.actorId(), frame.capacity(), crc.getValue());
        network.groups().send(host, group, frame);
    }

    @Override
    public void abort()
    {
        claim = null;
    }
}
