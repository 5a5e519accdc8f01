package io.perigee.process;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Command lines of JVMs with the class path of this one.
 */
public final class JavaCommand
{
    private static final Pattern COLLECTOR = Pattern.compile("-XX:\\+(Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC)");
    /** The number of cores that the build gives the JVMs of its tests. */
    private static final String CORES_PROP_NAME = "test.cores";

    private JavaCommand()
    {
    }

    /**
     * A command line.
     *
     * @param flags     of the JVM; later ones win.
     * @param mainClass to run.
     * @param arguments of the main class.
     */
    public static List<String> of(final List<String> flags, final String mainClass, final List<String> arguments)
    {
        return of(System.getProperty("java.class.path"), flags, mainClass, arguments);
    }

    /** A command line with another class path. */
    public static List<String> of(
        final String classPath, final List<String> flags, final String mainClass, final List<String> arguments)
    {
        final List<String> command = new ArrayList<>(List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--add-opens", "java.base/jdk.internal.misc=ALL-UNNAMED",
            "--enable-native-access=ALL-UNNAMED",
            "-Djava.net.preferIPv4Stack=true"));
        command.addAll(coreFlags(System.getProperty(CORES_PROP_NAME)));
        command.addAll(flags);
        command.addAll(replacedCollectors(flags, System.getenv()));
        command.addAll(List.of("-cp", classPath, mainClass));
        command.addAll(arguments);

        return command;
    }

    /** The flags pass the number on to the child's children, too. */
    private static List<String> coreFlags(final String cores)
    {
        return null == cores ? List.of() :
            List.of("-XX:ActiveProcessorCount=" + cores, "-D" + CORES_PROP_NAME + "=" + cores);
    }

    /** A JVM does not start with two collectors. These flags turn off all but the one that it reads last. */
    static List<String> replacedCollectors(final List<String> flags, final Map<String, String> variables)
    {
        final String options = String.join(" ", variables.getOrDefault("JAVA_TOOL_OPTIONS", ""),
            variables.getOrDefault("JDK_JAVA_OPTIONS", ""), String.join(" ", flags),
            variables.getOrDefault("_JAVA_OPTIONS", ""));
        final List<String> names = COLLECTOR.matcher(options).results().map((flag) -> flag.group(1)).toList();

        return names.stream().filter((name) -> !name.equals(names.get(names.size() - 1)))
            .map((name) -> "-XX:-" + name).distinct().toList();
    }
}
