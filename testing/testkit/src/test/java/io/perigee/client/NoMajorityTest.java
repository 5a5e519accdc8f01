package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import io.perigee.testkit.Node;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class NoMajorityTest
{
    @PerigeeSimulation(topics = "orders", seeds = 3)
    void shouldNameTheMissingMajorityWhileTheRouteNamesASilentLeader(final SimulatedCluster cluster)
    {
        final Node leader = cluster.leader();
        final Node follower = cluster.members().stream().filter((member) -> leader != member).findFirst().orElseThrow();
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()); Admin admin = client.admin())
        {
            cluster.partition(cluster.node(client), leader);
            cluster.partition(cluster.node(client), follower);

            final String text = assertThrows(PerigeeException.class, admin::listTopics).describe();
            assertTrue(text.contains("only 1 of the 3 members") && text.contains(ErrorCode.NOT_LEADER.hint()), text);
        }
    }
}
