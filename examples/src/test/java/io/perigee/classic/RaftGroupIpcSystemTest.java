package io.perigee.classic;

import io.perigee.transport.aeron.ChannelPreference;
import org.junit.jupiter.api.Tag;

import java.nio.file.Path;

@Tag("system")
@Tag("long")
class RaftGroupIpcSystemTest extends ClassicApiSuite
{
    @Override
    RealCluster launch(final Path directory)
    {
        return new RealCluster(TestCluster.Topology.RAFT_GROUP, ChannelPreference.IPC, directory);
    }
}
