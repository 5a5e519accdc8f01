package io.perigee.server.warmup;

import io.perigee.client.ClientContext;
import io.perigee.client.GapPolicy;
import io.perigee.client.PerigeeClient;
import io.perigee.client.internal.shared.warmup.PolledTraffic;
import io.perigee.client.internal.shared.warmup.WarmUpTime;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import org.agrona.CloseHelper;

/**
 * The clients of the scratch servers on one transport. Beyond the traffic of a client's warm-up, they have a group, and
 * fill segments so quickly that their late reader leaves the tail window.
 */
final class ScratchLoad implements AutoCloseable
{
    private static final int FLOOD_LENGTH = ScratchServers.SEGMENT_LENGTH / 16;
    private static final int LONE_MESSAGES = 512;
    private static final int ROUNDS_PER_REPLAY = 24;

    private final PerigeeClient client;
    private final PolledTraffic traffic;
    private int round;

    ScratchLoad(final ScratchServers servers, final ChannelPreference channel, final WarmUpTime time)
    {
        final AeronClientContext transport =
            new AeronClientContext().ignoreProperties().set(AeronClientContext.CHANNEL, channel);
        transport.driver().ignoreProperties()
            .set(MediaDriverContext.DIRECTORY, servers.directory().resolve("driver-client").toString());
        client = PerigeeClient.connect(new ClientContext().ignoreProperties()
            .set(ClientContext.LOGS_FAULTS, false).set(ClientContext.GAPS, GapPolicy.SKIP)
            .set(ClientContext.KEEP_ALIVE_INTERVAL, ScratchServers.PERIOD_NS)
            .set(ClientContext.COMMIT_INTERVAL, ScratchServers.PERIOD_NS)
            .nameServers(servers.nameServer()).credentials(servers.clientCredentials()).aeronContext(transport));
        traffic = new PolledTraffic(ScratchServers.BROKER, client::addSubscriber, time, () -> {});
        traffic.add(client.addPublisher(traffic.topic(), 0));
        traffic.add(client.addIdempotentPublisher(traffic.topic(), "", 0));
        traffic.add(traffic.all().group(channel.name()).commitsDelivered(true));
        traffic.add(traffic.byTag());
    }

    void round()
    {
        traffic.round(round);
        traffic.flood(round, LONE_MESSAGES, FLOOD_LENGTH);
        if (0 == ++round % ROUNDS_PER_REPLAY)
        {
            traffic.rewind();
        }
    }

    int rounds()
    {
        return round;
    }

    long storedCount()
    {
        return traffic.storedCount();
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(traffic, client::closeNow);
    }
}
