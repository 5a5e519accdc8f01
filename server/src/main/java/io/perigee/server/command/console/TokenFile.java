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
 * The file with the login token, which keeps the token out of command lines, links and logs.
 *
 * @param path        of the file.
 * @param token       in it.
 * @param isTemporary whether the file is deleted at the close.
 */
record TokenFile(Path path, Secret token, boolean isTemporary) implements AutoCloseable
{
    private static final Pattern TOKEN = Pattern.compile("[!-~]{20,256}");

    /** @param given is created if it does not exist; null for a temporary file. */
    static TokenFile open(final Path given)
    {
        try
        {
            final Path path = null == given ? Files.createTempFile("perigee-console-", ".token") : given;
            if (null == given || Files.notExists(path))
            {
                SecretFile.write(path, Secret.random().text() + "\n");
            }
            return new TokenFile(path, read(path), null == given);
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
