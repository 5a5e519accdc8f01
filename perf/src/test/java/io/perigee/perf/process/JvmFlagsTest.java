package io.perigee.perf.process;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

class JvmFlagsTest
{
    private static final List<String> OWN = List.of("-XX:SharedArchiveFile=/own/server.jsa",
        "-XX:InlineSmallCode=1000", "-XX:InlineSmallCode=600", "-XX:MaxInlineLevel=5");

    @TempDir
    private Path bin;

    @Test
    void shouldGiveABaselineTheFlagsThatItsLauncherHasToo() throws IOException
    {
        assertEquals(List.of(), JvmFlags.flagsOf(bin, OWN, true));

        final Path commands = Files.createFile(bin.resolve("compiler-commands"));
        Files.writeString(bin.resolve("perigee"), "flags+=(-XX:InlineSmallCode=600)\necho -XX:MaxInlineLevel=50\n");

        assertEquals(List.of("-XX:CompileCommandFile=" + commands, "-XX:InlineSmallCode=600"),
            JvmFlags.flagsOf(bin, OWN, true));
    }

    @Test
    void shouldGiveTheSameBuildTheSameCompilerFlags()
    {
        assertEquals(OWN.subList(1, OWN.size()), JvmFlags.flagsOf(Path.of("..", "scripts"), OWN, true));
    }

    @Test
    void shouldGiveTheFlagsOfMembersToNoOtherServer()
    {
        final List<String> own = List.of("-XX:InlineSmallCode=1000", "-XX:MaxInlineLevel=5");
        assertEquals(own.subList(0, 1), JvmFlags.flagsOf(Path.of("..", "scripts"), own, false));
    }
}
