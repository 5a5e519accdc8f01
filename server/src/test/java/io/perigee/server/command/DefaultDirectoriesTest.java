package io.perigee.server.command;

import io.perigee.platform.host.Linux;
import io.perigee.platform.host.PrivateDirectory;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DefaultDirectoriesTest
{
    private final Map<String, String> environment = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private String accountHome;

    @TempDir
    private Path root;

    @BeforeEach
    void setUp() throws IOException
    {
        environment.put("HOME", create("my home").toString());
        accountHome = create("account").toString();
        create("tmp");
    }

    @Test
    void shouldPreferDataHomeToHomeAndHomeToAccount()
    {
        environment.put("XDG_DATA_HOME", root.resolve("xdg").toString());
        assertEquals(root.resolve("xdg/perigee/b0"), find("b0"));
        environment.put("XDG_DATA_HOME", "relative");
        assertEquals(root.resolve("my home/.local/share/perigee/b0"), find("b0"));
        environment.clear();
        assertEquals(root.resolve("account/.local/share/perigee/b0"), find("b0"));
        assertEquals(List.of(), warnings);
    }

    @Test
    void shouldUseExistingDirectoryOfInstallation() throws IOException
    {
        create("my home/.local/share/perigee/dev");
        create("current/data/dev/commitlog");

        assertEquals(create("installation/data/dev"), find("dev"));
        assertEquals(root.resolve("my home/.local/share/perigee/b0"), find("b0"));
    }

    @Test
    void shouldNotStartEmptyBesideLinkToMissingDisk() throws IOException
    {
        final Path link = create("installation/data").resolve("b0");

        assertEquals(Files.createSymbolicLink(link, root.resolve("missing")), find("b0"));
    }

    @Test
    void shouldUseCurrentDirectoryOnlyIfItHasLogOrLock() throws IOException
    {
        final Path former = create("current/data/dev");
        assertEquals(root.resolve("my home/.local/share/perigee/dev"), find("dev"));

        final Path log = create("current/data/dev/commitlog");
        assertEquals(former, find("dev"));

        Files.delete(log);
        Files.createFile(former.resolve("perigee.lock"));
        assertEquals(former, find("dev"));
    }

    @Test
    void shouldWarnUserWithoutHome()
    {
        for (final String home : new String[]{"", "?", "/", "/nonexistent-home", "/dev/null"})
        {
            environment.put("HOME", home);
            accountHome = home;
            warnings.clear();

            assertEquals(temporary().resolve("dev"), find("dev"), home);
            assertTrue(PrivateDirectory.isPrivate(temporary()));
            assertTrue(warnings.get(0).contains(temporary().toString()), warnings::toString);
        }
    }

    @Test
    void shouldRejectTemporaryDirectoryThatIsNotPrivate() throws IOException
    {
        environment.clear();
        accountHome = "?";
        Files.createSymbolicLink(temporary(), create("elsewhere"));

        assertEquals(
            ErrorCode.DATA_DIRECTORY_NOT_WRITABLE, assertThrows(CommandException.class, () -> find("dev")).code());
    }

    private Path temporary()
    {
        return root.resolve("tmp/perigee-" + Linux.userId());
    }

    private Path create(final String path) throws IOException
    {
        return Files.createDirectories(root.resolve(path));
    }

    private Path find(final String name)
    {
        return new DefaultDirectories(
            root.resolve("installation"), root.resolve("current"), environment, accountHome, root.resolve("tmp"))
            .find(name, warnings::add);
    }
}
