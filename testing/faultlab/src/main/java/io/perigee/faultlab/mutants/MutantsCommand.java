package io.perigee.faultlab.mutants;

import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentCommand;
import io.perigee.faultlab.experiment.SkippedException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The experiment {@code mutants}: proves that the other experiments find bugs.
 */
@Command(
    name = "mutants",
    mixinStandardHelpOptions = true,
    description =
        "Plant each bug of src/test/mutants into a copy of the sources, one at a time, and run the other " +
        "experiments until one of them fails. The same run must pass without the bug.")
public final class MutantsCommand extends ExperimentCommand
{
    @Option(names = "--patch", paramLabel = "TEXT", defaultValue = "",
        description = "only patches whose names contain this text, or one of several with commas between them")
    private String patch;

    @Option(names = "--sample", paramLabel = "N", description = "only so many patches, which the seed chooses")
    private int sample = Integer.MAX_VALUE;

    @Option(names = "--part", paramLabel = "K/N", defaultValue = "1/1",
        description = "only every Nth patch, starting with the Kth")
    private String part;

    @Option(names = "--seconds", paramLabel = "S", defaultValue = "300",
        description = "time limit of each experiment (default: ${DEFAULT-VALUE})")
    private long seconds;

    @Spec
    private CommandSpec spec;

    private List<Mutant> mutants;

    @Override
    protected long count()
    {
        if (sample < 1)
        {
            throw new ParameterException(spec.commandLine(), "--sample must be at least 1, not " + sample);
        }
        return Math.min(sample, mutants().size());
    }

    @Override
    protected Experiment prepare(final long seed) throws IOException
    {
        return new Mutants(Mutant.sample(mutants(), sample, seed), new MutantTree(checkout()), seconds);
    }

    private List<Mutant> mutants()
    {
        if (null == mutants)
        {
            try
            {
                mutants = Mutant.findAll(checkout()).stream()
                    .filter((mutant) -> Stream.of(patch.split(",")).anyMatch(mutant.name()::contains)).toList();
            }
            catch (final IOException exception)
            {
                throw new SkippedException("the sources in " + checkout());
            }
            if (mutants.isEmpty())
            {
                throw new ParameterException(
                    spec.commandLine(), "no patch in " + checkout() + " has a name with " + patch);
            }
            mutants = partOf(mutants);
        }
        return mutants;
    }

    private List<Mutant> partOf(final List<Mutant> all)
    {
        final int[] numbers = !part.matches("[1-9]\\d{0,3}/[1-9]\\d{0,3}") ? null :
            Stream.of(part.split("/")).mapToInt(Integer::parseInt).toArray();
        if (null == numbers || numbers[0] > numbers[1])
        {
            throw new ParameterException(spec.commandLine(), "--part must be like 2/4, not " + part);
        }
        return Mutant.part(all, numbers[0], numbers[1]);
    }

    private static Path checkout()
    {
        return Path.of(System.getProperty("perigee.checkout", ""));
    }
}
