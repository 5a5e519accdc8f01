package io.perigee.perf;

import io.perigee.perf.report.Report;
import io.perigee.perf.report.Results;
import io.perigee.settings.TypedText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * The command {@code perf diff}: two saved results, or two settings in turn.
 */
@Command(
    name = "diff",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    customSynopsis = {
        "perigee perf diff [--out DIR] [-o json] RESULT RESULT",
        "       perigee perf diff [OPTIONS] FILE KEY=VALUE[,...] KEY=VALUE[,...]"},
    description = {
        "Compare two saved results, or two settings of a workload in turn.",
        "A result is the directory of 'perf run --out'. Two settings run in 5 pairs, with the options of 'perf run'."},
    footer = {
        "",
        "Examples: perigee perf diff before after",
        "          perigee perf diff orders.yaml flush=sync flush=async",
        "          perigee perf diff orders.yaml target=classic target=kafka --out results"})
final class DiffCommand implements Callable<Integer>
{
    @Parameters(paramLabel = "ARGUMENT", arity = "2..3", hidden = true)
    private List<String> arguments;

    @Mixin
    private WorkloadOptions workloadOptions;

    @Mixin
    private RigOptions options;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        final Path first = TypedText.expandHome(arguments.get(0));
        if (3 == arguments.size())
        {
            return new WorkloadRun(spec, options, workloadOptions, first).runInTurn(arguments.subList(1, 3));
        }
        final Path second = TypedText.expandHome(arguments.get(1));
        if (arguments.get(1).contains("=") && !Files.exists(second) || spec.commandLine().getParseResult()
            .matchedOptions().stream().anyMatch((option) -> !option.longestName().startsWith("--out")))
        {
            throw new ParameterException(spec.commandLine(), "name a workload and two settings, as in 'orders.yaml " +
                "flush=sync flush=async', or two saved results with no other options than --out and -o");
        }
        options.checkReport();
        final Report report =
            PerfCommand.checked(spec, () -> Report.ofSaved(Results.read(first), Results.read(second)));
        WorkloadRun.show(spec, options, report, report.json());
        return 0;
    }
}
