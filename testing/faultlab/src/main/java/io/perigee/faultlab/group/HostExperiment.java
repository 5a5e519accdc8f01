package io.perigee.faultlab.group;

import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.process.ChildProcess;
import io.perigee.process.JavaCommand;
import io.perigee.process.RunException;
import io.perigee.process.Shell;
import io.perigee.process.Shutdown;
import io.perigee.protocol.access.Principal.Kind;
import io.perigee.transport.aeron.AeronClientContext;
import org.agrona.CloseHelper;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Each run has a new Raft group, and <i>hosts</i>: client processes that the experiment kills and starts again. */
abstract class HostExperiment implements Experiment, GroupFault
{
    /** All hosts of the run, also those that have ended. */
    final List<ChildProcess> started = new ArrayList<>();

    private final GroupOptions options;

    HostExperiment(final GroupOptions options)
    {
        options.require(options.nodes(minNodes()) >= minNodes(), "--nodes must be at least " + minNodes());
        options.require(options.rate() > 0, "--rate must be at least 1");
        this.options = options;
    }

    /** The members leave the cores to processes that start. */
    @Override
    public List<String> jvmOptions()
    {
        return List.of("-Dperigee.broker.idle.strategy=backoff");
    }

    @Override
    public final void run(final ExperimentRun run)
    {
        try (GroupRig rig = new GroupRig())
        {
            try
            {
                rig.start(options, this);
                run(rig, run);
            }
            catch (final RuntimeException | AssertionError ex)
            {
                if (Shutdown.isRequested())
                {
                    throw ex;
                }
                throw new RunException(ex.getMessage() + "; kept in " + rig.keep(), ex);
            }
            finally
            {
                CloseHelper.quietCloseAll(started);
                started.clear();
            }
        }
    }

    /** The group has started. */
    abstract void run(GroupRig rig, ExperimentRun run);

    /** @param role of the process, in errors and in the name of its output file. */
    final ChildProcess startHost(
        final GroupRig rig, final String role, final String mainClass, final String... arguments)
    {
        final List<String> flags =
            new ArrayList<>(List.of("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"));
        if (options.isSecure())
        {
            flags.add("-D" + AeronClientContext.CREDENTIALS + "=" + rig.credentials(Kind.USER));
            flags.add("-D" + AeronClientContext.CHANNEL + "=udp");
        }

        final String name = role + "-" + started.size();
        final ChildProcess host = new ChildProcess(name,
            Shell.inOwnSession(JavaCommand.of(flags, mainClass, List.of(arguments))), rig.file(name + ".out"));
        started.add(host);
        return host;
    }

    /** Two of three pauses outlast the timeout, so the process wakes after it was replaced. */
    static void pause(
        final GroupRig rig, final ChildProcess process, final long timeoutMs, final RandomGenerator random)
    {
        process.suspend(true);
        try
        {
            rig.hold(random.nextLong(timeoutMs / 2, 2 * timeoutMs));
        }
        finally
        {
            process.suspend(false);
        }
    }
}
