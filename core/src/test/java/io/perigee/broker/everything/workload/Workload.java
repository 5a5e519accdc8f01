package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Checker;
import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.Application;
import io.perigee.broker.everything.world.World;

import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** A program that uses one feature, over all the lives of its process. */
public abstract class Workload
{
    /** Null before the first start. */
    public Application process;
    /** Counts successful uses of the feature. */
    public int progress;

    final World world;
    final Checker checker;
    final RandomGenerator random;
    String name;
    Program program;
    /** The workload in whose process it runs; null if it has its own. */
    Workload host;
    /** Whether it has chosen to skip missing messages, from its next start on. */
    boolean skipsGaps;

    private List<String> namedBrokers;

    Workload(final World world)
    {
        this.world = world;
        checker = world.checker;
        random = world.random;
        program = new Program(world, "plain");
    }

    /** Start the process if it is down, and make the calls that wait. */
    public void attend()
    {
        if (null == process && !program.startsNow())
        {
            return;
        }
        program.review(this::unprocessed);
        if (null != namedBrokers && !namedBrokers.equals(world.cluster.brokers) && process.isAlive())
        {
            if (process.isRunning())
            {
                process.exit();
            }
            process.kill();
            world.takeoverNs = world.simulation.nowNs() + MILLISECONDS.toNanos(Application.SESSION_TIMEOUT_MS);
        }
        if (null == process || !process.isAlive())
        {
            start();
        }
        else if (process.isRunning())
        {
            act();
        }
    }

    /** Start a new process. */
    public void start()
    {
        if (null != host && (null == host.process || !host.process.isAlive()))
        {
            host.start();
        }
        process = null == host ? world.launch(name) : host.process;
        world.note(() -> process.name + " starts");
        process.skipsGaps = skipsGaps;
        program.onStart(process);
        open();
    }

    /** Start work that the next fault can meet on its way. Never waits. */
    public void burst()
    {
    }

    /** Time was skipped while a broker was down. No client's monotonic clock has it, and that broker has no step. */
    public void onUnseenTime()
    {
    }

    /** The faults have ended and all debts are paid. New debts must be paid in turn. */
    public void onSettled()
    {
    }

    /** Whether faults may end the process. */
    public boolean mayEnd()
    {
        return true;
    }

    /** Describes the calls that have not ended or succeeded since the faults. */
    public Stream<String> waiting()
    {
        return Stream.empty();
    }

    /** The messages that it must still get. */
    public Stream<Violation> debts()
    {
        return program.judge(this::unprocessed);
    }

    /** The trips through a broker that one of its {@link #pending} debts needs; 0 if time is not judged. */
    public int trips()
    {
        return Trait.NONE == program.trait() ? 1 : 0;
    }

    /** Send once in the calm phase. May wait for the answer. */
    public void sendOnce()
    {
    }

    /** Describes the messages and answers that are on their way to it in the calm phase. */
    public Stream<String> pending()
    {
        return debts().map(Violation::detail);
    }

    /** The inputs of some queues that its {@link Program} must still process. */
    Stream<Violation> unprocessed(final Predicate<Place> queues)
    {
        return Stream.empty();
    }

    /** The brokers for a program with a client at each one. The operator restarts it when they change. */
    final List<String> nameBrokers()
    {
        namedBrokers = world.cluster.brokers;

        return namedBrokers;
    }

    /** No command moves a reader without stored offsets. Once it reports a wait, it is restarted to skip. */
    final void skipIfWaiting()
    {
        if (!skipsGaps && process.hasReportedWait())
        {
            skipsGaps = true;
            process.exit();
            start();
        }
    }

    /** Create the clients of a new process. */
    abstract void open();

    /** Make calls that wait. */
    void act()
    {
    }
}
