package io.perigee.faultlab.mutants;

import io.perigee.faultlab.experiment.SkippedException;
import io.perigee.testkit.process.Shell;
import io.perigee.testkit.process.TemporaryDirectory;
import org.agrona.IoUtil;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/**
 * A copy of the sources for planted bugs. Only the modules of a patch are compiled, into a directory that comes first
 * on the class path. Used by one thread.
 */
final class MutantTree implements AutoCloseable
{
    private static final String SOURCES = "src/main/java";

    private final Path checkout;
    private final TemporaryDirectory temporary;
    private final Path directory;
    private final JavaCompiler compiler;

    /**
     * Create an empty copy.
     *
     * @param checkout to copy from.
     * @throws SkippedException if there is no compiler or no {@code patch}.
     */
    MutantTree(final Path checkout)
    {
        this.checkout = checkout;
        compiler = ToolProvider.getSystemJavaCompiler();
        if (null == compiler)
        {
            throw new SkippedException("a JDK (this Java has no compiler)");
        }
        if (!Shell.has("patch"))
        {
            throw new SkippedException("the command patch");
        }
        temporary = new TemporaryDirectory("mutants");
        directory = temporary.resolve("tree");
    }

    /**
     * Plant a bug into fresh sources.
     *
     * @return directory of the changed classes.
     * @throws IOException if files cannot be copied.
     */
    Path plant(final Mutant mutant) throws IOException
    {
        IoUtil.delete(directory.toFile(), true);
        Files.createDirectories(directory);
        final Set<String> modules = modulesOf(mutant.patch());
        for (final String module : modules)
        {
            copy(checkout.resolve(module).resolve(SOURCES), directory.resolve(module).resolve(SOURCES));
        }
        final Shell.Result patched = Shell.execute(
            List.of("patch", "-p1", "-F0", "-s", "-f", "-d", directory.toString(), "-i", mutant.patch().toString()),
            Duration.ofMinutes(1));
        if (0 != patched.exitCode())
        {
            throw new AssertionError(mutant.name() + " does not apply: " + patched.output());
        }

        final Path classes = Files.createDirectories(directory.resolve("classes"));
        final List<String> args = new ArrayList<>(List.of(
            "-nowarn", "-proc:none", "-parameters", "-d", classes.toString(), "-cp",
            System.getProperty("java.class.path")));
        for (final String module : modules)
        {
            addSources(directory.resolve(module).resolve(SOURCES), args);
        }
        final ByteArrayOutputStream messages = new ByteArrayOutputStream();
        if (0 != compiler.run(null, messages, messages, args.toArray(new String[0])))
        {
            throw new AssertionError(
                mutant.name() + " does not compile: " + messages.toString(StandardCharsets.UTF_8));
        }
        return classes;
    }

    @Override
    public void close()
    {
        temporary.close();
    }

    private static Set<String> modulesOf(final Path patch) throws IOException
    {
        final Set<String> modules = new TreeSet<>();
        for (final String line : Files.readAllLines(patch))
        {
            if (line.startsWith("+++ b/"))
            {
                modules.add(line.substring("+++ b/".length()).split("/")[0]);
            }
        }
        if (modules.isEmpty())
        {
            throw new AssertionError(String.format(Locale.ROOT, "%s changes nothing", patch));
        }
        return modules;
    }

    private static void copy(final Path from, final Path to) throws IOException
    {
        try (Stream<Path> files = Files.walk(from))
        {
            for (final Path file : (Iterable<Path>)files::iterator)
            {
                final Path target = to.resolve(from.relativize(file).toString());
                if (Files.isDirectory(file))
                {
                    Files.createDirectories(target);
                }
                else
                {
                    Files.copy(file, target, StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
        }
    }

    private static void addSources(final Path directory, final List<String> args) throws IOException
    {
        try (Stream<Path> files = Files.walk(directory))
        {
            files.map(Path::toString).filter((name) -> name.endsWith(".java")).forEach(args::add);
        }
    }
}
