package io.perigee.faultlab.version;

import io.perigee.testkit.process.JavaCommand;
import io.perigee.testkit.process.Shell;
import org.agrona.IoUtil;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** A released version, built from the history of this clone and kept in {@code target}. */
record Release(Path checkout)
{
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration RUN_TIMEOUT = Duration.ofSeconds(40);

    /** Version 0.4, the first with services. */
    static Release fourth() throws IOException
    {
        return build("0.4", "2c0d6416");
    }

    static Release fifth() throws IOException
    {
        return build("0.5", "5682352d");
    }

    /** Skips the calling tests if the clone lacks the commit. */
    static Release build(final String name, final String commit) throws IOException
    {
        final boolean hasCommit = Shell.has("git") &&
            0 == Shell.execute(List.of("git", "cat-file", "-e", commit + "^{commit}"), RUN_TIMEOUT).exitCode();
        final String lack = "The tests with version " + name + " are skipped, because this clone lacks its commit " +
            commit + ": run 'git fetch --unshallow'.";
        if (!hasCommit)
        {
            System.out.println(lack);
        }
        assumeTrue(hasCommit, lack);

        final Path checkout = Path.of("target", "release-" + name).toAbsolutePath();
        // Test classes in other JVMs may need the same release.
        try (FileChannel lock = FileChannel.open(Path.of(checkout + ".lock"), CREATE, WRITE))
        {
            lock.lock();
            buildIfMissing(checkout, commit);
        }

        return new Release(checkout);
    }

    private static void buildIfMissing(final Path checkout, final String commit) throws IOException
    {
        final Path marker = checkout.resolve(commit);
        if (!Files.exists(marker))
        {
            IoUtil.delete(checkout.toFile(), true);
            final String archive = Files.createDirectories(checkout).resolve("source.tar").toString();
            run(List.of("git", "-C", "../..", "archive", "-o", archive, commit), RUN_TIMEOUT);
            run(List.of("tar", "-xf", archive, "-C", checkout.toString()), RUN_TIMEOUT);
            run(List.of("mvn", "-q", "-B", "-f", checkout.toString(), "-DskipTests", "-pl", "dist,examples", "-am",
                "package"), BUILD_TIMEOUT);
            Files.createFile(marker);
        }
    }

    Path distribution()
    {
        return checkout.resolve("dist/target/perigee");
    }

    /** Run one of its programs with its jars; returns the output. */
    String run(final List<String> flags, final String mainClass, final List<String> arguments)
    {
        return run(command(distribution() + "/lib/*", flags, mainClass, arguments), RUN_TIMEOUT);
    }

    /** The command line of one of its compiled programs, with the libraries of any version. */
    List<String> command(
        final String libraries, final List<String> flags, final String mainClass, final List<String> arguments)
    {
        final String classPath = checkout.resolve("examples/target/classes") + ":" + libraries;
        final List<String> all = new ArrayList<>(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        all.addAll(flags);

        return JavaCommand.of(classPath, all, mainClass, arguments);
    }

    private static String run(final List<String> command, final Duration timeout)
    {
        final Shell.Result result = Shell.execute(command, timeout);
        assertEquals(0, result.exitCode(), () -> String.join(" ", command) + "\n" + result.output());

        return result.output();
    }
}
