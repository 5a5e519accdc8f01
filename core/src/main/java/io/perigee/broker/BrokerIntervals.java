package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;

/**
 * A view of the settings of a broker's times, as version 0.1 grouped them.
 *
 * @deprecated use {@code get} and {@code set} with the settings of {@link BrokerContext}.
 */
@Deprecated(since = "0.2")
public final class BrokerIntervals
{
    public static final String FLUSH_INTERVAL_PROP_NAME = "perigee.broker.flush.interval";
    public static final long FLUSH_INTERVAL_DEFAULT_NS = 20_000_000L;
    public static final String SESSION_TIMEOUT_PROP_NAME = "perigee.broker.session.timeout";
    public static final long SESSION_TIMEOUT_DEFAULT_NS = 10_000_000_000L;
    public static final String KEEP_ALIVE_INTERVAL_PROP_NAME = "perigee.broker.keep.alive.interval";
    public static final long KEEP_ALIVE_INTERVAL_DEFAULT_NS = 300_000_000L;
    public static final String SLOW_CLIENT_TIMEOUT_PROP_NAME = "perigee.broker.slow.client.timeout";
    public static final long SLOW_CLIENT_TIMEOUT_DEFAULT_NS = 10_000_000_000L;
    public static final String MAX_HOLD_PROP_NAME = "perigee.broker.max.hold";
    public static final long MAX_HOLD_DEFAULT_NS = 15_000_000_000L;
    public static final String TRAIN_TIMEOUT_PROP_NAME = "perigee.broker.train.timeout";
    public static final long TRAIN_TIMEOUT_DEFAULT_NS = 10_000_000_000L;
    public static final String OFFSETS_INTERVAL_PROP_NAME = "perigee.broker.offsets.interval";
    public static final long OFFSETS_INTERVAL_DEFAULT_NS = 200_000_000L;
    public static final String CHECKPOINT_INTERVAL_PROP_NAME = "perigee.broker.checkpoint.interval";
    public static final long CHECKPOINT_INTERVAL_DEFAULT_NS = 10_000_000_000L;
    public static final String CHECKPOINT_LENGTH_PROP_NAME = "perigee.broker.checkpoint.length";
    public static final long CHECKPOINT_LENGTH_DEFAULT = 64 * 1024 * 1024;

    private final BrokerContext context;

    BrokerIntervals(final BrokerContext context)
    {
        this.context = context;
    }

    public long flushIntervalNs()
    {
        return context.get(BrokerContext.FLUSH_INTERVAL);
    }

    public BrokerIntervals flushIntervalNs(final long value)
    {
        context.set(BrokerContext.FLUSH_INTERVAL, value);
        return this;
    }

    public long sessionTimeoutNs()
    {
        return context.get(BrokerContext.SESSION_TIMEOUT);
    }

    public BrokerIntervals sessionTimeoutNs(final long value)
    {
        context.set(BrokerContext.SESSION_TIMEOUT, value);
        return this;
    }

    public long keepAliveIntervalNs()
    {
        return context.get(BrokerContext.KEEP_ALIVE_INTERVAL);
    }

    public BrokerIntervals keepAliveIntervalNs(final long value)
    {
        context.set(BrokerContext.KEEP_ALIVE_INTERVAL, value);
        return this;
    }

    public long slowClientTimeoutNs()
    {
        return context.get(BrokerContext.SLOW_CLIENT_TIMEOUT);
    }

    public BrokerIntervals slowClientTimeoutNs(final long value)
    {
        context.set(BrokerContext.SLOW_CLIENT_TIMEOUT, value);
        return this;
    }

    public long maxHoldNs()
    {
        return context.get(BrokerContext.MAX_LONG_POLL);
    }

    public BrokerIntervals maxHoldNs(final long value)
    {
        context.set(BrokerContext.MAX_LONG_POLL, value);
        return this;
    }

    public long trainTimeoutNs()
    {
        return context.get(BrokerContext.REASSEMBLY_TIMEOUT);
    }

    public BrokerIntervals trainTimeoutNs(final long value)
    {
        context.set(BrokerContext.REASSEMBLY_TIMEOUT, value);
        return this;
    }

    public long offsetsIntervalNs()
    {
        return context.get(BrokerContext.OFFSETS_INTERVAL);
    }

    public BrokerIntervals offsetsIntervalNs(final long value)
    {
        context.set(BrokerContext.OFFSETS_INTERVAL, value);
        return this;
    }

    public long checkpointIntervalNs()
    {
        return context.get(BrokerContext.CHECKPOINT_INTERVAL);
    }

    public BrokerIntervals checkpointIntervalNs(final long value)
    {
        context.set(BrokerContext.CHECKPOINT_INTERVAL, value);
        return this;
    }

    public long checkpointLengthBytes()
    {
        return context.get(BrokerContext.CHECKPOINT_LENGTH);
    }

    public BrokerIntervals checkpointLengthBytes(final long value)
    {
        context.set(BrokerContext.CHECKPOINT_LENGTH, value);
        return this;
    }
}
