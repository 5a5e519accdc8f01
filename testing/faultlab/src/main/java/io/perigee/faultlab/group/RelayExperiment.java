package io.perigee.faultlab.group;

import io.perigee.client.Admin;
import io.perigee.faultlab.experiment.Counts;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.perf.process.Topology;
import io.perigee.process.ChildProcess;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Two instances of {@code perigee relay} copy from one Raft group to another. Each fault strikes while a share of the
 * messages is partly copied.
 */
final class RelayExperiment extends HostExperiment
{
    private static final long TAKEOVER_MS = 500;
    private static final List<Fault> CYCLE = List.of(
        Fault.KILL_RELAY, Fault.PAUSE_SOURCE, Fault.PAUSE_RELAY, Fault.KILL_TARGET, Fault.KILL_RELAY,
        Fault.PAUSE_TARGET, Fault.PAUSE_RELAY, Fault.KILL_SOURCE);

    private enum Fault
    {
        KILL_RELAY, PAUSE_RELAY, KILL_SOURCE, PAUSE_SOURCE, KILL_TARGET, PAUSE_TARGET
    }

    private final ChildProcess[] relays = new ChildProcess[2];
    private final GroupOptions options;
    private final int count;
    private final int faultCount;
    private GroupRig target;
    private RelayLedger ledger;
    private int injectedCount;

    RelayExperiment(final GroupOptions options, final int count, final int faultCount)
    {
        super(options);
        options.require(faultCount > 0, "--faults must be at least 1");
        options.require(count / faultCount >= 100 && count <= 5_000_000,
            "--count must be at least 100 per fault, and at most 5000000");
        options.require(!options.isSecure() && !options.links().isImpaired(),
            "relay has no --secure and no options for links");
        this.options = options;
        this.count = count;
        this.faultCount = faultCount;
    }

    @Override
    void run(final GroupRig source, final ExperimentRun run)
    {
        target = source.own(new GroupRig());
        target.start(options, this);
        try (Admin admin = source.client().admin(GroupRig.NAME).timeout(GroupRig.TIMEOUT))
        {
            RelayLedger.TOPICS.forEach((topic) -> admin.createTopic(topic, RelayLedger.QUEUES));
        }
        ledger = new RelayLedger(source.client(), target.client());
        AgentRunner.startOnThread(
            source.own(new AgentRunner(new SleepingMillisIdleStrategy(), ledger::onError, null, ledger)));
        Arrays.setAll(relays, (index) -> startRelay(source));

        for (injectedCount = 0; injectedCount < faultCount; injectedCount++)
        {
            inject(source, run);
        }
        audit(source, run.counts());
    }

    @Override
    public void inject(final GroupRig source, final ExperimentRun run)
    {
        final Fault fault = CYCLE.get(injectedCount % CYCLE.size());
        final GroupRig side = Fault.KILL_TARGET == fault || Fault.PAUSE_TARGET == fault ? target : source;
        final int leaderId = side.awaitLeader();
        final int releasedBefore = (int)((long)count * injectedCount / faultCount);
        awaitCopies(source, releasedBefore);
        ledger.release((int)(count * (injectedCount + 1L) / faultCount));
        awaitCopies(source, releasedBefore + 1 + run.random().nextInt(count / faultCount / 4));
        run.counts().add("faults with copies outstanding",
            ledger.copiedCount() < count * (injectedCount + 1L) / faultCount ? 1 : 0);

        source.await(() -> isActive(relays[0]) != isActive(relays[1]), "no single instance is active");
        final int active = isActive(relays[0]) ? 0 : 1;
        switch (fault)
        {
            case KILL_RELAY ->
            {
                relays[active].kill();
                relays[active] = startRelay(source);
            }
            case PAUSE_RELAY -> pause(source, relays[active], 2 * TAKEOVER_MS, run.random());
            case KILL_SOURCE, KILL_TARGET ->
            {
                side.member(leaderId).kill();
                side.restart(leaderId);
            }
            case PAUSE_SOURCE, PAUSE_TARGET ->
                pause(source, side.member(leaderId), 2 * GroupRig.ELECTION_TIMEOUT_MS, run.random());
        }
        run.counts().count("faults: " + fault.name().toLowerCase(Locale.ROOT).replace('_', ' '));
    }

    private static boolean isActive(final ChildProcess relay)
    {
        return relay.errors().lastIndexOf(" active\n") > relay.errors().lastIndexOf(" standby\n");
    }

    private ChildProcess startRelay(final GroupRig source)
    {
        return startHost(source, "relay", Topology.MAIN_CLASS, "relay", String.join(",", RelayLedger.TOPICS),
            "--nameserver", source.nameServers(), "--broker", GroupRig.NAME, "--to-nameserver", target.nameServers(),
            "--to-broker", GroupRig.NAME, "--takeover", TAKEOVER_MS + "ms");
    }

    private void awaitCopies(final GroupRig source, final int copyCount)
    {
        source.await(() ->
        {
            List.of(relays).forEach(ChildProcess::checkAlive);
            return ledger.copiedCount() >= copyCount;
        }, "fewer than " + copyCount + " messages are copied");
    }

    private void audit(final GroupRig source, final Counts counts)
    {
        awaitCopies(source, count);
        counts.add("bytes equal in all logs", source.compareLogs() + target.compareLogs());
        if (count != ledger.copiedCount())
        {
            throw new AssertionError(count + " messages have " + ledger.copiedCount() + " copies");
        }
        counts.add("messages copied once and in order", count);
        counts.add("instances that became active", started.stream().flatMap((relay) -> relay.errors().lines())
            .filter((line) -> line.endsWith(" active")).count());
    }
}
