package io.perigee.faultlab.stress;

import io.perigee.process.JavaCommand;
import io.perigee.process.Shell;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Runs the races of {@code src/test/jcstress} with OpenJDK's jcstress. Maven compiles them into {@code target/jcstress}
 * and copies the tool there, so this class also runs without the tool on its class path, as for planted bugs.
 */
@Tag("system")
@Tag("long")
class RacesStressTest
{
    private static final String RACE_FILE = "Race.class";

    @Test
    void shouldSeeNoForbiddenOutcome(@TempDir final Path directory) throws Exception
    {
        assumeTrue(Runtime.getRuntime().availableProcessors() >= 2, "a race needs two cores");
        final Path home = Path.of(getClass().getProtectionDomain().getCodeSource().getLocation().toURI())
            .resolveSibling("jcstress");
        final String classPath = String.join(File.pathSeparator,
            System.getProperty("java.class.path"), home.resolve("classes").toString(), home + "/lib/*");

        // The tool writes its reports into the working directory.
        final List<String> command = new ArrayList<>(
            List.of("sh", "-c", "cd \"$0\" && exec \"$@\"", directory.toString()));
        command.addAll(JavaCommand.of(classPath, List.of(), "org.openjdk.jcstress.Main", List.of(
            "-v", "-c", "2", "-f", "1", "-fsm", "1", "-sc", "false", "-af", "NONE", "-pth", "false",
            "-iters", "3", "-time", "1000", "-jvmArgs", String.join(" ", OptimizedJvm.FLAGS))));
        final Shell.Result child = Shell.execute(command, OptimizedJvm.TIMEOUT);

        assertEquals(0, child.exitCode(), child.output());
        try (Stream<Path> files = Files.walk(home.resolve("classes")))
        {
            final List<String> races = files.map((file) -> file.getFileName().toString())
                .filter((name) -> name.endsWith(RACE_FILE)).map((name) -> name.replace(".class", "")).toList();
            assertFalse(races.isEmpty());
            races.forEach((race) -> assertTrue(
                child.output().lines().anyMatch((line) -> line.contains("[OK]") && line.endsWith(race)),
                () -> race + " has not run: " + child.output()));
        }
    }
}
