package io.perigee.broker.everything.world;

import io.perigee.sim.NetworkSettings;

/** The longest frames that a seed draws from. A frame is a datagram without Aeron's header. */
public enum FrameLength
{
    /** About the shortest that a transport offers, less the room for TLS. */
    SHORT_FRAMES(1_152, 1.5),
    /** Of an interface with WireGuard's MTU of 1,420. */
    TUNNEL_FRAMES(1_344, 1),
    ETHERNET_FRAMES(NetworkSettings.ETHERNET_FRAME_LENGTH, 2.5),
    LOOPBACK_FRAMES(8_160, 0.7),
    /** Of an interface with an MTU of 9,000. */
    JUMBO_FRAMES(8_928, 1);

    private final int lengthBytes;
    private final double weight;

    FrameLength(final int lengthBytes, final double weight)
    {
        this.lengthBytes = lengthBytes;
        this.weight = weight;
    }

    public int lengthBytes()
    {
        return lengthBytes;
    }

    /** A higher one is drawn more often. */
    public double weight()
    {
        return weight;
    }
}
