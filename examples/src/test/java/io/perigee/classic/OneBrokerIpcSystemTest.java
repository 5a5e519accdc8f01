package io.perigee.classic;

import io.perigee.transport.aeron.ChannelPreference;
import org.junit.jupiter.api.Tag;

import java.nio.file.Path;

@Tag("system")
class OneBrokerIpcSystemTest extends ClassicApiSuite
{
    @Override
    RealCluster launch(final Path directory)
    {
        return new RealCluster(TestCluster.Topology.ONE_BROKER, ChannelPreference.IPC, directory);
    }
}
