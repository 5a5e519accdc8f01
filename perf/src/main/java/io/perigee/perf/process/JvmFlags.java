package io.perigee.perf.process;

import io.perigee.process.JavaCommand;
import io.perigee.server.input.TextFile;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static io.perigee.server.PerigeeServerContext.WARM_UP;

/**
 * Flags of the measured JVMs. Those of {@code scripts/perigee dev} come first. Perigee and its peers get the same,
 * except for the class archive and the compiler commands of Perigee's servers.
 */
public final class JvmFlags
{
    private static final List<String> COMMON = List.of(
        "-Xms256m", "-Xmx256m",
        "-XX:+PerfDisableSharedMem",
        "-XX:+ExitOnOutOfMemoryError",
        "-XX:+AlwaysPreTouch");
    private static final int MAX_LAUNCHER_LENGTH = 1024 * 1024;
    /** The function of a launcher whose flags only the members of a Raft group get. */
    private static final Pattern MEMBER_FLAGS = Pattern.compile("(?s)\\nprint_member_flags\\(\\).*?\\n}");
    private static final List<String> SERIAL = List.of("-XX:+UseSerialGC");
    private static final List<String> EPSILON = List.of("-XX:+UnlockExperimentalVMOptions", "-XX:+UseEpsilonGC");

    private final List<String> userFlags;
    private final String classPath;
    private final List<String> launcher;
    private final boolean isOwnBuild;
    /** The directory with the launcher of another build; null if its servers get no flags from it. */
    private final Path otherBin;

    public JvmFlags(final String userFlags)
    {
        this(split(userFlags), System.getProperty("java.class.path"), List.of(), true, null);
    }

    /**
     * Flags for another build.
     *
     * @param launcher words before {@code java}, such as {@code taskset -c 1}.
     */
    public JvmFlags(final String userFlags, final String classPath, final List<String> launcher)
    {
        this(split(userFlags), classPath, launcher, false, null);
    }

    private JvmFlags(
        final List<String> userFlags,
        final String classPath,
        final List<String> launcher,
        final boolean isOwnBuild,
        final Path otherBin)
    {
        this.otherBin = otherBin;
        this.isOwnBuild = isOwnBuild;
        this.classPath = classPath;
        this.launcher = launcher;
        this.userFlags = userFlags;
    }

    public boolean isOwnBuild()
    {
        return isOwnBuild;
    }

    /** The same with further words before {@code java}, and further flags; those of the user win. */
    public JvmFlags within(final List<String> prefix, final List<String> flags)
    {
        return new JvmFlags(Stream.concat(flags.stream(), userFlags.stream()).toList(), classPath,
            Stream.concat(prefix.stream(), launcher.stream()).toList(), isOwnBuild, otherBin);
    }

    /** The same with jars that hide those of this build. */
    public JvmFlags after(final String jars)
    {
        return new JvmFlags(userFlags, jars + File.pathSeparator + classPath, launcher, false, null);
    }

    /** The same with the compiler commands and flags that the launcher of a distribution gives its servers. */
    public JvmFlags compilingAs(final Path home)
    {
        return new JvmFlags(userFlags, classPath, launcher, isOwnBuild, home.resolve("bin").toAbsolutePath());
    }

    /** What the launcher adds for a server: its archive of classes, and commands and flags for the compiler. */
    private List<String> startFlags(final boolean isMember)
    {
        final List<String> own = Stream.concat(System.getProperty("perf.server.flags", "").lines(),
            isMember ? System.getProperty("perf.member.flags", "").lines() : Stream.empty()).toList();
        return isOwnBuild ? own : null == otherBin ? List.of() : flagsOf(otherBin, own, isMember);
    }

    /** The compiler commands beside another launcher, and those of this build's flags that it gives a server. */
    static List<String> flagsOf(final Path bin, final List<String> own, final boolean isMember)
    {
        final Path commands = bin.resolve("compiler-commands");
        final Path script = bin.resolve("perigee");
        final String text = Files.exists(script) ? TextFile.read(script, MAX_LAUNCHER_LENGTH).text() : "";
        final List<String> words =
            List.of((isMember ? text : MEMBER_FLAGS.matcher(text).replaceFirst("")).split("[\\s()]+"));
        return Stream.concat(Files.exists(commands) ? Stream.of("-XX:CompileCommandFile=" + commands) : Stream.empty(),
            own.stream().filter(words::contains)).toList();
    }

    /** Command line of a Perigee server. It warms up as this process is set to. */
    public List<String> server(final boolean isEpsilon, final List<String> own, final List<String> arguments)
    {
        final List<String> warmUp = isOwnBuild && WARM_UP.isConfigured() ?
            List.of("-D" + WARM_UP + "=" + System.getProperty(WARM_UP.name())) : List.of();
        final List<String> start = startFlags(arguments.contains("--members"));
        return command(isEpsilon, Stream.of(start, warmUp, own).flatMap(List::stream).toList(),
            Topology.MAIN_CLASS, arguments);
    }

    /** Flags of all JVMs of a run. */
    public List<String> common()
    {
        return Stream.of(COMMON, userFlags).flatMap(List::stream).toList();
    }

    /**
     * Command line of one JVM.
     *
     * @param isEpsilon whether it runs without a garbage collector.
     * @param own       flags of this JVM alone; those of the user win.
     */
    public List<String> command(
        final boolean isEpsilon, final List<String> own, final String mainClass, final List<String> arguments)
    {
        final List<String> flags =
            Stream.of(COMMON, isEpsilon ? EPSILON : SERIAL, own, userFlags).flatMap(List::stream).toList();
        return Stream.of(launcher, JavaCommand.of(classPath, flags, mainClass, arguments))
            .flatMap(List::stream).toList();
    }

    private static List<String> split(final String flags)
    {
        return flags.isBlank() ? List.of() : List.of(flags.trim().split("\\s+"));
    }
}
