package io.perigee.perf.gate;

import io.perigee.perf.process.ShellSession;
import io.perigee.perf.process.TextFiles;
import io.perigee.process.RunException;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.BuildVersion;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the Maven project of a side brings. A release refuses the clients of another protocol, so a side whose client
 * has another version than the gate gets the broker of that version too.
 *
 * @param classPath the classes of all modules, and their dependencies; empty without a project.
 * @param server    the jars of the side's broker; empty for those of the gate.
 */
record ProjectJars(String classPath, String server)
{
    static final ProjectJars NONE = new ProjectJars("", "");

    private static final String PLUGIN = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0";
    private static final Pattern CLIENT = Pattern.compile("/perigee-client/([\\w.+-]+)/perigee-client-");
    private static final String SERVER_POM = """
        <project>
          <modelVersion>4.0.0</modelVersion>
          <groupId>io.perigee</groupId>
          <artifactId>gate-broker</artifactId>
          <version>1</version>
          <dependencies>
            <dependency>
              <groupId>io.perigee</groupId>
              <artifactId>perigee-server</artifactId>
              <version>%s</version>
            </dependency>
          </dependencies>
        </project>
        """;

    /**
     * Compile the project in a directory, if there is one.
     *
     * @throws RunException if Maven fails.
     */
    static ProjectJars of(final Path directory, final PrintWriter progress)
    {
        if (!Files.exists(directory.resolve("pom.xml")))
        {
            return NONE;
        }
        // A module that an earlier run has built may be gone.
        final String name = "gate-" + ProcessHandle.current().pid() + ".jars";
        // A module may depend on the tests of another one.
        maven(directory, "test-compile " + PLUGIN + ":build-classpath -Dmdep.outputFile=target/" + name);
        final List<String> classes = new ArrayList<>();
        final List<String> jars = new ArrayList<>();
        String server = null;
        for (final Path list : find(directory, name))
        {
            classes.add(list.resolveSibling("classes").toString());
            final String text = take(list);
            jars.addAll(List.of(text.split(File.pathSeparator)));
            final Matcher client = CLIENT.matcher(text);
            if (null == server && client.find())
            {
                server = server(directory, list.getParent(), client.group(1), progress);
            }
        }
        return new ProjectJars(String.join(File.pathSeparator, Stream.concat(classes.stream(), jars.stream())
            .filter((entry) -> !entry.isEmpty()).distinct().toList()), null == server ? "" : server);
    }

    /** @param target directory of the module that has the client, and so the repository of that version. */
    private static String server(
        final Path directory, final Path target, final String version, final PrintWriter progress)
    {
        if (BuildVersion.current().equals(version))
        {
            return "";
        }
        final String artifact = "io.perigee:perigee-server:" + version;
        final Path pom = target.resolve("gate-broker").resolve("pom.xml");
        TextFiles.replace(pom, SERVER_POM.formatted(version));
        try
        {
            maven(directory, "-N -f \"$POM\" " + PLUGIN + ":get -Dartifact=" + artifact,
                "POM=" + target.resolveSibling("pom.xml"));
            // The second project does not name the repository, so Maven must not ask where a local jar came from.
            maven(directory, "-f \"$POM\" " + PLUGIN + ":build-classpath -Dmdep.outputFile=jars " +
                "-Daether.enhancedLocalRepository.trackingFilename=gate.repositories", "POM=" + pom);
        }
        catch (final RunException ex)
        {
            progress.println("Maven did not get " + artifact + ", so this side has the gate's broker. If that " +
                "refuses the client, add the repository of that version's tarball to pom.xml.");
            return "";
        }
        progress.println("this side has the client and the broker of Perigee " + version);
        return take(pom.resolveSibling("jars"));
    }

    private static void maven(final Path directory, final String arguments, final String... variables)
    {
        ShellSession.run("Maven in " + directory.normalize(),
            Stream.concat(Stream.of("env"), Stream.of(variables)).toList(),
            (Files.exists(directory.resolve("mvnw")) ? "sh mvnw" : "mvn") + " -B -q " + arguments, directory,
            Build.TIMEOUT);
    }

    private static List<Path> find(final Path directory, final String name)
    {
        try (Stream<Path> files = Files.walk(directory.toRealPath()))
        {
            return files.filter((file) -> file.endsWith(name)).sorted().toList();
        }
        catch (final IOException | UncheckedIOException ex)
        {
            throw new RunException("cannot search " + directory + " for the modules of Maven: " + ex.getMessage(), ex);
        }
    }

    private static String take(final Path file)
    {
        final String text = TextFile.read(file).text().strip();
        file.toFile().delete();
        return text;
    }
}
