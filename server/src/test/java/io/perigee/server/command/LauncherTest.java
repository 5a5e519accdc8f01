package io.perigee.server.command;

import io.perigee.server.terminal.ShutdownSignal;
import io.perigee.server.terminal.Terminal;
import io.perigee.server.terminal.UserErrors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs scripts/perigee in a distribution whose Java prints its umask and its arguments.
 */
class LauncherTest
{
    private static final Path SCRIPTS = Path.of("..", "scripts");
    private static final List<String> OPTION_VARIABLES =
        List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "PERIGEE_JVM_OPTS", "_JAVA_OPTIONS");
    private static final String INLINE_LIMIT = " -XX:MaxInlineLevel=";

    private final Map<String, String> variables = new HashMap<>();

    @TempDir
    private Path directory;

    @Test
    void shouldStartServersWithFlagsAndAccess() throws IOException
    {
        install();
        final List<String> verbs = serverVerbs();
        assertTrue(verbs.containsAll(List.of("broker", "demo", "dev")), verbs::toString);
        for (final String verb : verbs)
        {
            final String started = start(verb);
            assertTrue(started.startsWith("0007 "), started);
            assertTrue(started.contains(" -Dperigee.driver.access=group "), started);
            assertTrue(started.contains(" -XX:+PerfDisableSharedMem "), started);
            assertTrue(started.endsWith(" " + PerigeeCommand.class.getName() + " " + verb), started);
        }
    }

    @Test
    void shouldLimitInliningOnlyForAMemberOnFewCores() throws IOException
    {
        install();
        final Path nproc = Files.writeString(directory.resolve("java/bin/nproc"), "#!/bin/sh\necho 4\n");
        Files.setPosixFilePermissions(nproc, PosixFilePermissions.fromString("rwx------"));
        final String member =
            Files.writeString(directory.resolve("a b"), "\uFEFFperigee.raft { members : \"1=h:1\" }\r\n").toString();
        final String alone = Files.writeString(directory.resolve("c"), "#perigee.raft.members = 1=h:1\n").toString();

        assertTrue(start("broker", "--members", "1=h:1").contains(INLINE_LIMIT));
        assertTrue(start("broker", "--config", member).contains(INLINE_LIMIT));
        assertTrue(start("broker", "--config=" + member).contains(INLINE_LIMIT));
        assertFalse(start("broker", "--config", alone).contains(INLINE_LIMIT));
        assertFalse(start("broker", "--config", "missing").contains(INLINE_LIMIT));
        Files.writeString(nproc, "#!/bin/sh\necho 5\n");
        assertFalse(start("broker", "--members", "1=h:1").contains(INLINE_LIMIT));
    }

    @Test
    void shouldAnswerVersionInPlaceOfJmh() throws IOException
    {
        install();
        assertTrue(start("jmh", "-V").endsWith(" io.perigee.perf.PerfCommand -V"));
        assertTrue(start("jmh", "-v").endsWith(" org.openjdk.jmh.Main -v"));
    }

    @Test
    void shouldEndAndKeepNoArchiveWhenItsCreationIsInterrupted() throws IOException
    {
        install();
        // A JVM that gets a signal still writes the classes that it has.
        Files.writeString(directory.resolve("java/bin/java"), """
            #!/usr/bin/env bash
            for flag; do [[ $flag == -XX:ArchiveClassesAtExit=* ]] && touch "${flag#*=}" && exit 130; done
            echo started
            """);

        assertEquals("", start(130, "broker"));
        assertEquals("", start(130, "topics"));
        assertEquals(List.of(), List.of(directory.resolve("lib").toFile().list()));
    }

    @Test
    void shouldTryOnceToWriteAnArchive() throws IOException
    {
        install();
        Files.writeString(directory.resolve("java/bin/java"), """
            #!/usr/bin/env bash
            [[ $* == *ArchiveClassesAtExit* ]] && echo "tried$JAVA_TOOL_OPTIONS" >> "$JAVA_HOME/tries" && exit 1
            echo "$*"
            """);
        variables.put("JAVA_TOOL_OPTIONS", "-javaagent:exporter.jar");

        assertFalse((start("topics") + start("topics")).contains("SharedArchiveFile"));
        assertEquals(List.of("tried"), Files.readAllLines(directory.resolve("java/tries")));
    }

    @ParameterizedTest
    @CsvSource({
        "-XX:+UseG1GC,UseSerialGC,-Xmx1g", "-XX:MaxRAMPercentage=75,-Xm,UseSerialGC", "-Xmx64m,-Xmx1g,-Xms67108864",
        "-Xms2g,-Xms256m,-Xmx2147483648", "-XX:-ExitOnOutOfMemoryError -XX:+UseGCOverheadLimit,+ExitOn,UseSerialGC"})
    void shouldLetEachVariableReplaceDefaults(final String options, final String absent, final String present)
        throws IOException
    {
        install();
        for (final String variable : OPTION_VARIABLES)
        {
            variables.clear();
            variables.put(variable, "-Da=b\n" + options);
            final String started = start("dev");
            assertTrue(started.contains(present) && !started.contains(absent), variable + ": " + started);
        }
    }

    @Test
    void shouldReadFilesOfOptionsAndKeepTheLastCollector() throws IOException
    {
        install();
        variables.put("JDK_JAVA_OPTIONS",
            "@" + Files.writeString(directory.resolve("options"), "# -Xmx2g\r\n\"-XX:+UseG1GC\"\r\n"));
        variables.put("PERIGEE_JVM_OPTS", "-XX:+UseZGC");

        final String started = start("dev");
        assertTrue(started.contains(" -XX:-UseG1GC -XX:+UseZGC ") && started.contains(" -Xmx1g "), started);
    }

    @ParameterizedTest
    @CsvSource({
        "0::/pod/app,pod/memory.max,1073741824,-Xms256m -Xmx512m", "0::/,memory.max,268435456,-Xms128m -Xmx128m",
        "0::/pod/app,pod/app/memory.max,max,-Xms256m -Xmx1g", "0::/,memory.max,1610612736,-Xms256m -Xmx1g",
        "4:memory:/docker/a,memory/memory.limit_in_bytes,1342177280,-Xms256m -Xmx768m",
        "4:memory:/,memory/memory.limit_in_bytes,9223372036854771712,-Xms256m -Xmx1g"})
    void shouldFitTheDefaultHeapToTheMemoryLimit(
        final String cgroup, final String file, final String limit, final String heap) throws IOException
    {
        install();
        write("proc/self/cgroup", "5:cpu:/other\n" + cgroup + "\n");
        write("sys/fs/cgroup/pod/app/memory.max", "8589934592\n");
        write("sys/fs/cgroup/" + file, limit + "\n");

        final String started = start("dev");
        assertTrue(started.startsWith("0007 ") && started.contains(" " + heap + " "), started);
    }

    @Test
    void shouldWarnOfAHeapAboveTheMemoryLimitAndTellTheDoctor() throws IOException
    {
        install();
        write("proc/self/cgroup", "0::/\n");
        write("sys/fs/cgroup/memory.max", "1073741824\n");
        assertTrue(start("doctor").contains(" -Dperigee.memory.limit=1073741824 -Dperigee.memory.heap=536870912"));

        for (final String option : List.of("-Xmx2g", "-Xms2g"))
        {
            variables.put("JAVA_TOOL_OPTIONS", option);
            final List<String> lines = start("relay").lines().toList();
            assertEquals("warning PG-0008: the heap of 2048 MiB does not fit the container's memory limit of 1024 " +
                "MiB, so Linux can kill this process: raise the limit, or lower -Xmx and -Xms to 512m", lines.get(0));
            assertTrue(lines.get(1).endsWith(" relay"), lines::toString);
            assertTrue(start("doctor").contains(" -Dperigee.memory.heap=2147483648"));
        }
        variables.put("PERIGEE_JVM_OPTS", "-Xms256m -Xmx512m");
        assertFalse(start("relay").contains("warning"));
    }

    @ParameterizedTest
    @CsvSource({
        "-XX:MaxRAMPercentage=100,1073741824,true", "-Xmx1t,1099511627776,true",
        "-XX:MaxRAMPercentage=100 -XX:MaxRAMPercentage=75.0,805306368,false",
        "-Xmx256m -XX:MaxRAMPercentage=100,268435456,false"})
    void shouldCheckTheHeapInEachNotation(final String options, final long heapBytes, final boolean warns)
        throws IOException
    {
        install();
        write("proc/self/cgroup", "0::/\n");
        write("sys/fs/cgroup/memory.max", "1073741824\n");
        variables.put("PERIGEE_JVM_OPTS", options);

        final String doctor = start("doctor");
        assertTrue(doctor.contains(" -Dperigee.memory.heap=" + heapBytes + " "), doctor);
        assertEquals(warns, start("relay").startsWith("warning PG-0008"));
    }

    private void write(final String file, final String text) throws IOException
    {
        Files.createDirectories(directory.resolve(file).getParent());
        Files.writeString(directory.resolve(file), text);
    }

    /** The verbs that start a media driver. */
    private static List<String> serverVerbs()
    {
        final Terminal terminal =
            new Terminal(InputStream.nullInputStream(), System.out, System.err, new ShutdownSignal());
        return PerigeeCommand.commandLine(terminal, new UserErrors(terminal)).getSubcommands().entrySet().stream()
            .filter((verb) -> null != verb.getValue().getCommandSpec().findOption("--aeron-dir"))
            .map((verb) -> verb.getKey())
            .toList();
    }

    private void install() throws IOException
    {
        for (final String folder : new String[]{"scripts", "lib", "java/bin"})
        {
            Files.createDirectories(directory.resolve(folder));
        }
        Files.copy(SCRIPTS.resolve("perigee"), directory.resolve("scripts/perigee"));
        // The launcher sees the cgroups of the test, and not those of the machine.
        Files.writeString(directory.resolve("scripts/java.sh"), Files.readString(SCRIPTS.resolve("support/java.sh"))
            .replace("/proc/self/", directory + "/proc/self/").replace("/sys/fs/", directory + "/sys/fs/"));
        Files.writeString(directory.resolve("java/release"), "JAVA_VERSION=\"25.0.1\"\n");
        final Path java = Files.writeString(
            directory.resolve("java/bin/java"), "#!/usr/bin/env bash\necho \"$(umask) $*\"\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
    }

    private String start(final String... arguments) throws IOException
    {
        return start(0, arguments);
    }

    private String start(final int exitCode, final String... arguments) throws IOException
    {
        final ProcessBuilder builder =
            new ProcessBuilder("bash", directory.resolve("scripts/perigee").toString()).redirectErrorStream(true);
        builder.command().addAll(List.of(arguments));
        builder.environment().put("JAVA_HOME", directory.resolve("java").toString());
        builder.environment().put("PATH", directory.resolve("java/bin") + ":" + System.getenv("PATH"));
        builder.environment().put("PERIGEE_ACCESS", "group");
        builder.environment().keySet().removeAll(OPTION_VARIABLES);
        builder.environment().putAll(variables);
        final Process process = builder.start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertEquals(exitCode, process.onExit().join().exitValue(), output);
        return output;
    }
}
