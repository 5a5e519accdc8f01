package io.perigee.server.input;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.InputFile;
import io.perigee.server.terminal.Sizes;
import io.perigee.server.terminal.UnicodeInput;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The text of a small file, whichever Unicode encoding and line ends it was saved with.
 *
 * @param path of the file.
 * @param text without byte order marks, and with a line feed at the end of each line.
 */
public record TextFile(Path path, String text)
{
    public static final int MAX_LENGTH = 4 * 1024 * 1024;
    /** The writer of a pipe may have to fetch the text first. At a terminal it may also prompt for a password. */
    private static final Duration PIPE_TIMEOUT = Duration.ofSeconds(null == System.console() ? 10 : 300);

    /**
     * Read a file, once: it may be a pipe.
     *
     * @throws CommandException if it cannot be read, or is no text.
     */
    public static TextFile read(final Path path)
    {
        return read(path, MAX_LENGTH);
    }

    /** The same with another limit. */
    public static TextFile read(final Path path, final int maxBytes)
    {
        try (InputStream in = new UnicodeInput(InputFile.open(path)))
        {
            final byte[] bytes = InputFile.within(path, PIPE_TIMEOUT, () -> in.readNBytes(maxBytes + 1),
                "its writer has not finished within " + PIPE_TIMEOUT.toSeconds() + " s");
            if (bytes.length > maxBytes)
            {
                throw new IOException("it is longer than " + Sizes.text(maxBytes));
            }
            return new TextFile(path, new String(bytes, StandardCharsets.UTF_8).replaceAll("\r\n?", "\n"));
        }
        catch (final IOException ex)
        {
            throw new CommandException(ErrorCode.FILE_UNREADABLE,
                "the file " + path + " cannot be read: " + ex.getMessage(), "Name a file of plain text in UTF-8.", ex);
        }
    }
}
