package io.perigee.server.command;

import io.perigee.process.Await;
import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A cluster on this machine, started by a launcher as users have one.
 */
@Tag("system")
@Timeout(240)
class ClusterSystemTest
{
    private static final Pattern COMMAND_AND_OUTPUT = Pattern.compile("(?m)^\\$ perigee (.*)\n([^$`]*)");
    private static final Pattern ARGUMENT = Pattern.compile("'[^']*'|\\S+");

    @TempDir
    private Path directory;
    private Path launcher;

    @BeforeEach
    void createLauncher() throws IOException
    {
        final List<String> java = ChildCommand.java(List.of("perigee.broker.idle.strategy=backoff"));
        launcher = Files.writeString(directory.resolve("perigee"), "#!/bin/sh\nexec '" + java.get(0) +
            "' $PERIGEE_JVM_OPTS '" + String.join("' '", java.subList(1, java.size())) + "' \"$@\"\n");
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    }

    @AfterEach
    void stop()
    {
        run(ExitCode.OK, "cluster", "stop", "--dir", cluster());
    }

    @Test
    @Tag("long")
    void shouldKillAndRestartBrokers() throws Exception
    {
        final List<String> started = start("--nameservers", "2", "--brokers", "2");
        assertEquals(List.of("n1 running", "n2 running", "b1 running", "b2 running"), states(started));
        final String variable = started.get(5);
        assertTrue(variable.startsWith("Try:  export NAMESRV_ADDR=127.0.0.1:"), variable);
        final String nameServers = variable.substring(variable.indexOf('=') + 1);
        while (!run(ExitCode.OK, "cluster", "-n", nameServers, "--interval", "1ms").out().contains("b2"))
        {
            Thread.onSpinWait();
        }
        run(ExitCode.OK, "topics", "create", "orders", "-n", nameServers);
        run(ExitCode.OK, "pub", "orders", "hello", "--broker", "b1", "-n", nameServers);
        final List<String> brokers = run(ExitCode.OK, "cluster", "-n", nameServers, "--interval", "1ms").lines();
        assertTrue(brokers.get(1).matches(
            "b1 +DefaultCluster +master +127\\.0\\.0\\.1:\\d+ +1\\.0 +1 +1 +0 +0  active"), brokers::toString);

        assertEquals(List.of("killed b1"), run(ExitCode.OK, "cluster", "kill", "b1", "--dir", cluster()).lines());
        final List<String> status = run(ExitCode.OK, "cluster", "status", "--dir", cluster()).lines();
        assertEquals(List.of("n1 running", "n2 running", "b1 dead", "b2 running"), states(status));
        assertTrue(run(ExitCode.USAGE, "cluster", "kill", "b1", "--dir", cluster()).err()
            .startsWith("error PG-0003: b1 does not run"));
        final Commands.Result incomplete = run(ExitCode.PARTIAL, "cluster", "-n", nameServers, "--interval", "1ms");
        assertTrue(incomplete.lines().get(1).endsWith("silent"), incomplete.out());
        assertEquals("broker b1 did not answer" + System.lineSeparator(), incomplete.err());

        final List<String> restarted = start();
        assertEquals(states(started), states(restarted));
        assertEquals(cells(started.get(4)), cells(restarted.get(4)));
        assertNotEquals(cells(started.get(3)), cells(restarted.get(3)));
        assertEquals("hello\n", run(ExitCode.OK, "sub", "orders", "--until", "end", "--raw", "-n", nameServers).out());

        run(ExitCode.OK, "cluster", "stop", "--dir", cluster());
        assertEquals(List.of("n1 dead", "n2 dead", "b1 dead", "b2 dead"),
            states(run(ExitCode.OK, "cluster", "status", "--dir", cluster()).lines()));
    }

    @Test
    @Tag("long")
    void shouldSecureARaftGroupAndKeepItSoAfterARestart() throws Exception
    {
        final String nameServer = start("--secure", "--nameservers", "1", "--replicas", "3").get(5).split("=")[1];
        final String access = cluster() + "/access";
        run(ExitCode.OK, "access", "apply", access + "/policy.conf", "-n", nameServer);

        run(ExitCode.OK, "cluster", "kill", "b1-2", "--dir", cluster());
        run(ExitCode.PARTIAL, "access", "status", "--dir", access, "-n", nameServer);
        start();
        run(ExitCode.OK, "cluster", "health", "--wait", "30s", "-n", nameServer);

        final List<String> status = run(ExitCode.OK, "access", "status", "--dir", access, "-n", nameServer).lines();
        assertEquals(3, status.stream().filter((line) -> line.matches(".* required +1 .*")).count(), status::toString);
    }

    @Test
    @Tag("long")
    void shouldKeepTheGatewayOfASecureClusterAtItsAddress() throws Exception
    {
        final List<String> started = start("--secure", "--gateway", "--nameservers", "1", "--brokers", "2");
        assertEquals(List.of("n1 running", "b1 running", "b2 running", "g1 running"), states(started));
        assertTrue(started.get(5).contains("gateway 127.0.0.1:"), started::toString);
        final String hints = String.join("\n", started);
        assertTrue(hints.contains("NAMESRV_ADDR=" + started.get(5).split(" ")[1] + " java"), hints);
        assertTrue(hints.contains("gateway.secrets"), hints);

        run(ExitCode.OK, "cluster", "kill", "g1", "--dir", cluster());
        final List<String> restarted = start("--brokers", "2");
        assertEquals(states(started), states(restarted));
        assertEquals(started.get(5), restarted.get(5));

        final Path log = Path.of(cluster(), "g1.log");
        Await.until(() -> Files.readString(log).contains("serving broker b2"));
        assertFalse(Files.readString(log).contains("may move the port"));
    }

    @Test
    @Tag("long")
    void shouldRunTheTutorial() throws Exception
    {
        final Matcher step = COMMAND_AND_OUTPUT.matcher(Files.readString(Path.of("..", "docs", "tutorial.md")));
        String nameServer = null;
        while (step.find())
        {
            final String command = step.group(1);
            final List<String> printed;
            if (command.startsWith("cluster start"))
            {
                printed = start(arguments(command.substring("cluster start".length())));
                nameServer = printed.get(5).split("=")[1];
            }
            else
            {
                final String target =
                    command.matches("cluster (kill|stop).*") ? " --dir '" + cluster() + "'" : " -n " + nameServer;
                printed = run(ExitCode.OK, arguments(command + target)).lines();
            }
            assertPrintedInOrder(step.group(2), printed);
        }
    }

    private static String[] arguments(final String line)
    {
        return ARGUMENT.matcher(line).results().map((word) -> word.group().replace("'", "")).toArray(String[]::new);
    }

    /** A page may leave lines out, and has three dots for any text. */
    private static void assertPrintedInOrder(final String shown, final List<String> printed)
    {
        final Iterator<String> rest = printed.iterator();
        for (final String line : shown.lines().toList())
        {
            do
            {
                assertTrue(rest.hasNext(), () -> "no '" + line + "' in " + printed);
            }
            while (!rest.next().matches(Pattern.quote(line).replace("...", "\\E.*\\Q")));
        }
    }

    /** Without the padding, which depends on the process ids of the other rows. */
    private static List<String> cells(final String row)
    {
        return List.of(row.split(" +"));
    }

    /** Names and states of the four servers. */
    private static List<String> states(final List<String> lines)
    {
        return lines.subList(1, 5).stream().map((line) -> line.replaceFirst("^(\\w+) +(\\w+) .*", "$1 $2")).toList();
    }

    private List<String> start(final String... options) throws Exception
    {
        final String[] arguments = new String[options.length + 4];
        System.arraycopy(new String[]{"cluster", "start", "--dir", cluster()}, 0, arguments, 0, 4);
        System.arraycopy(options, 0, arguments, 4, options.length);
        try (ChildCommand command =
            ChildCommand.start(directory, List.of("perigee.command=" + launcher), arguments))
        {
            assertEquals(ExitCode.OK, command.awaitExit(), command::errors);
            return command.lines();
        }
    }

    private String cluster()
    {
        return directory.resolve("servers").toString();
    }

    private static Commands.Result run(final int exitCode, final String... arguments)
    {
        return Commands.run(arguments).expect(exitCode);
    }
}
