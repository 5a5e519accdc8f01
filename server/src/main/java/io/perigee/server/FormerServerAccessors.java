package io.perigee.server;

import io.perigee.broker.FlushMode;
import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.transport.aeron.AeronServerContext;
import io.perigee.transport.aeron.driver.MediaDriverContext;

import java.nio.file.Path;

/**
 * The constants and accessors that {@link PerigeeServerContext} had in version 0.1.
 *
 * @deprecated use {@code get} and {@code set} with the settings of the context.
 */
@Deprecated(since = "0.2")
public sealed interface FormerServerAccessors permits PerigeeServerContext
{
    String PORT_PROP_NAME = "perigee.nameserver.port";
    String FLUSH_MODE_PROP_NAME = "perigee.broker.flush.mode";
    String THREADING_PROP_NAME = "perigee.broker.threading";
    String IDLE_STRATEGY_PROP_NAME = "perigee.broker.idle.strategy";
    Path DATA_DIRECTORY_DEFAULT = Path.of("data", "dev");
    int PORT_DEFAULT = 9876;
    int SEGMENT_LENGTH_DEFAULT = 64 * 1024 * 1024;
    String BIND_HOST_DEFAULT = "127.0.0.1";

    default Path dataDirectory()
    {
        return context().get(JournalContext.DIRECTORY);
    }

    default PerigeeServerContext dataDirectory(final Path value)
    {
        return context().set(JournalContext.DIRECTORY, value);
    }

    default long acceptLossFrom()
    {
        return context().get(JournalContext.ACCEPT_LOSS_FROM);
    }

    default PerigeeServerContext acceptLossFrom(final long value)
    {
        return context().set(JournalContext.ACCEPT_LOSS_FROM, value);
    }

    default int segmentLengthBytes()
    {
        return context().get(JournalContext.SEGMENT_LENGTH);
    }

    default PerigeeServerContext segmentLengthBytes(final int value)
    {
        return context().set(JournalContext.SEGMENT_LENGTH, value);
    }

    default int port()
    {
        return context().get(PerigeeServerContext.PORT);
    }

    default PerigeeServerContext port(final int value)
    {
        return context().set(PerigeeServerContext.PORT, value);
    }

    default String bindHost()
    {
        return context().get(AeronServerContext.BIND_HOST);
    }

    default PerigeeServerContext bindHost(final String value)
    {
        return context().set(AeronServerContext.BIND_HOST, value);
    }

    default String advertisedHost()
    {
        return context().get(AeronServerContext.ADVERTISED_HOST).isEmpty() ?
            null : context().get(AeronServerContext.ADVERTISED_HOST);
    }

    default PerigeeServerContext advertisedHost(final String value)
    {
        return context().set(AeronServerContext.ADVERTISED_HOST, null == value ? "" : value);
    }

    default String driverDirectory()
    {
        return context().get(MediaDriverContext.DIRECTORY).isEmpty() ?
            null : context().get(MediaDriverContext.DIRECTORY);
    }

    default PerigeeServerContext driverDirectory(final String value)
    {
        return context().set(MediaDriverContext.DIRECTORY, null == value ? "" : value);
    }

    default FlushMode flushMode()
    {
        return FlushMode.of(context().get(BrokerContext.FLUSH_MODE).name());
    }

    default PerigeeServerContext flushMode(final FlushMode value)
    {
        return context().set(BrokerContext.FLUSH_MODE, value.successor());
    }

    default ThreadingMode threadingMode()
    {
        return context().get(BrokerContext.THREADING);
    }

    default PerigeeServerContext threadingMode(final ThreadingMode value)
    {
        return context().set(BrokerContext.THREADING, value);
    }

    default IdleStrategyKind idleStrategy()
    {
        return context().get(BrokerContext.IDLE_STRATEGY);
    }

    default PerigeeServerContext idleStrategy(final IdleStrategyKind value)
    {
        return context().set(BrokerContext.IDLE_STRATEGY, value);
    }

    default int requestPort()
    {
        return port() + 1;
    }

    default int controlPort()
    {
        return port() + 2;
    }

    private PerigeeServerContext context()
    {
        return (PerigeeServerContext)this;
    }
}
