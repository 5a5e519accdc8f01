package io.perigee.server;

import io.perigee.broker.config.BrokerContext;
import io.perigee.pipeline.DutyAgent;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.platform.host.CpuBudget;
import io.perigee.platform.thread.CoreLayout;
import io.perigee.platform.thread.Cores;
import io.perigee.platform.thread.PlacementException;
import io.perigee.platform.thread.ThreadPlacement;
import org.agrona.concurrent.AgentRunner;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

import static io.perigee.server.PerigeeServerContext.CORES;

/**
 * Makes the threads of a broker, and places the hot ones and the flusher as {@link PerigeeServerContext#CORES} says.
 * Each does that as it starts, so the recovery of the log still has all cores.
 */
public final class BrokerPlacement implements ThreadFactory, AutoCloseable
{
    private static final String FLUSHER = "perigee-flusher";
    private static final int DEDICATED_DRIVER_THREADS = 3;

    private final List<ThreadPlacement> placements = new CopyOnWriteArrayList<>();
    private final CoreLayout layout;
    private final FlusherPlacement flusher;
    private final ThreadFactory factory;
    private final Consumer<String> warnings;
    private int hotCount;

    private BrokerPlacement(
        final PerigeeServerContext context, final CoreLayout layout, final Consumer<String> warnings)
    {
        this.layout = layout;
        this.flusher = FlusherPlacement.of(context, layout);
        this.factory = context.get(BrokerContext.THREAD_FACTORY);
        this.warnings = warnings;
        if (!flusher.flaw().isEmpty())
        {
            warnings.accept(flusher.flaw() + "; " + flusher.fix());
        }
        if (mustYield(context, layout))
        {
            warnings.accept(yieldText(layout) + "; " + spinFix(context));
            context.set(BrokerContext.IDLE_STRATEGY, IdleStrategyKind.YIELD);
        }
    }

    /**
     * Returns null if threads are not placed.
     *
     * @throws PlacementException if the setting names cores that cannot be used.
     */
    static BrokerPlacement tryCreate(final PerigeeServerContext context, final Consumer<String> warnings)
    {
        final CoreLayout layout = ThreadPlacement.tryLayout(context.get(CORES), warnings);
        if (null != layout)
        {
            return new BrokerPlacement(context, layout, warnings);
        }

        if (CoreLayout.isAuto(context.get(CORES)) && IdleStrategyKind.SPIN == context.get(BrokerContext.IDLE_STRATEGY))
        {
            warnings.accept("threads yield instead of spinning, because they have no cores of their own");
            context.set(BrokerContext.IDLE_STRATEGY, IdleStrategyKind.YIELD);
        }
        return null;
    }

    /** With one core or less, replace spinning, and warn of the effect on latency. */
    static void fit(
        final PerigeeServerContext context,
        final CpuBudget budget,
        final boolean isPlaced,
        final Consumer<String> warnings)
    {
        if (budget.isRationed())
        {
            warnings.accept(String.format(Locale.ROOT, "threads sleep instead of polling, which would use up the " +
                "CPU quota of %.2f cores; for lower latency raise it to two cores", budget.quotaCores()));
        }
        else if (1 == budget.cores() && !isPlaced)
        {
            warnings.accept("all threads share one core, so none spins, and background work delays messages; " +
                "for lower latency give the process two cores");
        }
        else
        {
            return;
        }

        if (IdleStrategyKind.SPIN == context.get(BrokerContext.IDLE_STRATEGY))
        {
            context.set(BrokerContext.IDLE_STRATEGY, IdleStrategyKind.YIELD);
        }
    }

    /** Whether threads are set to spin, but would share a core with each other or with clients. */
    public static boolean mustYield(final PerigeeServerContext context, final CoreLayout layout)
    {
        return IdleStrategyKind.SPIN == context.get(BrokerContext.IDLE_STRATEGY) &&
            (layout.hot().count() < hotCoresToSpin(context) || layout.others().count() < otherCoresToSpin(context));
    }

    public static String spinFix(final PerigeeServerContext context)
    {
        return "name at least " + hotCoresToSpin(context) + " cores in " + CORES + ", and leave " +
            otherCoresToSpin(context) + " to the other threads";
    }

    /** One for each hot thread, and one for the clients. */
    private static int hotCoresToSpin(final PerigeeServerContext context)
    {
        return (isDedicated(context) ? CoreLayout.MAX_BROKER_THREADS : 1) + 1;
    }

    /** The media driver spins, too, and must leave a core to the compilers and the disk. */
    private static int otherCoresToSpin(final PerigeeServerContext context)
    {
        return (isDedicated(context) ? DEDICATED_DRIVER_THREADS : 1) + 1;
    }

    private static boolean isDedicated(final PerigeeServerContext context)
    {
        return ThreadingMode.DEDICATED == context.get(BrokerContext.THREADING);
    }

    public static String text(final CoreLayout layout)
    {
        return "hot threads on " + layout.hot().text() + ", all others on " + layout.others().text();
    }

    public static String yieldText(final CoreLayout layout)
    {
        return "threads yield instead of spinning, because they share cores: " + text(layout);
    }

    CoreLayout layout()
    {
        return layout;
    }

    @Override
    public Thread newThread(final Runnable task)
    {
        final Cores cores = task instanceof AgentRunner runner && runner.agent() instanceof DutyAgent agent ?
            nextCores(agent) : layout.others();
        if (!cores.equals(layout.others()))
        {
            return factory.newThread(() ->
            {
                place(cores);
                task.run();
            });
        }

        return factory.newThread(task);
    }

    @Override
    public void close()
    {
        placements.forEach(ThreadPlacement::close);
    }

    private Cores nextCores(final DutyAgent agent)
    {
        return agent.isHot() ? layout.brokerCores(hotCount++) :
            FLUSHER.equals(agent.roleName()) ? flusher.cores() : layout.others();
    }

    /** The layout was checked, so a failure is rare, and costs only latency. */
    private void place(final Cores cores)
    {
        try
        {
            placements.add(ThreadPlacement.place(layout, cores));
        }
        catch (final PlacementException ex)
        {
            warnings.accept(ex.getMessage());
        }
    }
}
