package io.perigee.classic;

import io.perigee.protocol.ClusterName;
import io.perigee.transport.aeron.ChannelPreference;
import io.perigee.transport.tls.TestAuthority;
import org.junit.jupiter.api.Tag;

import java.nio.file.Path;

@Tag("system")
@Tag("long")
class RaftGroupTlsSystemTest extends ClassicApiSuite implements AccessBehaviour
{
    @Override
    RealCluster launch(final Path directory)
    {
        return new RealCluster(
            TestCluster.Topology.RAFT_GROUP, ChannelPreference.UDP, directory, new TestAuthority(ClusterName.DEFAULT));
    }
}
