package io.perigee.transport.aeron.path;

/**
 * Another program's flow on a {@link VirtualLink}. Its window grows by a packet in each round trip and is halved at a
 * loss, up to a limit. A limit of two packets stands for a sender that Linux holds back on the host with the queue.
 */
final class VirtualTcp
{
    private static final int PACKET_LENGTH = 1448;

    long receivedBytes;
    int maxPackets;

    private final VirtualLink link;
    private double window = 10;
    private int flying;
    private long reducedNs;

    VirtualTcp(final VirtualLink link, final int maxPackets)
    {
        this.link = link;
        this.maxPackets = maxPackets;
        link.addHost((nowNs) -> send());
    }

    private void send()
    {
        while (flying < Math.min(maxPackets, (int)window))
        {
            final long sentNs = link.nowNs;
            flying++;
            if (!link.send(PACKET_LENGTH, () -> link.sendBack(this::onAck)))
            {
                link.at(sentNs + link.queueNs() + link.roundTripNs, () -> onLoss(sentNs));
            }
        }
    }

    private void onAck()
    {
        flying--;
        receivedBytes += PACKET_LENGTH;
        window += 1 / window;
        send();
    }

    private void onLoss(final long sentNs)
    {
        flying--;
        if (sentNs > reducedNs)
        {
            window = Math.max(2, window / 2);
            reducedNs = link.nowNs;
        }
    }
}
