package io.perigee.perf;

import io.perigee.process.RunException;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PerfCommandTest
{
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final CommandLine commandLine = PerfCommand.newCommandLine()
        .setOut(new PrintWriter(out)).setErr(new PrintWriter(err));

    @ParameterizedTest
    @CsvSource({
        "run",
        "run mail",
        "run e2e --target kafka",
        "run orders --limits",
        "run orders --rate fast",
        "run orders --set lunch=1",
        "run orders --set flush",
        "run orders --role subscriber",
        "run orders --runs 0",
        "run orders --nameserver 127.0.0.1:1 --flush sync",
        "run orders --set backlog=2g --size 4MiB",
        "run compare",
        "run e2e --check",
        "run orders --check --set topics=0",
        "run e2e --transport udp --link-rate fast",
        "run watch --row changes",
        "diff orders flush=sync",
        "diff no-such-result nor-this",
        "diff orders flush=sync flush=never",
        "diff orders producerRate=1;2 producerRate=1",
        "run e2e --rate fast",
        "run e2e --rate 0",
        "run e2e --size 8",
        "run e2e --size 5MiB",
        "run e2e --transport tcp",
        "run e2e --idle doze",
        "run e2e --runs 0",
        "run e2e --scaled",
        "run e2e --single-jvm --nameserver 127.0.0.1:9876",
        "throughput --window 0",
        "throughput --flush sometimes",
        "soak --gc none",
        "soak --messages 0",
        "limits --duration soon",
        "append --runs 0",
        "run e2e --during lunch",
        "run e2e --during roll --limits",
        "run e2e --peer kafka",
        "run e2e --peer archive --during roll",
        "run ack --peer archive --nameserver 127.0.0.1:9876",
        "soak --peer archive",
        "run ack --peer cluster --transport udp",
        "run ack --peer cluster --replicas 3",
        "run e2e --peer cluster --replicas 3 --transport udp",
        "run ack --peer cluster --replicas 3 --transport udp --level leader",
        "run ack --round-trip 1ms",
        "run ack --transport udp --round-trip 1s",
        "run ack --transport udp --loss NaN",
        "run ack --transport udp --loss 1 --peer archive",
        "run ack --peer archive --replicas 3",
        "soak --api classic",
        "run ack --api fast",
        "run e2e --api rocketmq",
        "run e2e --rocketmq-lib .",
        "run e2e --api rocketmq --rocketmq-lib .",
        "throughput --api classic --transport udp",
        "throughput --load heavy",
        "throughput --load mixed --size 100",
        "throughput --subscribers 0",
        "run ack --subscribers 2",
        "throughput --api classic --direct",
        "run e2e --placed --single-jvm",
        "run e2e --placed --limits",
        "compare --rows lunch",
        "compare --rows ,",
        "compare --rows mixed",
        "compare --rocketmq-lib .",
        "compare --pairs 0",
        "compare --rows throughput --method both",
        "compare --warmup auto/0s",
        "compare --peers --rows durable --against kafka",
        "compare --peers --rows durable --against baseline",
        "diff orders flush=sync flush=async --method both",
        "run orders --warmup automatic",
        "steps --rows lunch",
        "steps --kafka-lib .",
        "steps --kafka-warmup 0s",
        "watch --rows watch-tags",
        "watch --nats-lib .",
        "watch --baseline no-such-build",
        "sweep --rows lunch",
        "sweep --p99 2",
        "sweep --min-rate 0",
        "sweep --min-rate 2k --max-rate 1k",
        "sweep -o xml",
        "compare --silence 10ms",
        "compare --baseline no-such-build",
    })
    void shouldRejectInvalidOptions(final String line)
    {
        assertEquals(2, commandLine.execute(line.split(" ")), err.toString());
        assertTrue(err.toString().startsWith("error PG-"), err.toString());
        assertTrue(err.toString().contains("--help'"), err.toString());
    }

    @Test
    void shouldOnlyPrintWhatWouldRun(@TempDir final Path directory) throws IOException
    {
        final String file = Files.writeString(directory.resolve("w.yaml"),
            "producerRate: 10000000\ntestDurationMinutes: 5\n").toString();

        assertEquals(0, commandLine.execute("run", file, "--check", "--duration", "1s"), err.toString());
        assertEquals(0, commandLine.execute("diff", file, "--check", "--quick", "--set", "warmup=7s", "target=kafka",
            "transport=udp,network=ethernet"), err.toString());
        assertEquals(0, commandLine.execute("run", "peers", "--check"), err.toString());

        Stream.of("full load, window 16,384: 1 run of 1 s after 60 s of warm-up", "1 run of 3 s after 7 s of warm-up",
            "note: producerRate: 10000000 is full load", "over loopback (tcp)", "Ethernet's MTU", "durable-udp: ",
            "after a warm-up until steady, of at most 120 s")
            .forEach((text) -> assertTrue(out.toString().contains(text), text + " in " + out));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        2 | run --set perigee.journal.segment.lenght=16m | Did you mean 'perigee.journal.segment.length'?
        2 | run --set perigee.journal.segment.length=big | 'big'
        0 | run --set perigee.journal.segment.length=16m | is valid
        2 | run --out FILE                               | is a file, or may not be written
        2 | run --data FILE/below                        | is a file, or may not be written
        2 | diff producerRate=1k;2k producerRate=1k      | the same number of rates
        0 | diff flush=sync flush=async                  | of warm-up, in turns
        0 | diff replicas=3 replicas=5                   | cannot take turns with replicas
        0 | run --replicas 3                             | (ipc), and between the servers over loopback
        0 | run --warmup auto --set lightWarmup=true     | note: warmup: auto is not possible with a light warm-up
        0 | run --set name=                              | w: perigee is valid
        0 | run --secure                                 | (udp), with TLS
        0 | diff transport=udp secure=true               | (udp), with TLS
        2 | run --secure --target kafka                  | has secure, which the target kafka lacks
        2 | run --single-jvm                             | a workload has no key for it
        """)
    void shouldCheckAllThatDecidesTheRun(
        final int exitCode, final String line, final String text, @TempDir final Path directory) throws IOException
    {
        final String file = Files.writeString(directory.resolve("w.yaml"), "producerRate: 1k\n").toString();
        final String[] arguments = Stream.of(line.replaceFirst(" ", " FILE --check ").split(" "))
            .map((word) -> word.replace("FILE", file)).toArray(String[]::new);

        assertEquals(exitCode, commandLine.execute(arguments), err.toString());

        assertTrue((out + "" + err).contains(text), out + "" + err);
    }

    @ParameterizedTest
    @CsvSource({"--load=mixed", "--peer=archive", "--api=classic", "--rocketmq-lib=lib"})
    void shouldAcceptWhatTheHintOfARefusedOptionNames(final String option)
    {
        assertEquals(2, commandLine.execute("run", "orders", "--check", option));

        final String[] quoted = err.toString().replaceAll("\\s+", " ").split("workload file:|See '")[1].split("'");
        assertTrue(quoted.length > 1, err.toString());
        for (int i = 1; i < quoted.length; i += 2)
        {
            final String line = quoted[i].replaceFirst("^--", "run FILE --").replaceFirst("^perf ", "") + " --check";
            assertEquals(0, PerfCommand.newCommandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err))
                .execute(line.replace("FILE", "orders").split(" ")), line + ": " + err);
        }
    }

    @Test
    void shouldGiveBothSidesTheLongerDefaultWarmUp(@TempDir final Path directory) throws IOException
    {
        final String file = Files.writeString(directory.resolve("w.yaml"), "producerRate: 1k\n").toString();

        assertEquals(0, commandLine.execute("diff", file, "--check", "target=perigee", "target=rocketmq"));

        assertEquals(2, out.toString().lines().filter((line) -> line.contains("after 60 s of warm-up")).count());
    }

    @Test
    void shouldNotEndLikeAVerdictOfTheGateIfItsNameIsMistyped()
    {
        assertEquals(GateOptions.USAGE, commandLine.execute("gtae", "--baseline", "."), err.toString());
        assertTrue(err.toString().startsWith("error PG-"), err.toString());
    }

    @Test
    void shouldNameAnInvalidOption()
    {
        commandLine.execute("run", "e2e", "--rate", "fast");

        assertTrue(err.toString().contains("'fast' is not a count such as 500, 50k or 50m"), err.toString());
    }

    @Test
    void shouldSuggestVerb()
    {
        commandLine.execute("rnu");

        assertEquals("error PG-0003: unknown verb 'rnu'.  Did you mean 'run'?" + System.lineSeparator() +
            "  See 'perigee perf --help'." + System.lineSeparator(), err.toString());
    }

    @Test
    void shouldListOnlyOptionsOfAWorkloadInTheHelpOfDiff()
    {
        final String help = commandLine.getSubcommands().get("diff").getUsageMessage();

        assertTrue(help.contains("--rate") && help.contains("--target"), help);
        assertEquals(List.of(), Stream.of("--load", "--force-bytes", "--single-jvm", "--scaled", "--limits", "--peer",
            "--api", "--rocketmq-lib", "--secure").filter(help::contains).toList());
    }

    @Test
    void shouldFitItsHelpOnOneScreenAndNameEveryCommand()
    {
        final List<String> lines = commandLine.getUsageMessage().lines().toList();

        assertTrue(lines.size() <= 24 && lines.stream().allMatch((line) -> line.length() <= 80), lines.toString());
        commandLine.getSubcommands().keySet().forEach((name) -> assertTrue(lines.toString().contains(name), name));
    }

    @Test
    void shouldListVerbsWithWholeSentences()
    {
        commandLine.getSubcommands().forEach((name, command) ->
            assertTrue(command.getCommandSpec().usageMessage().description()[0].endsWith("."), name));
    }

    @Test
    void shouldReportAFailureWithItsCode() throws Exception
    {
        assertEquals(1, PerfCommand.onFailure(new RunException("the broker ended"), commandLine));
        assertEquals("error PG-0009: the broker ended" + System.lineSeparator() +
            "  " + ErrorCode.MEASUREMENT_FAILED.hint() + System.lineSeparator(), err.toString());
    }

    @Test
    void shouldDocumentEveryOption() throws IOException
    {
        final Set<String> missing = new TreeSet<>();
        for (final CommandLine command : commandLine.getSubcommands().values())
        {
            final boolean isGate = Set.of("gate", "calibrate").contains(command.getCommandName());
            final String title = isGate ? "Options of the gate" : "Options";
            final String page = Files.readString(Path.of("..", "docs", "reference", "perf.md"));
            final String section = page.substring(page.indexOf("\n## " + title + "\n") + 1).split("\n## ")[0];
            command.getCommandSpec().options().stream()
                .filter((option) -> !option.usageHelp() && !option.versionHelp())
                .filter((option) -> !section.contains("`" + option.longestName()))
                .forEach((option) -> missing.add(title + " lacks " + option.longestName()));
        }
        assertEquals(Set.of(), missing);
    }

    @Test
    void shouldExplainEveryCommand()
    {
        for (final String command : new String[]{"run", "throughput", "limits", "soak", "append", "gate", "calibrate"})
        {
            assertEquals(0, commandLine.execute(command, "--help"));
        }
        assertTrue(out.toString().contains("--rate"), out.toString());
    }
}
