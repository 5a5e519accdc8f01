package io.perigee.server;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.transport.aeron.AeronCounters;

import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import static org.junit.jupiter.api.Assertions.fail;

/** Servers in the test's process. The test kit builds on this module, so its tests cannot use the kit. */
public final class Servers
{
    /** With a NameServer at a free port. */
    public static PerigeeServerContext context(final Path directory)
    {
        return new PerigeeServerContext().set(JournalContext.DIRECTORY, directory).set(PerigeeServerContext.PORT, 0)
            .set(BrokerContext.IDLE_STRATEGY, IdleStrategyKind.BACKOFF);
    }

    /** Returns when it is ready. */
    public static PerigeeServer launch(final PerigeeServerContext context)
    {
        final PerigeeServer server = PerigeeServer.launch(context);
        if (!server.awaitReady(Duration.ofSeconds(30)))
        {
            server.close();
            fail("the server is not ready");
        }
        return server;
    }

    public static NameServerProcess nameServer()
    {
        return NameServerProcess.launch(
            new PerigeeServerContext().set(PerigeeServerContext.PORT, 0), Writer.nullWriter());
    }

    /** Returns -1 if there is no such counter. */
    public static long counter(final PerigeeServer server, final int typeId)
    {
        final AtomicLong found = new AtomicLong(-1);
        AeronCounters.forEach(server.driverDirectory(), (counterTypeId, label, value) ->
        {
            if (counterTypeId == typeId)
            {
                found.set(value);
            }
        });

        return found.get();
    }
}
