package io.perigee.faultlab.group;

import io.perigee.faultlab.experiment.Counts;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.process.ChildProcess;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** Each run makes transactions at a new Raft group, and kills producers and leaders until all have begun. */
final class TransactionsExperiment extends HostExperiment
{
    /** Checks come soon, and the members leave the cores to processes that start. */
    static final List<String> MEMBER_OPTIONS = List.of("-Dperigee.broker.transaction.timeout=1s",
        "-Dperigee.broker.transaction.check.interval=1s", "-Dperigee.broker.idle.strategy=backoff");

    private static final int PRODUCERS = 2;
    private static final int MAX_PAUSE_MS = 1_000;

    private final ChildProcess[] producers = new ChildProcess[PRODUCERS];
    private final int count;
    private final long perSecond;
    private TransactionLedger ledger;

    TransactionsExperiment(final GroupOptions options, final int count, final long perSecond)
    {
        super(options);
        options.require(count > 0 && count <= 100_000_000, "--count must be from 1 to 100000000");
        options.require(perSecond > 0 && perSecond <= 1_000_000, "--per-second must be from 1 to 1000000");
        this.count = count;
        this.perSecond = perSecond;
    }

    @Override
    public List<String> jvmOptions()
    {
        return MEMBER_OPTIONS;
    }

    /** Kills the leader, a producer, or both at once. */
    @Override
    public void inject(final GroupRig rig, final ExperimentRun run)
    {
        final int choice = run.random().nextInt(3);
        if (choice > 0)
        {
            final int index = run.random().nextInt(PRODUCERS);
            producers[index].awaitLine(TransactionHost.READY, GroupRig.TIMEOUT);
            producers[index].kill();
            producers[index].close();
            producers[index] = startProducer(rig);
            run.counts().count("kills: producer");
        }
        if (choice < 2)
        {
            KillTarget.LEADER.kill(rig, run);
            rig.awaitRecovery();
        }
    }

    @Override
    void run(final GroupRig rig, final ExperimentRun run)
    {
        ledger = TransactionLedger.create(rig.file("ledger").toFile(), count);
        final TransactionReader reader = TransactionReader.launch(rig, ledger);
        for (int i = 0; i < PRODUCERS; i++)
        {
            producers[i] = startProducer(rig);
        }
        while (!ledger.haveAllBegun())
        {
            inject(rig, run);
            rig.hold(run.random().nextInt(MAX_PAUSE_MS));
            check(reader);
        }
        reader.awaitOutcomes(rig, () -> check(reader));
        run.counts().add("bytes equal in all logs", rig.compareLogs());
        report(reader, run.counts());
    }

    private ChildProcess startProducer(final GroupRig rig)
    {
        return startHost(rig, "producer", TransactionHost.class.getName(), rig.nameServers(),
            rig.file("ledger").toString(),
            Long.toString(PRODUCERS * TimeUnit.SECONDS.toNanos(1) / perSecond));
    }

    private void check(final TransactionReader reader)
    {
        reader.count();
        List.of(producers).forEach(ChildProcess::checkAlive);
    }

    private void report(final TransactionReader reader, final Counts counts)
    {
        if (reader.count() != ledger.count(TransactionLedger.COMMITTED))
        {
            throw new AssertionError("a transaction was committed after the last one had ended, and is not delivered");
        }
        counts.add("transactions", count);
        counts.add("transactions committed and delivered once", reader.count());
        counts.add("transactions rolled back", ledger.count(TransactionLedger.ROLLED_BACK));
        counts.add("transactions without a stored half message", ledger.count(TransactionLedger.UNDECIDED));
        counts.add("checks", ledger.checks());
    }
}
