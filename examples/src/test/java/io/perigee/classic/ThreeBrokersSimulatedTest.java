package io.perigee.classic;

import io.perigee.broker.simulation.TestCluster;

import java.nio.file.Path;

class ThreeBrokersSimulatedTest extends ClassicApiSuite
{
    @Override
    TestCluster launch(final Path directory)
    {
        return simulate(TestCluster.Topology.THREE_BROKERS);
    }
}
