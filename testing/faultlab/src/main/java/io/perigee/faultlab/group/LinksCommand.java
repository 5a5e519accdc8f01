package io.perigee.faultlab.group;

import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentCommand;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.experiment.SkippedException;
import io.perigee.perf.Converters;
import io.perigee.perf.process.Impairment;
import io.perigee.perf.process.PacketCounts;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * The experiment {@code links}: full load between hosts, on slow, distant, narrow or unreliable links.
 */
@Command(
    name = "links",
    description = {
        "Write at full load from another host, and then read it all, over links that the options impair.",
        "No send may fail, no message may be lost, duplicated or reordered, few overtaken packets may be resent, and " +
            "the logs must end equal. Prints the rate of the writing and of the reading, and the share of the " +
            "packets that were dropped."},
    mixinStandardHelpOptions = true)
public final class LinksCommand extends ExperimentCommand
{
    private static final String TOPIC = "bulk";
    private static final int MAX_PUBLISHERS = 64;
    private static final int MIN_JUDGED_REORDERED = 200;
    private static final long IDLE_NS = 100_000;

    @Option(names = "--runs", paramLabel = "N", defaultValue = "5",
        description = "number of runs, each with new servers (default: ${DEFAULT-VALUE})")
    private int runs;

    @Option(names = "--nodes", paramLabel = "N", defaultValue = "1",
        description = "members of a Raft group, such as 3 (default: one broker)")
    private int nodes;

    @Option(names = "--slaves", paramLabel = "N", description = "required slaves of the broker (default: none)")
    private int slaves;

    @Option(names = "--secure", description = "use TLS on all links, and run the load as a user under a policy")
    private boolean isSecure;

    @Option(names = "--publishers", paramLabel = "N", defaultValue = "1",
        description = "publishers, each with a queue of its own (default: ${DEFAULT-VALUE})")
    private int publisherCount;

    @Option(names = "--body-bytes", paramLabel = "BYTES", defaultValue = "1000", converter = Converters.Bytes.class,
        description = "length of a message, up to 4MiB (default: ${DEFAULT-VALUE})")
    private long bodyLength;

    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "10s", converter = Converters.Duration.class,
        description = "of the offers, and at most of the measured reading (default: ${DEFAULT-VALUE})")
    private long durationNs;

    @Option(names = "--after", paramLabel = "TIME", converter = Converters.Duration.class,
        description = "the links are clean until the load has run for so long (default: impaired from the start)")
    private long afterNs;

    @Option(names = "--tcp", description = "also measure one TCP connection on the same links")
    private boolean measuresTcp;

    @Mixin
    private LinkOptions links;

    @Spec
    private CommandSpec command;

    @Override
    protected long count()
    {
        return runs;
    }

    @Override
    protected Experiment prepare(final long seed)
    {
        require(1 == nodes && slaves >= 0 && slaves <= 2 || nodes >= 3 && nodes <= 7 && 0 == slaves,
            "name either --nodes 3 to 7, or --slaves 0 to 2");
        require(publisherCount >= 1 && publisherCount <= MAX_PUBLISHERS, "--publishers must be 1 to " + MAX_PUBLISHERS);
        require(bodyLength >= Long.BYTES && bodyLength <= LinkRig.MAX_BODY_LENGTH, "--body-bytes must be 8 to 4MiB");
        require(durationNs > 0, "--duration must be longer than 0");
        final Impairment impairment = links.impairment();
        return (run) ->
        {
            try (LinkRig rig = new LinkRig())
            {
                runAndKeepFailure(rig, impairment, run);
            }
        };
    }

    private void runAndKeepFailure(final LinkRig rig, final Impairment impairment, final ExperimentRun run)
    {
        try
        {
            rig.start(nodes, slaves, isSecure, 0 == afterNs ? impairment : Impairment.NONE);
            try (LinkLoad load =
                new LinkLoad(rig.connect(TOPIC, publisherCount), TOPIC, publisherCount, (int)bodyLength))
            {
                new Drill(rig, load, impairment, run).run();
            }
        }
        catch (final RuntimeException | AssertionError ex)
        {
            if (ex instanceof SkippedException || Shutdown.isRequested())
            {
                throw ex;
            }
            throw new RunException(ex.getMessage() + "; kept in " + rig.keep(), ex);
        }
    }

    private void require(final boolean isValid, final String rule)
    {
        if (!isValid)
        {
            throw new ParameterException(command.commandLine(), rule);
        }
    }

    /** One run. Its phases are not limited in time, but each must make progress. */
    private final class Drill
    {
        private final IdleStrategy idle = new SleepingIdleStrategy(IDLE_NS);
        private final LinkRig rig;
        private final LinkLoad load;
        private final Impairment impairment;
        private final ExperimentRun run;

        Drill(final LinkRig rig, final LinkLoad load, final Impairment impairment, final ExperimentRun run)
        {
            this.rig = rig;
            this.load = load;
            this.impairment = impairment;
            this.run = run;
        }

        void run()
        {
            work(load::poll, load::isConnected, "the publishers do not connect");
            if (afterNs > 0)
            {
                offerFor(afterNs);
                rig.network().impair(impairment);
            }
            write();
            read();

            // A link that was clean at first has stored more than the impaired one can read.
            rig.network().impair(Impairment.NONE);
            work(load::poll, this::hasReadAll, "the subscriber makes no progress on clean links");
            rig.awaitEqualLogs(load.endPosition());
            run.counts().add("messages stored and read", load.consumed());
            run.counts().add("terms started", load.termsStarted());
            if (measuresTcp)
            {
                rig.network().impair(impairment);
                rig.network().takeCounts();
                print("TCP carries", rig.measureTcp(durationNs), rig.network().takeCounts());
            }
        }

        private void write()
        {
            rig.network().takeCounts();
            final long countBefore = load.acknowledged();
            final long startNs = System.nanoTime();
            offerFor(durationNs);
            work(load::poll, () -> load.acknowledged() == load.sent(), "the sends get no answers");
            report("written", load.acknowledged() - countBefore, startNs);
        }

        private void read()
        {
            final long startNs = System.nanoTime();
            load.startReading();
            work(load::poll, () -> hasReadAll() || load.consumed() > 0 && System.nanoTime() - startNs >= durationNs,
                "the subscriber makes no progress");
            report("read", load.consumed(), startNs);
        }

        private boolean hasReadAll()
        {
            return load.consumed() >= load.sent();
        }

        private void offerFor(final long timeNs)
        {
            final long startNs = System.nanoTime();
            work(() -> load.send() + load.poll(), () -> System.nanoTime() - startNs >= timeNs,
                "the sends get no answers");
        }

        private void work(final IntSupplier duty, final BooleanSupplier isDone, final String complaint)
        {
            long progress = -1;
            long progressNs = 0;
            while (!isDone.getAsBoolean())
            {
                idle.idle(duty.getAsInt());
                rig.checkAlive();
                if (progress != load.acknowledged() + load.consumed())
                {
                    progress = load.acknowledged() + load.consumed();
                    progressNs = System.nanoTime();
                }
                else if (System.nanoTime() - progressNs > GroupRig.TIMEOUT.toNanos())
                {
                    throw new AssertionError(complaint + " for " + GroupRig.TIMEOUT.toSeconds() + " s: " + load + "; " +
                        describe(rig.network().takeCounts()));
                }
            }
        }

        private void report(final String phase, final long messageCount, final long startNs)
        {
            final double bytesPerSecond = 1e9 * messageCount * bodyLength / (System.nanoTime() - startNs);
            final PacketCounts packets = rig.network().takeCounts();
            print(phase, bytesPerSecond, packets);
            run.counts().add("packets offered", packets.offered());
            run.counts().add("packets dropped", packets.overflowed() + packets.tooLong() + packets.lost());
            run.counts().add("packets reordered", packets.reordered());
            run.counts().add("packets duplicated", packets.duplicated());
            run.counts().add("packets resent", packets.resent());
            requireFewResent(packets);
        }

        /** The first overtaken packets are resent, because the receiver has yet to learn how late they are. */
        private void requireFewResent(final PacketCounts packets)
        {
            final long droppedCount = packets.overflowed() + packets.tooLong() + packets.lost();
            if (0 != impairment.bitsPerSecond() && packets.reordered() >= MIN_JUDGED_REORDERED &&
                packets.resent() > 2 * droppedCount + packets.reordered() / 4)
            {
                throw new AssertionError("overtaken packets count as lost: " + packets.resent() + " were resent for " +
                    packets.reordered() + " late and " + droppedCount + " dropped ones");
            }
        }

        private void print(final String phase, final double bytesPerSecond, final PacketCounts packets)
        {
            final String share = 0 == impairment.bitsPerSecond() ? "" :
                String.format(Locale.ROOT, ", %.2f of the link", 8 * bytesPerSecond / impairment.bitsPerSecond());
            final PrintWriter out = command.commandLine().getOut();
            out.printf(Locale.ROOT, "run %d: %s %.2f MB/s%s; %s%n",
                run.number(), phase, bytesPerSecond / 1e6, share, describe(packets));
            out.flush();
        }

        private static String describe(final PacketCounts packets)
        {
            final double percent = 100.0 / Math.max(1, packets.offered());
            return String.format(Locale.ROOT,
                "%,d packets of up to %,d bytes; dropped %.1f %% at a queue, %.1f %% as too long, %.1f %% at random",
                packets.offered(), packets.longestBytes(), percent * packets.overflowed(), percent * packets.tooLong(),
                percent * packets.lost());
        }
    }
}
