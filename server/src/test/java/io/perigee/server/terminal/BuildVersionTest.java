package io.perigee.server.terminal;

import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Follows the commit from the sources through scripts/support/manifest.sh and a jar to the output of {@code --version}.
 */
class BuildVersionTest
{
    private static final String UNKNOWN = "commit unknown (built without git history)";

    @TempDir
    private Path directory;
    private Path sources;

    @BeforeEach
    void setUp() throws IOException
    {
        assumeTrue(!run(directory, "command -v git || true").isEmpty(), "git is missing");
        sources = Files.createDirectories(directory.resolve("my sources/scripts/support")).getParent().getParent();
        Files.copy(Path.of("..", ".gitattributes"), sources.resolve(".gitattributes"));
        // These sources may come from an archive themselves.
        Files.writeString(sources.resolve("scripts/support/manifest.sh"),
            Files.readString(Path.of("../scripts/support/manifest.sh"))
            .replaceFirst("commit='[0-9a-f]+'", "commit='\\$Format:%H\\$'"));
    }

    @Test
    void shouldNameCommitAndChanges() throws Exception
    {
        final String commit = commit(sources);
        Files.writeString(sources.resolve("untracked"), "");
        assertEquals("commit " + commit, lastLineOfVersion(sources));

        run(sources, "echo >> .gitattributes");
        assertEquals("commit " + commit + "-modified", lastLineOfVersion(sources));
    }

    @Test
    void shouldNameCommitOfGitArchive() throws Exception
    {
        final String commit = commit(sources);
        run(sources, "git archive --prefix=unpacked/ HEAD | tar -C .. -x");

        assertEquals("commit " + commit, lastLineOfVersion(directory.resolve("unpacked")));
    }

    @Test
    void shouldSayThatHistoryIsMissing() throws Exception
    {
        assertEquals(UNKNOWN, lastLineOfVersion(sources));

        commit(directory);
        assertEquals(UNKNOWN, lastLineOfVersion(sources), "in the repository of another project");

        run(sources, "git init -q");
        assertEquals(UNKNOWN, lastLineOfVersion(sources), "before the first commit");
    }

    private static String commit(final Path root) throws IOException
    {
        return run(root, "git init -q && git add '*scripts*' '*.gitattributes' && " +
            "git -c user.name=a -c user.email=a@example.org commit -q -m a && git rev-parse HEAD").strip();
    }

    private String lastLineOfVersion(final Path root) throws Exception
    {
        final Path manifest = Files.writeString(
            directory.resolve("manifest"), "Manifest-Version: 1.0\n" + run(root, "bash scripts/support/manifest.sh"));
        final Path jar = Files.createTempFile(directory, "server", ".jar");
        try (InputStream lines = Files.newInputStream(manifest);
            JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), new Manifest(lines));
            InputStream code = BuildVersion.class.getResourceAsStream("BuildVersion.class"))
        {
            out.putNextEntry(new JarEntry(BuildVersion.class.getName().replace('.', '/') + ".class"));
            code.transferTo(out);
        }

        final URL[] classPath = {jar.toUri().toURL(), location(CommandLine.class), location(ErrorCode.class)};
        try (URLClassLoader loader = new URLClassLoader(classPath, ClassLoader.getPlatformClassLoader()))
        {
            final Object version = loader.loadClass(BuildVersion.class.getName()).getConstructor().newInstance();
            final List<String> lines = List.of((String[])version.getClass().getMethod("getVersion").invoke(version));
            return lines.get(lines.size() - 1);
        }
    }

    private static URL location(final Class<?> type)
    {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }

    private static String run(final Path current, final String command) throws IOException
    {
        final ProcessBuilder builder =
            new ProcessBuilder("bash", "-c", command).directory(current.toFile()).redirectErrorStream(true);
        // Neither the settings of the user nor the repository of a hook that runs the tests.
        builder.environment().keySet().removeIf((name) -> name.startsWith("GIT_"));
        builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        final Process process = builder.start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.onExit().join().exitValue(), output);
        return output;
    }
}
