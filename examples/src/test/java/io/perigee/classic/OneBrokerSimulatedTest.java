package io.perigee.classic;

import io.perigee.broker.simulation.TestCluster;

import java.nio.file.Path;

class OneBrokerSimulatedTest extends ClassicApiSuite
{
    @Override
    TestCluster launch(final Path directory)
    {
        return simulate(TestCluster.Topology.ONE_BROKER);
    }
}
