package io.perigee.faultlab.mutants;

import io.perigee.faultlab.experiment.SkippedException;
import io.perigee.process.Shell;
import io.perigee.process.TemporaryDirectory;
import org.agrona.IoUtil;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/**
 * A copy of the sources for planted bugs. Only the files of a patch are compiled, into a directory that comes first
 * on the class path. So a patch must not change a signature or a constant that other files use. Used by one thread.
 */
final class MutantTree implements AutoCloseable
{
    private static final String PATCHED_FILE = "+++ b/";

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
        final List<String> files = filesOf(mutant.patch());
        for (final String file : files)
        {
            Files.createDirectories(directory.resolve(file).getParent());
            Files.copy(checkout.resolve(file), directory.resolve(file));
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
        files.forEach((file) -> args.add(directory.resolve(file).toString()));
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

    private static List<String> filesOf(final Path patch) throws IOException
    {
        final List<String> files = Files.readAllLines(patch).stream().filter((line) -> line.startsWith(PATCHED_FILE))
            .map((line) -> line.substring(PATCHED_FILE.length()).split("\t")[0]).distinct().toList();
        if (files.isEmpty())
        {
            throw new AssertionError(patch + " changes nothing");
        }
        return files;
    }
}
