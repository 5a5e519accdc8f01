package io.perigee.classic;

import io.perigee.transport.aeron.ChannelPreference;
import org.junit.jupiter.api.Tag;

import java.nio.file.Path;

@Tag("system")
@Tag("long")
class ThreeBrokersUdpSystemTest extends ClassicApiSuite
{
    @Override
    RealCluster launch(final Path directory)
    {
        return new RealCluster(TestCluster.Topology.THREE_BROKERS, ChannelPreference.UDP, directory);
    }
}
