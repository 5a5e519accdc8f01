package io.perigee.server.terminal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Reads lines as bytes, without their newlines; or a whole stream as one line. An empty line after the last newline
 * does not count. Lines of text also lose what editors add: see {@link #ofText}.
 */
public final class LineReader implements AutoCloseable
{
    private static final int CHUNK_LENGTH = 64 * 1024;
    /** A line that is too long is skipped up to this length past the limit, since it may have no end. */
    private static final int MAX_SKIPPED_MIB = 64;
    /** No byte has this value. */
    private static final int NO_DELIMITER = 256;

    /** Longer lines are cut after one more byte, so that they are rejected. */
    private final int maxLengthBytes;
    private final InputStream in;
    private final byte[] chunk = new byte[CHUNK_LENGTH];
    private final ByteArrayOutputStream line = new ByteArrayOutputStream(256);
    private final int delimiter;
    private final boolean isText;
    private boolean isStarted;
    private boolean isReturnAnEnd;
    private boolean isAfterReturn;
    private boolean isAbandoned;
    private int position;
    private int limit;
    private boolean isWholePending;

    public LineReader(final InputStream in, final int maxLengthBytes)
    {
        this(in, maxLengthBytes, '\n', false);
    }

    private LineReader(final InputStream in, final int maxLengthBytes, final int delimiter, final boolean isText)
    {
        this.isText = isText;
        this.in = in;
        this.maxLengthBytes = maxLengthBytes;
        this.delimiter = delimiter;
        this.isWholePending = NO_DELIMITER == delimiter;
    }

    /** Reads the whole stream as one line, also if it is empty. */
    public static LineReader ofWhole(final InputStream in, final int maxLengthBytes)
    {
        return new LineReader(in, maxLengthBytes, NO_DELIMITER, false);
    }

    /**
     * Reads lines of text as UTF-8, without byte order marks and the carriage return at their ends. Any other carriage
     * return ends a line only in a stream that starts with such lines.
     */
    public static LineReader ofText(final InputStream in, final int maxLengthBytes)
    {
        return new LineReader(new UnicodeInput(in), maxLengthBytes, '\n', true);
    }

    public boolean isText()
    {
        return isText;
    }

    /**
     * Read the next line. Blocks.
     *
     * @return null at the end. A line that is too long is cut after one byte too many.
     * @throws IOException also after a line whose end was not found.
     */
    public byte[] next() throws IOException
    {
        if (isAbandoned && NO_DELIMITER != delimiter)
        {
            throw new IOException("a line has no end within " + MAX_SKIPPED_MIB + " MiB");
        }

        line.reset();
        long unreadBytes = maxLengthBytes + (NO_DELIMITER == delimiter ? 0 : (long)MAX_SKIPPED_MIB << 20);
        boolean isLine = isWholePending;
        isWholePending = false;
        while (!isAbandoned && fill())
        {
            final int start = isAfterReturn && '\n' == chunk[position] ? ++position : position;
            isAfterReturn = false;
            moveToLineEnd();
            final int room = maxLengthBytes + 1 + (isText ? 1 : 0) - line.size();
            line.write(chunk, start, Math.min(position - start, room));
            if (position < limit)
            {
                isAfterReturn = '\r' == chunk[position++];
                isLine = true;
                break;
            }
            unreadBytes -= position - start;
            isAbandoned = unreadBytes < 0;
        }

        final byte[] bytes = isText ? trim(line.toByteArray()) : line.toByteArray();
        return isLine || bytes.length > 0 ? bytes : null;
    }

    /** Whether a result of {@link #next()} was longer than the limit. Any thread. */
    public boolean isCut(final byte[] result)
    {
        return result.length > maxLengthBytes;
    }

    @Override
    public void close()
    {
        try
        {
            in.close();
        }
        catch (final IOException ignore)
        {
            // All data was read.
            position = limit;
        }
    }

    private void moveToLineEnd()
    {
        while (position < limit && delimiter != chunk[position] && !(isReturnAnEnd && '\r' == chunk[position]))
        {
            position++;
        }
    }

    private boolean fill() throws IOException
    {
        if (position == limit)
        {
            position = 0;
            limit = Math.max(0, in.read(chunk));
        }
        if (isText && !isStarted)
        {
            isStarted = true;
            isReturnAnEnd = !has('\n', limit) && has('\r', limit - 1);
        }

        return position < limit;
    }

    private boolean has(final char c, final int end)
    {
        return IntStream.range(0, end).anyMatch((i) -> c == chunk[i]);
    }

    private byte[] trim(final byte[] bytes)
    {
        final int end = bytes.length > 0 && '\r' == bytes[bytes.length - 1] ? bytes.length - 1 : bytes.length;
        final int length = Math.min(end, maxLengthBytes + 1);
        return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
    }
}
