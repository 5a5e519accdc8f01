package io.perigee.faultlab.cluster;

import io.perigee.faultlab.cluster.Disturbance.Kind;
import io.perigee.process.ChildProcess;
import io.perigee.process.JavaCommand;
import io.perigee.process.Shell;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * A process with members of a consumer group.
 */
final class MemberProcess extends ChildProcess
{
    static final String GROUP = "desk";

    private final int number;
    private final File calls;
    private final Consumer<Disturbance> disturbances;
    private int memberCount;
    private long stoppedNs;
    private long continueNs;

    /**
     * Start the process with one member.
     *
     * @param number       of the process.
     * @param directory    for its files.
     * @param disturbances is told what is done to the process.
     */
    MemberProcess(
        final int number, final String nameServers, final Path directory, final Consumer<Disturbance> disturbances)
    {
        super("a process with members", Shell.inOwnSession(JavaCommand.of(
            List.of("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"),
            MemberHost.class.getName(), List.of(nameServers, calls(directory, number).getPath()))),
            directory.resolve("members-" + number + ".out"));
        this.number = number;
        this.calls = calls(directory, number);
        this.disturbances = disturbances;
        join();
    }

    private static File calls(final Path directory, final int number)
    {
        return directory.resolve("members-" + number + ".calls").toFile();
    }

    /** Members that it has, or has been told to start. */
    int memberCount()
    {
        return memberCount;
    }

    void join()
    {
        memberCount++;
        send(MemberHost.JOIN);
    }

    void leave()
    {
        memberCount--;
        send(MemberHost.LEAVE);
    }

    boolean isStopped()
    {
        return 0 != continueNs;
    }

    void stop(final long durationNs)
    {
        stoppedNs = System.nanoTime();
        continueNs = stoppedNs + durationNs;
        suspend(true);
    }

    void continueIfDue()
    {
        if (isStopped() && System.nanoTime() - continueNs >= 0)
        {
            suspend(false);
            continueNs = 0;
            disturbances.accept(new Disturbance(Kind.STOPPED, number, stoppedNs, System.nanoTime()));
        }
    }

    @Override
    public void kill()
    {
        final long startNs = System.nanoTime();
        super.kill();
        disturbances.accept(new Disturbance(Kind.KILLED, number, startNs, System.nanoTime()));
    }

    /** Read all calls of its listeners, after its end. When it did not run, it may have lost its queues. */
    void readCalls(final Consumer<ListenerCall> consumer)
    {
        if (calls.length() > 0) // otherwise it was killed before
        {
            CallLog.read(calls, number, (call) ->
            {
                if (MemberHost.STANDSTILL == call.queue())
                {
                    disturbances.accept(new Disturbance(Kind.STOPPED, number, call.startNs(), call.endNs()));
                }
                else
                {
                    consumer.accept(call);
                }
            });
        }
    }
}
