package io.perigee.classic;

import io.perigee.broker.simulation.TestCluster;

import java.nio.file.Path;

class RaftGroupSimulatedTest extends ClassicApiSuite
{
    @Override
    TestCluster launch(final Path directory)
    {
        return simulate(TestCluster.Topology.RAFT_GROUP);
    }
}
