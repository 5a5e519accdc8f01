package io.perigee.faultlab.group;

import io.perigee.client.ServiceInstance;
import io.perigee.faultlab.experiment.Counts;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.process.ChildProcess;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

/** Two processes run a service at a Raft group, by default of one member. The active one fails again and again. */
final class TakeoverExperiment extends HostExperiment
{
    private static final int SETTLE_MS = 100;
    private static final int PERCENT_BELOW_LIMIT = 95;

    private final ChildProcess[] hosts = new ChildProcess[2];
    private final List<Long> gapsNs = new ArrayList<>();
    private final int count;
    private final long limitMs;
    private TakeoverLoad load;
    private int active;

    TakeoverExperiment(final GroupOptions options, final int count, final long limitMs)
    {
        super(options);
        options.require(count > 0 && limitMs > 0, "--count and --limit-ms must be at least 1");
        this.count = count;
        this.limitMs = limitMs;
    }

    @Override
    public int minNodes()
    {
        return 1;
    }

    /** A stopped instance continues after the takeover, and then sends outputs that are stored already. */
    @Override
    public void inject(final GroupRig rig, final ExperimentRun run)
    {
        final boolean isKill = 0 == gapsNs.size() % 2;
        rig.await(this::findActive, "the service has no active instance with a standby");
        load.takeGapNs();
        if (isKill)
        {
            hosts[active].kill();
        }
        else
        {
            hosts[active].suspend(true);
        }

        final long sent = load.sent();
        rig.await(() -> hasRole(1 - active, ServiceInstance.Role.ACTIVE) && load.received() > sent,
            "the standby does not take over");
        gapsNs.add(load.takeGapNs());
        run.counts().count(isKill ? "instances killed" : "instances stopped");
        if (isKill)
        {
            hosts[active] = startInstance(rig);
        }
        else
        {
            hosts[active].suspend(false);
        }
    }

    @Override
    void run(final GroupRig rig, final ExperimentRun run)
    {
        load = TakeoverLoad.launch(rig);
        Arrays.setAll(hosts, (i) -> startInstance(rig));
        while (gapsNs.size() < count)
        {
            rig.await(this::findActive, "an instance does not become a standby");
            rig.hold(SETTLE_MS + run.random().nextInt(SETTLE_MS));
            inject(rig, run);
        }
        load.stopSending();
        rig.await(() -> findActive() && load.received() == load.sent(), "outputs are missing");
        // Also the time for an output too many.
        run.counts().add("bytes equal in all logs", rig.compareLogs());
        run.counts().add("outputs stored once and in order", load.received());
        report(run.counts());
    }

    private boolean findActive()
    {
        active = hasRole(0, ServiceInstance.Role.ACTIVE) ? 0 : 1;
        return hasRole(1 - active, ServiceInstance.Role.STANDBY) && hasRole(active, ServiceInstance.Role.ACTIVE);
    }

    private boolean hasRole(final int index, final ServiceInstance.Role role)
    {
        hosts[index].checkAlive();
        return hosts[index].lines().stream().filter((line) -> line.startsWith(TakeoverHost.ROLE))
            .reduce("", (earlier, later) -> later).equals(TakeoverHost.ROLE + role);
    }

    private ChildProcess startInstance(final GroupRig rig)
    {
        return startHost(rig, "instance", TakeoverHost.class.getName(), rig.nameServers());
    }

    private void report(final Counts counts)
    {
        final long[] sortedUs = gapsNs.stream().mapToLong(NANOSECONDS::toMicros).sorted().toArray();
        final long below = Arrays.stream(sortedUs).filter((gapUs) -> gapUs < MILLISECONDS.toMicros(limitMs)).count();
        counts.add("gaps below " + limitMs + " ms", below);
        counts.add("gap in us: median", sortedUs[count / 2]);
        counts.add("gap in us: longest", sortedUs[count - 1]);
        if (100 * below < (long)PERCENT_BELOW_LIMIT * count)
        {
            throw new AssertionError("only " + below + " of " + count + " gaps are below " + limitMs + " ms: " +
                gapsNs.stream().map(NANOSECONDS::toMillis).toList());
        }
    }
}
