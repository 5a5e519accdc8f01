package io.perigee.faultlab.mutants;

import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.process.Shell;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Plants a single bug; {@code scripts/faultlab mutants} plants all of them.
 */
@Tag("system")
class MutantsSystemTest
{
    private static final long TIMEOUT_SECONDS = 60;
    private static final int FEWEST_MUTANTS = 15;

    @Test
    @Tag("long")
    void shouldFindAPlantedBug() throws IOException
    {
        final Mutant mutant = mutant("tail-unchecked");
        final ExperimentRun run = new ExperimentRun(1, 0);
        try (Mutants mutants = new Mutants(List.of(mutant), new MutantTree(root()), TIMEOUT_SECONDS))
        {
            mutants.run(run);
        }
        final long[] caught = {0};
        run.counts().forEach((name, count) -> caught[0] += count);
        assertEquals(1, caught[0]);
    }

    @Test
    void shouldReadTheHeadersOfAllMutants() throws IOException
    {
        final List<Mutant> mutants = Mutant.findAll(root());
        assertTrue(mutants.size() >= FEWEST_MUTANTS, mutants.toString());
        for (final Mutant mutant : mutants)
        {
            assertFalse(mutant.breaks().isEmpty(), mutant.name());
            assertNotNull(mutant.expected(), mutant.name());
            final boolean isExperiment = mutant.expected().startsWith(Mutants.EVERYTHING) ||
                Mutants.EXPERIMENTS.stream().anyMatch((experiment) -> experiment.get(0).equals(mutant.expected()));
            assertTrue(isExperiment || mutant.expected().endsWith("Test"), mutant.name() + ": " + mutant.expected());
        }
    }

    @Test
    void shouldApplyAllMutants() throws IOException
    {
        for (final Mutant mutant : Mutant.findAll(root()))
        {
            final Shell.Result patched = Shell.execute(
                List.of("patch", "-p1", "-F0", "-f", "--dry-run", "-d", root().toString(), "-i",
                    mutant.patch().toAbsolutePath().toString()),
                Duration.ofMinutes(1));
            assertEquals(0, patched.exitCode(), () -> mutant.name() + ": " + patched.output());
        }
    }

    @Test
    void shouldChooseASampleBySeed() throws IOException
    {
        final List<Mutant> all = Mutant.findAll(root());

        assertEquals(5, Mutant.sample(all, 5, 1).stream().distinct().count());
        assertEquals(Mutant.sample(all, 5, 1), Mutant.sample(all, 5, 1));
        assertNotEquals(Mutant.sample(all, 5, 1), Mutant.sample(all, 5, 2));
        assertEquals(all, Mutant.sample(all, all.size() + 1, 1));
    }

    @Test
    void shouldPutEachMutantIntoOnePart() throws IOException
    {
        final List<Mutant> all = Mutant.findAll(root());

        assertEquals(all, IntStream.rangeClosed(1, 4).boxed().flatMap((number) -> Mutant.part(all, number, 4).stream())
            .sorted(Comparator.comparing(Mutant::name)).toList());
        assertEquals(all.size() / 4, Mutant.part(all, 4, 4).size());
    }

    private static Mutant mutant(final String name) throws IOException
    {
        return Mutant.findAll(root()).stream().filter((mutant) -> name.equals(mutant.name())).findFirst().orElseThrow();
    }

    private static Path root()
    {
        Path directory = Path.of("").toAbsolutePath();
        while (!Files.exists(directory.resolve("LICENSE")))
        {
            directory = directory.getParent();
        }
        return directory;
    }
}
