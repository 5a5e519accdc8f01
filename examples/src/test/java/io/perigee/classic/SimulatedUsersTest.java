package io.perigee.classic;

import io.perigee.testkit.PerigeeSimulation;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/**
 * All behaviours and refusals, with the {@link Users} of a policy.
 */
class SimulatedUsersTest
{
    @Nested
    @PerigeeSimulation(replicas = 1, settings = SimulatedTest.DELAYS)
    class OneBroker extends SimulatedTest.Suite implements AccessBehaviour
    {
        @Override
        public Topology topology()
        {
            return Topology.ONE_BROKER;
        }
    }

    @Nested
    @Tag("long")
    @PerigeeSimulation(brokers = 3, replicas = 1, settings = SimulatedTest.DELAYS)
    class ThreeBrokers extends SimulatedTest.Suite implements AccessBehaviour
    {
        @Override
        public Topology topology()
        {
            return Topology.THREE_BROKERS;
        }
    }

    @Nested
    @Tag("long")
    @PerigeeSimulation(settings = SimulatedTest.DELAYS)
    class RaftGroup extends SimulatedTest.Suite implements AccessBehaviour
    {
        @Override
        public Topology topology()
        {
            return Topology.RAFT_GROUP;
        }
    }
}
