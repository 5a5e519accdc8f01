package io.perigee.server.command.console;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.access.SecretFile;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.CommandException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * The login token, and the places where the operator finds it. It is never part of a command line, and the console
 * writes it to no file that others can read.
 *
 * @param path        of its file; null if only the link has it.
 * @param token       for the login.
 * @param isTemporary whether the file is deleted at the close.
 * @param isInLink    whether the printed link has the token.
 */
record LoginToken(Path path, Secret token, boolean isTemporary, boolean isInLink) implements AutoCloseable
{
    private static final Pattern TOKEN = Pattern.compile("[!-~]{20,256}");

    static LoginToken inLinkOnly()
    {
        return new LoginToken(null, Secret.random(), false, true);
    }

    /** @param given is created if it does not exist; null for a temporary file. */
    static LoginToken open(final Path given, final boolean isInLink)
    {
        try
        {
            final Path path = null == given ? Files.createTempFile("perigee-console-", ".token") : given;
            if (null == given || Files.notExists(path))
            {
                SecretFile.write(path, Secret.random().text() + "\n");
            }
            return new LoginToken(path, read(path), null == given, isInLink);
        }
        catch (final IOException ex)
        {
            throw new CommandException(ErrorCode.FILE_UNREADABLE,
                "the token file cannot be used: " + ex.getMessage(), "Name another with --token-file.", ex);
        }
    }

    @Override
    public void close() throws IOException
    {
        if (isTemporary)
        {
            Files.deleteIfExists(path);
        }
    }

    private static Secret read(final Path path) throws IOException
    {
        final String text = TextFile.read(path).text().strip();
        if (!TOKEN.matcher(text).matches())
        {
            throw new CommandException(ErrorCode.CONFIGURATION_INVALID,
                "the token file " + path + " must have one word of 20 to 256 ASCII characters",
                "Name a file that does not exist, and the console creates it.");
        }
        if (SecretFile.isPublic(Files.getPosixFilePermissions(path)))
        {
            throw new CommandException(ErrorCode.CONFIGURATION_INVALID,
                "all users can read or change the token file " + path, "Protect it with 'chmod 600'.");
        }
        return new Secret(text);
    }
}
