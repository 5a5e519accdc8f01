package io.perigee.faultlab.group;

import io.perigee.client.Admin;
import io.perigee.faultlab.experiment.Counts;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.load.DelayedLoad;
import io.perigee.faultlab.load.LoadSetup;
import io.perigee.perf.Converters;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The experiment {@code delays-due}: how late many delayed messages arrive, while the leader is killed.
 */
@Command(
    name = "delays-due",
    description = "Store messages in a Raft group that are due evenly within a time, kill the leader in the middle, " +
        "and measure how late a subscriber gets them. None may be early, lost or doubled. The limit applies to " +
        "all messages, also those that are due during the failover.",
    mixinStandardHelpOptions = true)
public final class DelaysDueCommand extends GroupFaultCommand
{
    private static final String TOPIC = "delayed";
    /** The first message is due when all could be stored at this rate. */
    private static final long STORED_PER_MS = 25;
    private static final long LEAD_MS = 5_000;
    private static final long GRACE_MS = 20_000;
    private static final long IDLE_NS = 200_000;
    private static final int FEW_CORES = 4;
    /** A prime, so that the messages are not stored in the order of their times. */
    private static final long SHUFFLE = 1_000_000_007;

    @Option(names = "--messages", paramLabel = "N", defaultValue = "1m", converter = Converters.Count.class,
        description = "delayed messages (default: ${DEFAULT-VALUE})")
    private long messages;

    @Option(names = "--within", paramLabel = "TIME", defaultValue = "60s", converter = Converters.Duration.class,
        description = "from the first due time to the last (default: ${DEFAULT-VALUE})")
    private long withinNs;

    @Option(names = "--limit-ms", paramLabel = "N", defaultValue = "10",
        description = "upper limit of the 99th percentile (default: ${DEFAULT-VALUE})")
    private long limitMs;

    private DueReader reader;

    /** As {@code scripts/perigee broker} starts a member, with its warm-up. */
    @Override
    public List<String> jvmOptions()
    {
        final List<String> options = new ArrayList<>(List.of("-Xms256m", "-XX:TieredStopAtLevel=4",
            "-Dperigee.broker.warm.up=10s",
            "-XX:CompileCommandFile=" +
                Path.of(System.getProperty("perigee.checkout", ""), "scripts", "support", "compiler-commands")));
        if (Runtime.getRuntime().availableProcessors() <= FEW_CORES)
        {
            options.addAll(List.of("-XX:FreqInlineSize=80", "-XX:InlineSmallCode=600", "-XX:MaxInlineLevel=5"));
        }

        return options;
    }

    @Override
    protected long count()
    {
        group.require(messages > 0 && messages < SHUFFLE, "--messages must be from 1 to 1000m");
        return 1;
    }

    @Override
    public void inject(final GroupRig rig, final ExperimentRun run)
    {
        try (Admin admin = rig.client().admin())
        {
            admin.createTopic(TOPIC, LoadSetup.QUEUE_COUNT);
        }

        final long withinMs = TimeUnit.NANOSECONDS.toMillis(withinNs);
        final long firstMs = System.currentTimeMillis() + LEAD_MS + messages / STORED_PER_MS;
        DelayedLoad.send(rig.client(), TOPIC, messages,
            (number) -> firstMs + number * SHUFFLE % messages * withinMs / messages);
        if (System.currentTimeMillis() > firstMs)
        {
            throw new RunException("the group has stored fewer than " + STORED_PER_MS + ",000 messages a second");
        }

        final int leaderId = rig.leader().memberId();
        reader = new DueReader(rig.client(), TOPIC, (int)messages, limitMs);
        try (DueReader running = reader)
        {
            readUntil(firstMs + withinMs / 2);
            running.onKill();
            ProcessHandle.of(rig.member(leaderId).pid()).ifPresent(ProcessHandle::destroyForcibly);
            readUntil(firstMs + withinMs + GRACE_MS);
            running.verify();
        }
        rig.restart(leaderId);
    }

    @Override
    protected void explain(final Counts counts, final PrintWriter out)
    {
        super.explain(counts, out);
        if (null != reader)
        {
            reader.print(out);
        }
    }

    private void readUntil(final long timeMs)
    {
        while (System.currentTimeMillis() < timeMs && !reader.hasAll())
        {
            Shutdown.check();
            if (0 == reader.poll())
            {
                LockSupport.parkNanos(IDLE_NS);
            }
        }
    }
}
