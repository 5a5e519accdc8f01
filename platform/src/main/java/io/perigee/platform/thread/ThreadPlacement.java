package io.perigee.platform.thread;

import io.perigee.platform.host.CpuBudget;
import io.perigee.platform.host.CpuTimes;
import io.perigee.settings.SettingWarnings;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Keeps one hot thread on its cores, and all other threads of the process off the hot cores. A new thread inherits the
 * cores of its creator, so a watcher moves those that hot threads have started. When the last placement ends, with
 * {@link #close()} or with its thread, all threads get the cores back that the process had before. A client's placement
 * outlasts its thread for as long as other threads follow it.
 * <p>
 * Thread-safe. The state belongs to the process, as its cores do, and is guarded by the class.
 */
public final class ThreadPlacement implements AutoCloseable
{
    private static final long WATCH_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final Cores ISOLATED = Affinity.isolatedCores();
    private static final List<ThreadPlacement> PLACED = new ArrayList<>();
    /** Ids of the threads that follow the placed threads of clients. Its own lock, as the class's is held for long. */
    private static final Map<Thread, String> FOLLOWERS = new LinkedHashMap<>();
    /** Cores of the threads that are where they belong, by id. */
    private static final Map<String, Cores> SETTLED = new HashMap<>();
    /** Cores of the process before the first placement; null without one. */
    private static Cores allowed;
    private static volatile Thread watcher;

    private final Thread thread = Thread.currentThread();
    private final String threadId = Affinity.currentThreadId();
    private final CoreLayout layout;
    private final Cores cores;
    private final boolean isOfClient;

    private ThreadPlacement(final CoreLayout layout, final Cores cores)
    {
        this.layout = layout;
        this.cores = forThread(
            cores, PLACED.stream().filter((other) -> other.thread != thread).map(ThreadPlacement::cores).toList());
        this.isOfClient = cores.equals(layout.clientCores());
    }

    /**
     * The layout of a choice for this process, checked against the machine.
     *
     * @param choice {@code auto} or a list of cores.
     * @throws PlacementException with the reason and the fix, if threads cannot be placed in this way.
     */
    public static synchronized CoreLayout layout(final String choice)
    {
        CpuBudget.ofProcess();
        final Cores cores = allowedCores();
        final CoreLayout layout = CoreLayout.of(choice, cores);
        layout.hot().stream().filter((core) -> !Affinity.isUsable(core)).findFirst().ifPresent((core) ->
        {
            throw new PlacementException(
                "core " + core + " is not available to this process, which has " + cores.text() +
                "; " + (1 == cores.count() ? "" : "name one of those, or ") +
                "add it to the container (--cpuset-cpus)");
        });

        return layout;
    }

    /**
     * The layout of any choice. {@code auto} adapts to the machine, even to one that allows no placement.
     *
     * @param warnings receives the reason why threads are not placed, or why that cannot help.
     * @return null if threads are not to be placed.
     * @throws PlacementException if the choice is not valid, or is a list that cannot be used.
     */
    public static CoreLayout tryLayout(final String choice, final Consumer<String> warnings)
    {
        return CoreLayout.isOff(choice) ? null : tryLayout(choice, ThreadPlacement::layout, CpuTimes.read(), warnings);
    }

    static CoreLayout tryLayout(
        final String choice,
        final Function<String, CoreLayout> layouts,
        final CpuTimes times,
        final Consumer<String> warnings)
    {
        try
        {
            final CoreLayout layout = layouts.apply(choice);
            if (times.isQuotaTight())
            {
                warnings.accept("placement cannot prevent the pauses of " + times.quotaText() +
                    "; raise the quota to two cores, or remove it");
            }
            return layout;
        }
        catch (final PlacementException ex)
        {
            if (null == choice || !CoreLayout.isAuto(choice))
            {
                throw ex;
            }
            warnings.accept(ex.getMessage());
            return null;
        }
    }

    /** Place the calling thread on the clients' cores of {@link #tryLayout}; null without a layout. */
    public static ThreadPlacement tryPlaceClient(final String choice)
    {
        final CoreLayout layout = tryLayout(choice, SettingWarnings::log);
        return null == layout ? null : place(layout, layout.clientCores());
    }

    /**
     * Place the calling thread, instead of any earlier placement of it. The call takes some tens of milliseconds.
     *
     * @param layout from {@link #layout(String)}.
     * @param cores  of the layout, for this thread.
     * @throws PlacementException if that fails.
     */
    public static synchronized ThreadPlacement place(final CoreLayout layout, final Cores cores)
    {
        final ThreadPlacement placement = new ThreadPlacement(layout, cores);
        PLACED.removeIf((other) -> other.thread == placement.thread);
        allowed = allowedCores();
        try
        {
            PLACED.add(placement);
            final Cores others = otherCores();
            if (null == watcher)
            {
                Affinity.moveAll(others);
                startWatcher();
            }
            if (!Affinity.tryMove(placement.threadId, placement.cores))
            {
                throw new PlacementException(
                    "Linux does not let this thread use " + cores.text() + "; name other cores");
            }
            sweep();
            return placement;
        }
        catch (final PlacementException ex)
        {
            placement.close();
            throw ex;
        }
    }

    /**
     * From the watcher's next visit on, the calling thread runs on the clients' cores if a thread is placed there. The
     * first follower is itself placed as {@link PlacementSettings#CORES} says, which lasts until the last one ends.
     */
    public static void follow()
    {
        final String id = Affinity.currentThreadId();
        final boolean isFirst;
        synchronized (FOLLOWERS)
        {
            FOLLOWERS.keySet().removeIf((follower) -> !follower.isAlive());
            isFirst = FOLLOWERS.isEmpty();
            FOLLOWERS.put(Thread.currentThread(), id);
        }

        if (isFirst && PlacementSettings.CORES.isConfigured())
        {
            placeAsConfigured();
        }
    }

    /** Undo the {@link #follow()} of a thread, which may be null. */
    public static void unfollow(final Thread follower)
    {
        synchronized (FOLLOWERS)
        {
            FOLLOWERS.remove(follower);
        }
    }

    public Cores cores()
    {
        return cores;
    }

    /** The thread becomes one of the others. Idempotent; any thread. */
    @Override
    public void close()
    {
        synchronized (ThreadPlacement.class)
        {
            if (PLACED.remove(this))
            {
                trySweep();
            }
        }
    }

    /** A failure must not end the caller, which is an I/O thread. */
    private static void placeAsConfigured()
    {
        try
        {
            tryPlaceClient(PlacementSettings.cores());
        }
        catch (final PlacementException | IllegalArgumentException | OutOfMemoryError ex)
        {
            SettingWarnings.log("the client runs without placement: " + ex.getMessage());
        }
    }

    private static Cores allowedCores()
    {
        final Cores cores = null == allowed ? Affinity.coresOf(Affinity.processId()) : allowed;
        if (null == cores)
        {
            throw new PlacementException("that needs Linux with /proc; do not place threads on this system");
        }

        return cores;
    }

    private static Cores otherCores()
    {
        Cores others = allowed;
        for (final ThreadPlacement placement : PLACED)
        {
            final Cores hot = placement.layout.hot();
            if (0 == others.without(hot).count())
            {
                throw new PlacementException("no core is left for the other threads of this process, which has " +
                    allowed.text() + " and has placed threads on " + allowed.without(others).text() +
                    " already; give all threads the same choice");
            }
            others = others.without(hot);
        }

        return others;
    }

    private static void startWatcher()
    {
        final Thread thread = SharedThread.create("perigee-cores", ThreadPlacement::watch);
        thread.setDaemon(true);
        watcher = thread;
        thread.start();
    }

    private static void watch()
    {
        while (Thread.currentThread() == watcher)
        {
            trySweep();
            LockSupport.parkNanos(WATCH_INTERVAL_NS);
            Thread.interrupted();
        }
    }

    private static synchronized void trySweep()
    {
        try
        {
            removeEnded();
            if (!PLACED.isEmpty())
            {
                sweep();
            }
            else if (null != allowed)
            {
                restore();
            }
        }
        catch (final PlacementException | OutOfMemoryError ignore)
        {
            // No process can be started now. The watcher tries again.
        }
    }

    /** Of the ended threads with one layout, only the first keeps its placement for the followers. */
    private static void removeEnded()
    {
        final boolean hasFollowers = !followerIds().isEmpty();
        final Set<CoreLayout> kept = new HashSet<>();
        PLACED.removeIf((placement) -> !placement.thread.isAlive() &&
            !(hasFollowers && placement.isOfClient && kept.add(placement.layout)));
    }

    private static List<String> followerIds()
    {
        synchronized (FOLLOWERS)
        {
            FOLLOWERS.keySet().removeIf((follower) -> !follower.isAlive());
            return new ArrayList<>(FOLLOWERS.values());
        }
    }

    private static Cores forThread(final Cores cores, final Collection<Cores> taken)
    {
        return cores.forThread(ISOLATED, taken, ProcessHandle.current().pid());
    }

    private static void restore()
    {
        SETTLED.clear();
        Affinity.moveAll(allowed);
        Affinity.threadIds().forEach((id) -> tryPut(id, allowed));

        // Only now, so that the watcher tries again if taskset could not be started.
        final Thread thread = watcher;
        allowed = null;
        watcher = null;
        LockSupport.unpark(thread);
    }

    /** Moves each thread once, so an application may then give one of its threads other cores. */
    private static void sweep()
    {
        final Cores others = otherCores();
        final Map<String, Cores> hot = hotThreads();
        final Set<String> ids = new HashSet<>(Affinity.threadIds());
        SETTLED.keySet().retainAll(ids);
        for (final String id : ids)
        {
            final Cores wanted = hot.getOrDefault(id, others);
            if (!wanted.equals(SETTLED.get(id)) && tryPut(id, wanted))
            {
                SETTLED.put(id, wanted);
            }
        }
    }

    private static boolean tryPut(final String id, final Cores cores)
    {
        final Cores actual = Affinity.coresOf(id);
        return null != actual && (cores.equals(actual) || Affinity.tryMove(id, cores));
    }

    private static Map<String, Cores> hotThreads()
    {
        final Map<String, Cores> hot = new HashMap<>();
        for (final ThreadPlacement placement : PLACED)
        {
            if (placement.thread.isAlive())
            {
                hot.put(placement.threadId, placement.cores);
            }
        }
        PLACED.stream().filter((placement) -> placement.isOfClient).findFirst().ifPresent((placement) ->
            followerIds().forEach(
                (id) -> hot.putIfAbsent(id, forThread(placement.layout.clientCores(), hot.values()))));

        return hot;
    }
}
