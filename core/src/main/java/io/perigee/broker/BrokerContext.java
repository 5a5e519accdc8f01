package io.perigee.broker;

import io.perigee.journal.JournalContext;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.CounterFactory;
import io.perigee.transport.ServerTransport;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/**
 * What a {@link Broker} is made from, in the package and with the accessors of version 0.1.
 *
 * @deprecated use its superclass.
 */
@Deprecated(since = "0.2")
public final class BrokerContext extends io.perigee.broker.config.BrokerContext
{
    public static final String BROKER_NAME_PROP_NAME = "perigee.broker.name";
    public static final String BROKER_NAME_DEFAULT = "b0";

    private final BrokerIntervals intervals = new BrokerIntervals(this);
    private final BrokerLimits limits = new BrokerLimits(this);
    private CounterFactory counterFactory;

    @Override
    public BrokerContext conclude()
    {
        super.conclude();
        return this;
    }

    @Override
    public BrokerContext journal(final JournalContext value)
    {
        super.journal(value);
        return this;
    }

    @Override
    public BrokerContext transport(final ServerTransport value)
    {
        super.transport(value);
        return this;
    }

    @Override
    public BrokerContext nanoClock(final NanoClock value)
    {
        super.nanoClock(value);
        return this;
    }

    @Override
    public BrokerContext epochClock(final EpochClock value)
    {
        super.epochClock(value);
        return this;
    }

    @Override
    public BrokerContext errorHandler(final ErrorHandler value)
    {
        super.errorHandler(value);
        return this;
    }

    @Override
    public BrokerContext terminationHook(final Consumer<ErrorCode> value)
    {
        super.terminationHook(value);
        return this;
    }

    @Override
    public BrokerContext initialTopic(final String name, final int queueCount)
    {
        super.initialTopic(name, queueCount);
        return this;
    }

    @Override
    public BrokerContext counterFactory(final CounterFactory value)
    {
        counterFactory = value;
        super.counterFactory(value);
        return this;
    }

    public CounterFactory counterFactory()
    {
        return counterFactory;
    }

    public ThreadFactory threadFactory()
    {
        return get(THREAD_FACTORY);
    }

    public BrokerContext threadFactory(final ThreadFactory value)
    {
        set(THREAD_FACTORY, value);
        return this;
    }

    public ThreadingMode threadingMode()
    {
        return get(THREADING);
    }

    public BrokerContext threadingMode(final ThreadingMode value)
    {
        set(THREADING, value);
        return this;
    }

    public IdleStrategyKind idleStrategy()
    {
        return get(IDLE_STRATEGY);
    }

    public BrokerContext idleStrategy(final IdleStrategyKind value)
    {
        set(IDLE_STRATEGY, value);
        return this;
    }

    public FlushMode flushMode()
    {
        return FlushMode.of(get(FLUSH_MODE).name());
    }

    public BrokerContext flushMode(final FlushMode value)
    {
        set(FLUSH_MODE, value.successor());
        return this;
    }

    public long incarnation()
    {
        return get(INCARNATION);
    }

    public BrokerContext incarnation(final long value)
    {
        set(INCARNATION, value);
        return this;
    }

    public String brokerName()
    {
        return get(NAME);
    }

    public BrokerContext brokerName(final String value)
    {
        set(NAME, value);
        return this;
    }

    public BrokerIntervals intervals()
    {
        return intervals;
    }

    public BrokerLimits limits()
    {
        return limits;
    }
}
