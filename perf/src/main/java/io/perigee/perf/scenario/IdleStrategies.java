package io.perigee.perf.scenario;

import io.perigee.broker.config.BrokerContext;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

import java.util.Arrays;
import java.util.List;

/**
 * Idle strategies of raw Aeron and of the load, by the names of those of the broker. With {@code yield} these threads
 * never park, unlike the broker, because a measurement must not wait for its own clients.
 */
public final class IdleStrategies
{
    public static final List<String> NAMES = Arrays.stream(IdleStrategyKind.values())
        .map(BrokerContext.IDLE_STRATEGY::format).toList();

    private IdleStrategies()
    {
    }

    /** Create a strategy for one thread. */
    public static IdleStrategy of(final LoadSettings settings)
    {
        return switch (BrokerContext.IDLE_STRATEGY.parse(settings.get(LoadKey.IDLE)))
        {
            case SPIN -> BusySpinIdleStrategy.INSTANCE;
            case BACKOFF -> new Waiter(WaitPlan.BACKOFF);
            default -> YieldingIdleStrategy.INSTANCE;
        };
    }
}
