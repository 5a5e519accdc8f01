package io.perigee.example.desk;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.UserRules;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static org.junit.jupiter.api.Assertions.assertLinesMatch;

class DeskTest
{
    @PerigeeSimulation(seeds = 3)
    void shouldRecordEachOrderAndCancelThoseOfAnInstanceThatHasEnded(final SimulatedCluster cluster)
    {
        final List<String> any = List.of("*");
        cluster.applyPolicy(
            new Policy(Map.of("ann", new UserRules(any, any, any, any, false, Quotas.NONE)), Quotas.NONE, Set.of()));
        final ByteArrayOutputStream out = new ByteArrayOutputStream();

        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().credentials(Path.of("ann.pem"))))
        {
            Desk.run(client, new PrintStream(out, true, StandardCharsets.UTF_8));
        }

        final String stamp = " from ann, offered at .*Z, stored [1-9]\\d{0,4} us later";
        assertLinesMatch(List.of(
            "order 1" + stamp, "order 2" + stamp, "order 3" + stamp,
            "instance 1 is lost: cancelling [order 1, order 2, order 3]",
            "order 4" + stamp, "order 5" + stamp, "order 6" + stamp,
            "instance 2 is closed: cancelling [order 4, order 5, order 6]",
            "buy order 1 is accepted, the price is 10850", "buy order 1 is filled at 10838",
            "backtest: fx.EUR.USD 10845", "backtest: fx.EUR.USD 10838"),
            out.toString(StandardCharsets.UTF_8).lines().toList());
    }
}
