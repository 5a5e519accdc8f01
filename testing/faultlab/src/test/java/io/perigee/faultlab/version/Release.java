package io.perigee.faultlab.version;

import io.perigee.process.Shell;
import org.agrona.IoUtil;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Version 0.6, built from the history of this clone with today's Aeron, and kept in {@code target}.
 * {@code -Drelease.checkout=DIRECTORY} names a checkout of it that is built already.
 */
record Release(Path checkout)
{
    private static final String COMMIT = "428a7a2ca";
    private static final List<String> MODULES =
        List.of("settings", "journal", "transport-aeron", "client", "core", "gateway", "server");
    private static final Pattern AERON_VERSIONS = Pattern.compile("<((?:aeron|agrona|sbe)\\.version)>([^<]+)");
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration RUN_TIMEOUT = Duration.ofSeconds(40);

    /** Skips the calling tests if the clone lacks the commit. */
    static Release build() throws IOException
    {
        final String built = System.getProperty("release.checkout");
        if (null != built)
        {
            return new Release(Path.of(built).toAbsolutePath());
        }

        final boolean hasCommit = Shell.has("git") &&
            0 == Shell.execute(List.of("git", "cat-file", "-e", COMMIT + "^{commit}"), RUN_TIMEOUT).exitCode();
        final String lack = "The tests with version 0.6 are skipped, because this clone lacks its commit " + COMMIT +
            ": run 'git fetch --unshallow'.";
        if (!hasCommit)
        {
            System.out.println(lack);
        }
        assumeTrue(hasCommit, lack);

        final Path checkout = Path.of("target", "release-0.6").toAbsolutePath();
        // Test classes in other JVMs may need the same release.
        try (FileChannel lock = FileChannel.open(Path.of(checkout + ".lock"), CREATE, WRITE))
        {
            lock.lock();
            buildIfMissing(checkout);
        }

        return new Release(checkout);
    }

    /** Its own jars and today's libraries, as a class path. */
    String libraries()
    {
        final Stream<String> own =
            MODULES.stream().map((name) -> checkout + "/" + name + "/target/perigee-" + name + "-0.6.0.jar");
        final Stream<String> others = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter((entry) -> entry.endsWith(".jar") && !new File(entry).getName().startsWith("perigee-"));

        return Stream.concat(own, others).collect(Collectors.joining(File.pathSeparator));
    }

    /** Its compiled examples. */
    Path examples()
    {
        return checkout.resolve("examples/target/classes");
    }

    private static void buildIfMissing(final Path checkout) throws IOException
    {
        final Path marker = checkout.resolve(COMMIT);
        if (!Files.exists(marker))
        {
            IoUtil.delete(checkout.toFile(), true);
            final String archive = Files.createDirectories(checkout).resolve("source.tar").toString();
            run(List.of("git", "-C", "../..", "archive", "-o", archive, COMMIT), RUN_TIMEOUT);
            run(List.of("tar", "-xf", archive, "-C", checkout.toString()), RUN_TIMEOUT);
            // This test calls a method that only its own Aeron has.
            Files.delete(checkout.resolve(
                "transport-aeron/src/test/java/io/perigee/transport/aeron/driver/AeronVersionsTest.java"));
            final List<String> build = new ArrayList<>(List.of("mvn", "-q", "-B", "-f", checkout.toString(),
                "-DskipTests", "-pl", "server,examples", "-am", "package"));
            AERON_VERSIONS.matcher(Files.readString(Path.of("../../pom.xml"))).results()
                .forEach((version) -> build.add("-D" + version.group(1) + "=" + version.group(2)));
            run(build, BUILD_TIMEOUT);
            Files.createFile(marker);
        }
    }

    private static void run(final List<String> command, final Duration timeout)
    {
        final Shell.Result result = Shell.execute(command, timeout);
        assertEquals(0, result.exitCode(), () -> String.join(" ", command) + "\n" + result.output());
    }
}
