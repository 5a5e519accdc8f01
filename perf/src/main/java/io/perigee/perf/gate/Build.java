package io.perigee.perf.gate;

import io.perigee.perf.process.ShellSession;
import io.perigee.perf.process.Workspace;
import io.perigee.process.RunException;
import io.perigee.process.Shell;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * One side of a comparison.
 *
 * @param role      {@code baseline} or {@code candidate}.
 * @param label     as the user named it, with its commit if it has one.
 * @param directory an absolute path.
 */
public record Build(String role, String label, Path directory)
{
    static final Duration TIMEOUT = Duration.ofHours(1);

    private static final String GIT_PREFIX = "git:";
    private static final Duration GIT_TIMEOUT = Duration.ofMinutes(5);

    /**
     * A side in a directory.
     *
     * @throws IllegalArgumentException if there is no such directory.
     */
    public static Build of(final String role, final Path directory)
    {
        if (!Files.isDirectory(directory))
        {
            throw new IllegalArgumentException("the " + role + " " + directory + " is not a directory");
        }
        final String commit = git(directory, "describe", "--always", "--dirty", "--abbrev=12", "--exclude=*");
        return new Build(role, directory + (null == commit ? "" : " (" + commit + ")"), directory.toAbsolutePath());
    }

    /**
     * The baseline of this candidate.
     *
     * @param text     a directory, or {@code git:REV} of the candidate's repository, which is copied to the workspace.
     * @param scenario file. If the revision is older than it, the copy gets the files beside it that it lacks.
     * @throws IllegalArgumentException if there is no such directory or revision.
     */
    public Build baseline(final String text, final Path scenario, final Workspace workspace)
    {
        if (!text.startsWith(GIT_PREFIX))
        {
            return of("baseline", Path.of(text));
        }

        final String revision = text.substring(GIT_PREFIX.length());
        final String commit =
            git(directory, "rev-parse", "--short=12", "--verify", "--end-of-options", revision + "^{commit}");
        if (null == commit)
        {
            throw new IllegalArgumentException("git finds no commit '" + revision + "' in the repository of " +
                directory.normalize() + ": commit or fetch it, or name a directory");
        }
        final Path root = workspace.newDirectory(null, "baseline");
        final String archive = workspace.newDirectory(null, "archive").resolve("tree.tar").toAbsolutePath().toString();
        final String repository = git(directory, "rev-parse", "--show-toplevel");
        Shell.run(List.of("git", "-C", repository, "archive", "-o", archive, commit));
        Shell.run(List.of("tar", "-xf", archive, "-C", root.toString()));
        final Path copy = root.resolve(git(directory, "rev-parse", "--show-prefix")).toAbsolutePath();
        if (!Files.isDirectory(copy))
        {
            throw new IllegalArgumentException(text + " does not have the directory " + root.relativize(copy));
        }
        final Path file = directory.normalize().relativize(scenario.toAbsolutePath().normalize());
        if (file.getNameCount() > 1 && !file.startsWith("..") && !Files.exists(copy.resolve(file)))
        {
            Shell.run(List.of("sh", "-c", "tar -C \"$1\" -c \"./$3\" | tar -C \"$2\" -x --skip-old-files", "sh",
                directory.toString(), copy.toString(), file.getParent().toString()));
        }
        return new Build("baseline", text + " (" + commit + ")", copy);
    }

    /**
     * Get the jars of this side, and run the build command of a scenario.
     *
     * @throws RunException if it fails.
     */
    public void make(final Scenario scenario, final PrintWriter progress)
    {
        progress.println("building the " + role + " " + label);
        final String jars = scenario.load().prepare(directory, progress);
        if (!scenario.build().isEmpty())
        {
            ShellSession.run("the build of the " + role + " " + label, CommandLoad.environment(jars), scenario.build(),
                directory, TIMEOUT);
        }
    }

    /** The last line that git prints, after any warnings; null if it fails or is not installed. */
    private static String git(final Path directory, final String... arguments)
    {
        final List<String> command =
            Stream.concat(Stream.of("git", "-C", directory.toString()), Stream.of(arguments)).toList();
        final Shell.Result result = Shell.has("git") ? Shell.execute(command, GIT_TIMEOUT) : null;
        return null == result || 0 != result.exitCode() ? null : result.output().lines().reduce("", (a, b) -> b);
    }
}
