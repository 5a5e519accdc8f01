package io.perigee.perf;

import io.perigee.perf.process.TextFiles;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * The command {@code perf gate init}: the files of a gate in a user's repository.
 */
@Command(
    name = "init",
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = GateOptions.USAGE,
    exitCodeOnExecutionException = GateOptions.FAILED,
    description = "Write a scenario, a small benchmark and a workflow for GitHub Actions into a repository.")
final class GateInitCommand implements Callable<Integer>
{
    static final String SCENARIO = "perf/gate.conf";

    private static final List<String> FILES =
        List.of(SCENARIO, "perf/GateBenchmark.java", ".github/workflows/perf-gate.yml");
    private static final String SOURCE_VARIABLE = "${{ vars.PERIGEE_SOURCE }}";

    @Parameters(paramLabel = "DIR", arity = "0..1", defaultValue = ".",
        description = "the root of the repository (default: .)")
    private Path root;

    @Option(names = "--source", paramLabel = "URL",
        description = "where the workflow gets Perigee: a git repository, or a .tar.gz (default: the repository " +
            "variable PERIGEE_SOURCE)")
    private String source;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        if (!Files.isDirectory(root))
        {
            throw new ParameterException(spec.commandLine(), root + " is not a directory: name a repository's root");
        }
        if (null != source && !source.matches("[\\w/][\\w.:/@%+~=?&-]*"))
        {
            throw new ParameterException(
                spec.commandLine(), "--source must be a URL or an absolute path, without blanks");
        }
        final PrintWriter out = spec.commandLine().getOut();
        for (final String name : FILES)
        {
            final Path file = root.resolve(name).normalize();
            if (Files.exists(file, LinkOption.NOFOLLOW_LINKS))
            {
                out.println("kept   " + file + ", which exists");
                continue;
            }
            final String text = TextFiles.resource("gate-init/" + file.getFileName());
            TextFiles.replace(file, null == source ? text : text.replace(SOURCE_VARIABLE, '"' + source + '"'));
            out.println("wrote  " + file);
        }
        out.println("Put your own code into the benchmark, and try it: perigee perf gate --baseline git:HEAD");
        if (null == source)
        {
            out.println("Unless the runner has Perigee, set the repository variable PERIGEE_SOURCE to its URL.");
        }
        out.flush();
        return 0;
    }
}
