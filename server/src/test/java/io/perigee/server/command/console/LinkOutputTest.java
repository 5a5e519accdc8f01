package io.perigee.server.command.console;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LinkOutputTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldCloseALogFileToOtherUsers() throws IOException
    {
        final Path log = Files.createFile(directory.resolve("log"));
        Files.setPosixFilePermissions(log, PosixFilePermissions.fromString("rw-r--r--"));

        assertTrue(LinkOutput.tryKeepPrivate(Files.createSymbolicLink(directory.resolve("1"), log)));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(log)));
    }

    @Test
    void shouldKeepTheTokenOutOfAPipe() throws IOException, InterruptedException
    {
        final Path pipe = directory.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());

        assertFalse(LinkOutput.tryKeepPrivate(pipe));
    }

    @Test
    void shouldPrintTheTokenToATerminal()
    {
        assertTrue(LinkOutput.tryKeepPrivate(Path.of("/dev/tty")));
    }

    @Test
    void shouldKeepTheTokenOutOfTheJournal() throws IOException
    {
        try (ServerSocketChannel journal = ServerSocketChannel.open(StandardProtocolFamily.UNIX))
        {
            journal.bind(UnixDomainSocketAddress.of(directory.resolve("s")));

            assertFalse(LinkOutput.tryKeepPrivate(directory.resolve("s")));
        }
    }
}
