package io.perigee.faultlab.group;

import io.perigee.client.Admin;
import io.perigee.faultlab.experiment.Counts;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.process.ChildProcess;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.IntToLongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Each run books transfers at a new Raft group. Each fault has an equal share of them, and hits while that share is
 * processed. The next fault does not wait until a killed process is back.
 */
final class TransfersExperiment extends HostExperiment
{
    private static final int PROCESSORS = 3;
    /** A fault of the leader needs all members, so a killed one restarts during those of processors. */
    private static final List<Fault> CYCLE = List.of(
        Fault.KILL_PROCESSOR, Fault.PAUSE_LEADER, Fault.PAUSE_PROCESSOR, Fault.KILL_PROCESSOR, Fault.PAUSE_LEADER,
        Fault.PAUSE_PROCESSOR, Fault.KILL_LEADER, Fault.PAUSE_PROCESSOR, Fault.PAUSE_PROCESSOR, Fault.PAUSE_PROCESSOR);

    private enum Fault
    {
        KILL_PROCESSOR, PAUSE_PROCESSOR, KILL_LEADER, PAUSE_LEADER
    }

    private final ChildProcess[] processors = new ChildProcess[PROCESSORS];
    private final int count;
    private final int faultCount;
    private final boolean hasSteps;
    private TransferLedger ledger;
    private int injectedCount;

    TransfersExperiment(final GroupOptions options, final int count, final int faultCount, final boolean hasSteps)
    {
        super(options);
        options.require(faultCount > 0, "--faults must be at least 1");
        options.require(count / faultCount >= 100 && count / faultCount <= 1_000_000 && count <= 100_000_000,
            "--count must be from 100 to 1000000 per fault, and at most 100000000");
        this.count = count;
        this.faultCount = faultCount;
        this.hasSteps = hasSteps;
    }

    @Override
    void run(final GroupRig rig, final ExperimentRun run)
    {
        start(rig);
        for (injectedCount = 0; injectedCount < faultCount; injectedCount++)
        {
            inject(rig, run);
        }
        audit(rig, run.counts());
    }

    @Override
    public void inject(final GroupRig rig, final ExperimentRun run)
    {
        final Fault fault = CYCLE.get(injectedCount % CYCLE.size());
        final boolean hitsLeader = Fault.KILL_LEADER == fault || Fault.PAUSE_LEADER == fault;
        final int leaderId = hitsLeader ? rig.awaitLeader() : 0;
        final int share = count / faultCount;
        final int releasedBefore = (int)((long)count * injectedCount / faultCount);
        awaitPostings(rig, 2 * (releasedBefore - share));
        final int bookedBefore = ledger.postingCount();
        ledger.release((int)(count * (injectedCount + 1L) / faultCount));
        awaitPostings(rig, bookedBefore + 1 + run.random().nextInt(share / 2));

        final int index = drawWorking(run.random());
        switch (fault)
        {
            case KILL_PROCESSOR ->
            {
                processors[index].kill();
                processors[index] = startProcessor(rig);
            }
            case KILL_LEADER ->
            {
                rig.member(leaderId).kill();
                rig.restart(leaderId);
            }
            case PAUSE_PROCESSOR -> pause(rig, processors[index], TransferHost.SESSION_TIMEOUT_MS, run.random());
            case PAUSE_LEADER -> pause(rig, rig.member(leaderId), 2 * GroupRig.ELECTION_TIMEOUT_MS, run.random());
        }
        run.counts().count("faults: " + fault.name().toLowerCase(Locale.ROOT).replace('_', ' '));
    }

    private void start(final GroupRig rig)
    {
        try (Admin admin = rig.client().admin(GroupRig.NAME).timeout(GroupRig.TIMEOUT))
        {
            List.of(Transfer.TRANSFERS, Transfer.DEBITS, Transfer.CREDITS)
                .forEach((topic) -> admin.createTopic(topic, Transfer.QUEUES));
        }
        ledger = new TransferLedger(rig.client());
        AgentRunner.startOnThread(
            rig.own(new AgentRunner(new SleepingMillisIdleStrategy(), ledger::onError, null, ledger)));
        Arrays.setAll(processors, (index) -> startProcessor(rig));
    }

    /** Prefers a processor that has had inputs to one that is starting. */
    private int drawWorking(final RandomGenerator random)
    {
        final int first = random.nextInt(PROCESSORS);
        return IntStream.range(first, first + PROCESSORS).map((index) -> index % PROCESSORS)
            .filter((index) -> processors[index].hasLine(TransferHost.WORKING)).findFirst().orElse(first);
    }

    private ChildProcess startProcessor(final GroupRig rig)
    {
        return startHost(rig, "processor", TransferHost.class.getName(), rig.nameServers(), Boolean.toString(hasSteps));
    }

    private void awaitPostings(final GroupRig rig, final int postingCount)
    {
        rig.await(() ->
        {
            List.of(processors).forEach(ChildProcess::checkAlive);
            return ledger.postingCount() >= postingCount;
        }, "fewer than " + postingCount + " postings are booked");
    }

    /** A second posting can follow until the group has passed all transfers. */
    private void audit(final GroupRig rig, final Counts counts)
    {
        awaitPostings(rig, 2 * count);
        rig.awaitLeader();
        try (Admin admin = rig.client().admin(GroupRig.NAME).timeout(GroupRig.TIMEOUT))
        {
            rig.await(() -> count == sum((id) -> admin.committedOffset(Transfer.GROUP, Transfer.TRANSFERS, id)),
                "the group does not reach the end of the transfers");
            final long storedCount = sum((id) -> admin.queueOffsets(Transfer.DEBITS, id).maxOffset() +
                admin.queueOffsets(Transfer.CREDITS, id).maxOffset());
            if (ledger.postingCount() != storedCount || 0 != ledger.sum())
            {
                throw new AssertionError(
                    count + " transfers have " + storedCount + " postings, and the sum " + ledger.sum());
            }
        }
        counts.add("bytes equal in all logs", rig.compareLogs());
        counts.add("transfers", count);
        counts.add("postings stored once", ledger.postingCount());
        counts.add("change of the sum", ledger.sum());
        for (final String event : List.of(TransferHost.REWOUND, TransferHost.LOST))
        {
            counts.add("queues " + event, started.stream().flatMap((process) -> process.lines().stream())
                .filter((line) -> line.startsWith(event)).count());
        }
    }

    private static long sum(final IntToLongFunction ofQueue)
    {
        return IntStream.range(0, Transfer.QUEUES).mapToLong(ofQueue).sum();
    }
}
