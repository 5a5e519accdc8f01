package io.perigee.server.command.console;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.ServiceInstance;
import io.perigee.client.Subscription;
import io.perigee.common.message.Message;
import io.perigee.journal.JournalContext;
import io.perigee.server.PerigeeServerContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

import static io.perigee.server.command.console.ConsoleFixture.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

@Tag("system")
@Timeout(60)
class ExpiredMessagesSystemTest
{
    @Test
    void shouldShowThatRetentionHasPassedAGroupWithoutMembers(@TempDir final Path directory) throws Exception
    {
        try (ConsoleFixture fixture = new ConsoleFixture(directory, smallLog()); Admin admin = fixture.client.admin())
        {
            fixture.createGroup("risk", "orders", 0);
            passAnOrder(fixture, admin);

            await(() -> fixture.get("status").path("faults").toString(), (faults) ->
                faults.contains("removed 1 message of 'orders'") && faults.contains("groups skip risk --topic orders"));
            assertEquals(1, fixture.get("group?name=risk").at("/result/expired").asInt());
        }
    }

    @Test
    void shouldShowAServiceThatHasMissedAnInput(@TempDir final Path directory) throws Exception
    {
        try (ConsoleFixture fixture = new ConsoleFixture(directory, smallLog()); Admin admin = fixture.client.admin())
        {
            try (ServiceInstance instance =
                fixture.client.addService("idle", new Subscription().topic("orders"), new ServiceTableSystemTest()))
            {
                instance.awaitReady(ConsoleFixture.TIMEOUT);
                await(() ->
                {
                    instance.poll();
                    return fixture.get("services").path(0);
                }, (service) -> service.has("snapshotAgeMs"));
            }
            passAnOrder(fixture, admin);

            await(() -> fixture.get("status").path("faults").toString(),
                (faults) -> faults.contains("groups skip idle%instances --topic idle%progress"));
        }
    }

    private static PerigeeServerContext smallLog()
    {
        return new PerigeeServerContext()
            .topic("orders", 1).topic("filler", 1).set(JournalContext.SEGMENT_LENGTH, 1 << 20)
            .set(BrokerContext.MAX_MESSAGE_LENGTH, 256 << 10).set(BrokerContext.CHECKPOINT_LENGTH, 1L << 20)
            .set(JournalContext.RETENTION_LENGTH, 4L << 20);
    }

    private static void passAnOrder(final ConsoleFixture fixture, final Admin admin) throws Exception
    {
        fixture.send(0, new Message("orders", new byte[1]));
        while (0 == admin.queueOffsets("orders", 0).minOffset())
        {
            fixture.send(0, new Message("filler", new byte[200_000]));
        }
    }
}
