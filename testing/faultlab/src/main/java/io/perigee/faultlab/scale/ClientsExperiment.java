package io.perigee.faultlab.scale;

import io.perigee.faultlab.experiment.Counts;
import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.process.BrokerProcess;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.faultlab.process.MountNamespace;
import io.perigee.process.ChildProcess;
import io.perigee.process.Deadline;
import io.perigee.process.JavaCommand;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import io.perigee.process.TemporaryDirectory;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Runs a broker and {@link ClassicClients} with a small {@code /dev/shm}, and measures the clients from outside.
 */
final class ClientsExperiment implements Experiment
{
    private static final int FEW = 20;
    private static final int MANY = 200;
    private static final int MAX_THREADS = 64;
    private static final int MAX_CPU_PER_MILLE = 50;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** The JIT compilers are still at work in the first half minute. */
    private static final Duration SETTLING = Duration.ofSeconds(40);
    private static final Duration MEASUREMENT = Duration.ofSeconds(20);

    private final String channel;

    ClientsExperiment(final ChannelPreference channel)
    {
        this.channel = channel.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public void run(final ExperimentRun run) throws IOException
    {
        try (TemporaryDirectory directory = new TemporaryDirectory("scale");
            MountNamespace namespace = new MountNamespace())
        {
            namespace.run("mount", "-t", "tmpfs", "-o", "size=64m", "perigee-faultlab", "/dev/shm");
            final BrokerSettings settings = ScaleSetup.broker(directory)
                .property("perigee.broker.max.message.length", "4m").prefix(namespace.prefix());
            try (BrokerProcess broker = ScaleSetup.start(settings, directory);
                ChildProcess clients = startClients(settings, namespace, directory.resolve("clients.out")))
            {
                for (final int count : new int[]{ FEW, MANY })
                {
                    clients.send(Integer.toString(count));
                    clients.awaitLine(ClassicClients.working(count), TIMEOUT);
                    final String used = namespace.run("df", "--output=used", "--block-size=1M", "/dev/shm");
                    run.counts().add(channel + ": MiB of /dev/shm with " + count + " clients",
                        Long.parseLong(used.replaceAll("\\D", "")));
                }
                measureIdle(clients, run.counts());
                broker.checkAlive();
            }
        }
    }

    private ChildProcess startClients(final BrokerSettings settings, final MountNamespace namespace, final Path output)
    {
        final List<String> command = JavaCommand.of(
            List.of("-D" + AeronClientContext.CHANNEL.name() + "=" + channel),
            ClassicClients.class.getName(), List.of(settings.nameServer()));
        return new ChildProcess("the process of the clients",
            Stream.concat(namespace.prefix().stream(), command.stream()).toList(), output);
    }

    private void measureIdle(final ChildProcess clients, final Counts counts) throws IOException
    {
        pass(SETTLING, clients);
        final Duration before = cpuTime(clients);
        pass(MEASUREMENT, clients);
        final long cpuPerMille = cpuTime(clients).minus(before).multipliedBy(1000).dividedBy(MEASUREMENT);
        final long threadCount = threadsBesidesListeners(clients);

        counts.add(channel + ": thousandths of a core for " + MANY + " idle clients", cpuPerMille);
        counts.add(channel + ": threads of their process, the JVM's included, besides listeners", threadCount);
        if (cpuPerMille > MAX_CPU_PER_MILLE || threadCount > MAX_THREADS)
        {
            throw new RunException(String.format(Locale.ROOT,
                "%d idle clients over %s take %.1f %% of a core and %d threads; the bounds are %d %% and %d",
                MANY, channel, cpuPerMille / 10.0, threadCount, MAX_CPU_PER_MILLE / 10, MAX_THREADS));
        }
    }

    private static void pass(final Duration duration, final ChildProcess clients)
    {
        Deadline.after(duration).await(() -> Shutdown.isRequested() || !clients.isAlive());
        Shutdown.check();
        clients.checkAlive();
    }

    private static Duration cpuTime(final ChildProcess process)
    {
        return ProcessHandle.of(process.pid()).flatMap((handle) -> handle.info().totalCpuDuration())
            .orElseThrow(() -> new RunException("the processor time of the clients cannot be read"));
    }

    private static long threadsBesidesListeners(final ChildProcess process) throws IOException
    {
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(process.pid()), "task")))
        {
            return threads.filter(ClientsExperiment::isNoListener).count();
        }
    }

    private static boolean isNoListener(final Path thread)
    {
        try
        {
            return !Files.readString(thread.resolve("comm")).startsWith("ConsumeMessage");
        }
        catch (final IOException ended)
        {
            return false;
        }
    }
}
