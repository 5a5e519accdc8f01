package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;
import io.perigee.server.PerigeeServer;
import io.perigee.server.Servers;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.admin.GapSkip;
import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(60)
class LossSkipSystemTest
{
    @Test
    void shouldPrintNoCountOfLostMessages(@TempDir final Path directory)
    {
        try (PerigeeServer server = Servers.launch(Servers.context(directory).topic("orders", 1));
            PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(server.nameServer()));
            BrokerAdmins brokers = new BrokerAdmins(List.of("b0"), (name) -> afterLoss(client.admin())))
        {
            Commands.runAt(server.nameServer(), "pub", "orders", "first").expect(ExitCode.OK);
            Commands.runAt(server.nameServer(), "sub", "orders", "--group", "risk", "--count", "1").expect(ExitCode.OK);

            final String table = new GapSkip("risk", "orders", false).apply(brokers, false);

            assertTrue(table.strip().matches("(?s).*0 +1 +1 +-"), table);
        }
    }

    private static Admin afterLoss(final Admin admin)
    {
        final List<WaitingQueue> waits = List.of(new WaitingQueue("risk", "orders", 0, 1, ErrorCode.WAITS_AFTER_LOSS));
        return (Admin)Proxy.newProxyInstance(Admin.class.getClassLoader(), new Class<?>[]{Admin.class},
            (proxy, method, args) -> "listWaitingQueues".equals(method.getName()) ? waits : method.invoke(admin, args));
    }
}
