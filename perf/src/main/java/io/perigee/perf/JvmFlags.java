package io.perigee.perf;

import io.perigee.perf.process.JavaCommand;

import java.util.List;
import java.util.stream.Stream;

/**
 * Flags of the measured JVMs. Perigee and raw Aeron get the same, and those of {@code scripts/perigee dev} come first.
 */
final class JvmFlags
{
    private static final List<String> COMMON = List.of(
        "-Xms256m", "-Xmx256m",
        "-XX:+PerfDisableSharedMem",
        "-XX:+ExitOnOutOfMemoryError",
        "-XX:+AlwaysPreTouch",
        "-XX:+UnlockDiagnosticVMOptions", "-XX:GuaranteedSafepointInterval=0");
    private static final List<String> SERIAL = List.of("-XX:+UseSerialGC");
    private static final List<String> EPSILON = List.of("-XX:+UnlockExperimentalVMOptions", "-XX:+UseEpsilonGC");

    private final List<String> userFlags;
    private final String classPath;
    private final List<String> launcher;

    JvmFlags(final String userFlags)
    {
        this(userFlags, System.getProperty("java.class.path"), List.of());
    }

    /**
     * Flags for another build.
     *
     * @param launcher words before {@code java}, such as {@code taskset -c 1}.
     */
    JvmFlags(final String userFlags, final String classPath, final List<String> launcher)
    {
        this.classPath = classPath;
        this.launcher = launcher;
        this.userFlags = userFlags.isBlank() ? List.of() : List.of(userFlags.trim().split("\\s+"));
    }

    /** Flags of all JVMs of a run. */
    List<String> common()
    {
        return Stream.of(COMMON, userFlags).flatMap(List::stream).toList();
    }

    /**
     * Command line of one JVM.
     *
     * @param isEpsilon whether it runs without a garbage collector.
     * @param own       flags of this JVM alone; those of the user win.
     */
    List<String> command(
        final boolean isEpsilon, final List<String> own, final String mainClass, final List<String> arguments)
    {
        final List<String> flags =
            Stream.of(COMMON, isEpsilon ? EPSILON : SERIAL, own, userFlags).flatMap(List::stream).toList();
        return Stream.of(launcher, JavaCommand.of(classPath, flags, mainClass, arguments))
            .flatMap(List::stream).toList();
    }
}
