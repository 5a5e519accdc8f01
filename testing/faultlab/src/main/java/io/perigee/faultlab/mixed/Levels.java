package io.perigee.faultlab.mixed;

import io.perigee.faultlab.process.BrokerFootprint;
import io.perigee.faultlab.process.BrokerProcess;
import io.perigee.process.RunException;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Samples of what brokers hold over a long run. The first third of them belongs to the start. */
public final class Levels
{
    private static final double MAX_GROWTH = 1.1;

    private final Map<String, List<Long>> samples = new LinkedHashMap<>();

    /** Take one sample of each resource. */
    public void sample(final String name, final BrokerProcess broker, final Path data)
    {
        final BrokerFootprint footprint = broker.footprint();
        final Path process = Path.of("/proc", Long.toString(broker.pid()));
        add(name + ": KiB of private memory", privateKib(process));
        add(name + ": KiB of shared memory", footprint.sharedMemoryKib());
        add(name + ": threads", footprint.threads());
        add(name + ": sessions", footprint.sessions());
        add(name + ": open files", process.resolve("fd").toFile().list().length);
        final List<File> files = files(data.toFile()).toList();
        add(name + ": files of data", files.size());
        add(name + ": MiB of data", files.stream().mapToLong(File::length).sum() >> 20);
    }

    /** Each resource with its medians in the three thirds. */
    public List<String> table()
    {
        return samples.keySet().stream().map(this::line).toList();
    }

    /** The lines of the resources that have grown by more than a tenth from the second third to the last. */
    public List<String> growing()
    {
        return samples.keySet().stream().filter((name) -> median(name, 2) > MAX_GROWTH * median(name, 1))
            .map(this::line).toList();
    }

    void add(final String name, final long value)
    {
        samples.computeIfAbsent(name, (key) -> new ArrayList<>()).add(value);
    }

    private String line(final String name)
    {
        return name + " " + median(name, 0) + ", " + median(name, 1) + ", " + median(name, 2);
    }

    private long median(final String name, final int third)
    {
        final List<Long> all = samples.get(name);
        final int count = Math.max(1, all.size() / 3);
        return all.stream().skip((long)third * all.size() / 3).limit(count).sorted().toList().get(count / 2);
    }

    /** All files below a directory. Unlike Files.walk, it does not fail if retention deletes one during the walk. */
    private static Stream<File> files(final File file)
    {
        return file.isDirectory() ?
            Stream.of(Objects.requireNonNullElse(file.listFiles(), new File[0])).flatMap(Levels::files) :
            Stream.of(file);
    }

    private static long privateKib(final Path process)
    {
        try
        {
            return Long.parseLong(Files.readString(process.resolve("status")).split("RssAnon:\\s*")[1].split(" ")[0]);
        }
        catch (final IOException ex)
        {
            throw new RunException("cannot inspect the broker: " + ex.getMessage(), ex);
        }
    }
}
