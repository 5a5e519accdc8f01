package io.perigee.faultlab.scale;

import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentCommand;
import io.perigee.faultlab.experiment.SkippedException;
import io.perigee.faultlab.process.LoopImage;
import io.perigee.process.Shell;
import io.perigee.transport.aeron.ChannelPreference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.List;

/**
 * The experiment {@code scale}: one run for each bound.
 */
@Command(
    name = "scale",
    description = "Check the bounds on resources. ipc and udp: a broker and 20, then 200 classic clients of one " +
        "process work in a /dev/shm of 64 MiB, and when idle take at most 5 %% of a core and 64 threads besides " +
        "their listeners. files: 5,000 segments and 10,000 queues work with 1,024 open files. topics: of first " +
        "sends to 10,000 topics, the last thousand take at most twice as long as the second thousand. " +
        "segments: a broker with 100,000 segments starts, reads the oldest and searches by time, with at most ten " +
        "times the time and resources of 10,000.",
    mixinStandardHelpOptions = true)
public final class ScaleCommand extends ExperimentCommand
{
    @Option(names = "--of", paramLabel = "PART", split = ",", defaultValue = "ipc,udp,files,topics",
        description = "the parts to run (default: ${DEFAULT-VALUE})")
    private List<Part> parts;

    @Override
    protected long count()
    {
        return parts.size();
    }

    @Override
    protected Experiment prepare(final long seed)
    {
        final List<Experiment> experiments = parts.stream().map(ScaleCommand::experiment).toList();
        return (run) -> experiments.get((int)(run.number() % experiments.size())).run(run);
    }

    private static Experiment experiment(final Part part)
    {
        return switch (part)
        {
            case IPC -> clients(ChannelPreference.IPC);
            case UDP -> clients(ChannelPreference.UDP);
            case FILES -> files();
            case TOPICS -> new TopicsExperiment();
            case SEGMENTS -> new SegmentsExperiment();
        };
    }

    private static Experiment clients(final ChannelPreference channel)
    {
        final String missing = LoopImage.missing(List.of());
        if (null != missing)
        {
            throw new SkippedException(missing);
        }
        return new ClientsExperiment(channel);
    }

    private static Experiment files()
    {
        if (!Shell.has("prlimit"))
        {
            throw new SkippedException("the command prlimit (Debian: util-linux), which limits open files");
        }
        return new FilesExperiment();
    }

    private enum Part
    {
        IPC, UDP, FILES, TOPICS, SEGMENTS
    }
}
