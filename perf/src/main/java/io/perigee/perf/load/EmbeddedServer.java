package io.perigee.perf.load;

import io.perigee.journal.JournalContext;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.process.RunException;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.transport.aeron.driver.MediaDriverContext;

import java.time.Duration;

import static io.perigee.broker.config.BrokerContext.FLUSH_MODE;
import static io.perigee.broker.config.BrokerContext.IDLE_STRATEGY;
import static io.perigee.broker.config.BrokerContext.THREADING;
import static io.perigee.server.PerigeeServerContext.PORT;

/**
 * Starts the server of {@code dev} in this process.
 */
final class EmbeddedServer
{
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);

    private EmbeddedServer()
    {
    }

    /** Returns the server when it is ready. */
    static PerigeeServer launch(final LoadSettings settings)
    {
        final String address = settings.get(LoadKey.NAMESERVER);
        final int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        final PerigeeServerContext context = new PerigeeServerContext()
            .set(JournalContext.DIRECTORY, settings.get(LoadKey.DATA_DIRECTORY))
            .set(PORT, port)
            .set(FLUSH_MODE, FLUSH_MODE.parse(settings.get(LoadKey.FLUSH)))
            .set(THREADING, THREADING.parse(settings.get(LoadKey.THREADING)))
            .set(MediaDriverContext.DIRECTORY, settings.get(LoadKey.AERON_DIRECTORY));
        if (settings.has(LoadKey.IDLE_CHOSEN))
        {
            context.set(IDLE_STRATEGY, IDLE_STRATEGY.parse(settings.get(LoadKey.IDLE)));
        }
        final PerigeeServer server = PerigeeServer.launch(context);
        if (!server.awaitReady(READY_TIMEOUT))
        {
            server.close();
            throw new RunException("the server was not ready after " + READY_TIMEOUT.toSeconds() + " s");
        }
        return server;
    }
}
