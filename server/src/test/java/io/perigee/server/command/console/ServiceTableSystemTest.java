package io.perigee.server.command.console;

import io.perigee.client.Outputs;
import io.perigee.client.Service;
import io.perigee.client.ServiceInstance;
import io.perigee.client.Subscription;
import io.perigee.common.message.Message;
import io.perigee.journal.record.RecordView;
import io.perigee.server.PerigeeServerContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A service in the console and in the metrics. */
@Tag("system")
@Tag("long")
class ServiceTableSystemTest implements Service
{
    @Test
    void shouldShowAServiceWithoutAStandby(@TempDir final Path directory) throws Exception
    {
        final PerigeeServerContext context =
            new PerigeeServerContext().topic("orders", 1).set(PerigeeServerContext.HTTP_ADDRESS, "127.0.0.1:0");
        try (ConsoleFixture fixture = new ConsoleFixture(directory, context);
            ServiceInstance instance = fixture.client.addService("idle", new Subscription().topic("orders"), this))
        {
            fixture.send(0, new Message("orders", new byte[1_000]));
            instance.awaitReady(ConsoleFixture.TIMEOUT);
            final JsonNode row = ConsoleFixture.await(() ->
            {
                instance.poll();
                return fixture.get("services").path(0);
            }, (service) -> service.has("progressAgeMs") && service.has("active") &&
                1 == service.get("instances").asInt());
            assertTrue(row.get("replayBytes").asLong() > 1_000 && row.has("retentionPercent"), row.toString());
            assertEquals(fixture.client.context().clientId(), row.get("active").asString());

            final URI metrics = URI.create("http://" + fixture.server.httpAddress() + "/metrics");
            try (InputStream page = metrics.toURL().openStream())
            {
                final List<String> lines = new String(page.readAllBytes(), UTF_8).lines()
                    .filter((line) -> line.contains("service=\"idle\"")).toList();
                assertEquals(5, lines.size(), lines.toString());
                assertTrue(lines.get(0).endsWith(" 1") && lines.get(3).matches(".* \\d{4}"), lines.toString());
            }
        }
    }

    @Override
    public void onMessage(final RecordView message, final Outputs out)
    {
    }

    @Override
    public void save(final OutputStream state)
    {
    }

    @Override
    public void load(final InputStream state)
    {
    }
}
