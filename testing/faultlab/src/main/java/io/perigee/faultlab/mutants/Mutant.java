package io.perigee.faultlab.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A planted bug: a patch of product code. Its first lines name what it breaks and the experiment that must find it.
 *
 * @param name     of the patch.
 * @param patch    file of the patch.
 * @param breaks   what it breaks, one sentence.
 * @param expected experiment that must find it, or null.
 */
record Mutant(String name, Path patch, String breaks, String expected)
{
    private static final String SUFFIX = ".patch";
    private static final String CAUGHT_BY = "# caught by:";
    private static final int MODULE_DEPTH = 2;
    private static final String SIMULATION = "BrokerSimulationTest";

    /** The module that has the patch. */
    Path module()
    {
        return patch.resolveSibling("../../..").toAbsolutePath().normalize();
    }

    /** The compiled tests of that module. */
    Path testClasses()
    {
        return module().resolve("target/test-classes");
    }

    /** The compiled product of that module, which faultlab itself may lack. */
    Path moduleClasses()
    {
        return testClasses().resolveSibling("classes");
    }

    /** All mutants of a checkout, by name. */
    static List<Mutant> findAll(final Path checkout) throws IOException
    {
        final List<Mutant> mutants = new ArrayList<>();
        try (Stream<Path> modules = Files.walk(checkout, MODULE_DEPTH))
        {
            for (final Path module : (Iterable<Path>)modules::iterator)
            {
                final Path directory = module.resolve("src/test/mutants");
                if (Files.isDirectory(directory))
                {
                    addAll(directory, mutants);
                }
            }
        }
        mutants.sort(Comparator.comparing(Mutant::name));
        return mutants;
    }

    /** At most {@code count} of the mutants, by name. */
    static List<Mutant> sample(final List<Mutant> mutants, final int count, final long seed)
    {
        final List<Mutant> shuffled = new ArrayList<>(mutants);
        Collections.shuffle(shuffled, new Random(seed));
        return shuffled.stream().limit(count).sorted(Comparator.comparing(Mutant::name)).toList();
    }

    /** One of {@code count} parts, numbered from 1. Neighbours by name cost about the same, so they are dealt out. */
    static List<Mutant> part(final List<Mutant> mutants, final int number, final int count)
    {
        return IntStream.range(0, mutants.size()).filter((i) -> number - 1 == i % count).mapToObj(mutants::get)
            .toList();
    }

    private static void addAll(final Path directory, final List<Mutant> mutants) throws IOException
    {
        try (Stream<Path> files = Files.list(directory))
        {
            for (final Path file : (Iterable<Path>)files::iterator)
            {
                final String fileName = file.getFileName().toString();
                if (fileName.endsWith(SUFFIX))
                {
                    mutants.add(read(file, fileName.substring(0, fileName.length() - SUFFIX.length())));
                }
            }
        }
    }

    private static Mutant read(final Path file, final String name) throws IOException
    {
        String breaks = "";
        String expected = null;
        for (final String line : Files.readAllLines(file))
        {
            if (line.startsWith(CAUGHT_BY))
            {
                final String catcher = line.substring(CAUGHT_BY.length()).trim();
                expected = catcher.startsWith(Mutants.EVERYTHING) ? catcher : catcher.endsWith(SIMULATION) ?
                    "simulation" : catcher.substring(catcher.lastIndexOf(' ') + 1);
            }
            else if (line.startsWith("# ") && null == expected)
            {
                breaks += (breaks.isEmpty() ? "" : " ") + line.substring(2);
            }
        }
        return new Mutant(name, file, breaks, expected);
    }
}
