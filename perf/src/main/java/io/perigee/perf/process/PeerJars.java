package io.perigee.perf.process;

import io.perigee.process.RunException;
import io.perigee.process.Shell;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Lets Maven fetch the jars of a peer, which Perigee does not ship, into the user's cache.
 */
public final class PeerJars
{
    /** In the place of a directory of jars. */
    public static final String FETCH = "maven";

    /** The start of the name of a jar that only RocketMQ 5 has. */
    public static final String ROCKETMQ = "rocketmq-broker-5";

    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    private PeerJars()
    {
    }

    /**
     * The directory of a peer's jars. The sides of a pair start together, and must not both fetch them.
     *
     * @param peer  {@code kafka}, {@code nats} or {@code rocketmq}.
     * @param given a directory, which is returned, or {@link #FETCH}.
     */
    public static synchronized String of(final String peer, final String given)
    {
        if (!FETCH.equals(given))
        {
            return given;
        }
        final String pom = TextFiles.resource("peers/" + peer + "/pom.xml");
        final String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        final Path home = (cache.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(cache))
            .resolve("perigee").resolve(peer + "-" + Integer.toHexString(pom.hashCode())).toAbsolutePath();
        // An interrupted download has no mark.
        if (!Files.exists(home.resolve("complete")))
        {
            if (!Shell.has("mvn"))
            {
                throw new RunException("Maven must fetch the jars of " + peer + ": install it, as with " +
                    "'apt install maven'");
            }
            System.err.println("fetching the jars of " + peer + " with Maven into " + home);
            TextFiles.replace(home.resolve("pom.xml"), pom);
            ShellSession.run("Maven, which fetches " + peer + ",", List.of(), "mvn -q -B", home, TIMEOUT);
            TextFiles.replace(home.resolve("complete"), "");
        }
        return home.resolve("target").resolve("lib").toString();
    }

    /**
     * Check that the directory of an option has a jar, and return it.
     *
     * @param directory empty if the option is absent.
     * @throws IllegalArgumentException if no name there has the prefix.
     */
    public static String check(final String option, final String directory, final String prefix)
    {
        if (!directory.isEmpty() && !has(new File(directory), prefix))
        {
            throw new IllegalArgumentException(
                option + " " + directory + " has no " + prefix + "*.jar; see docs/reference/perf.md");
        }
        return directory;
    }

    public static boolean has(final File directory, final String prefix)
    {
        final String[] jars = directory.list((parent, name) -> name.startsWith(prefix));
        return null != jars && jars.length > 0;
    }
}
