package io.perigee.server.command.message;

import io.perigee.client.PerigeeException;
import io.perigee.protocol.watch.KeyPattern;
import io.perigee.server.terminal.LineReader;
import io.perigee.settings.TypedText;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ArrayBlockingQueue;

/**
 * Changes a watch list by the lines of a stream: {@code +PATTERN} adds, and {@code -PATTERN} removes. A thread reads a
 * bounded number of lines ahead. A bad line is reported and changes nothing.
 */
public final class WatchInput implements AutoCloseable
{
    private static final int MAX_LINES = 1024;
    private static final int MAX_LINE_LENGTH_BYTES = 4 * KeyPattern.MAX_LENGTH_BYTES;

    private final ArrayBlockingQueue<String> lines = new ArrayBlockingQueue<>(MAX_LINES);
    private final PrintStream err;
    private final Thread thread;
    private long lineCount;

    public WatchInput(final InputStream in, final PrintStream err)
    {
        this.err = err;
        this.thread = new Thread(() -> read(in), "perigee-watch-input");
        thread.setDaemon(true);
        thread.start();
    }

    /** Apply the lines that have arrived. */
    public void poll(final TopicReader reader)
    {
        for (int i = 0; i < MAX_LINES && !lines.isEmpty(); i++)
        {
            lineCount++;
            try
            {
                apply(TypedText.strip(lines.remove()), reader);
            }
            catch (final PerigeeException ex)
            {
                err.println("line " + lineCount + " is ignored: " + ex.code().label() + " " + ex.getMessage());
            }
        }
    }

    @Override
    public void close()
    {
        thread.interrupt();
    }

    private void apply(final String line, final TopicReader reader)
    {
        if (line.startsWith("+"))
        {
            reader.watch(patternOf(line));
        }
        else if (line.startsWith("-"))
        {
            reader.unwatch(patternOf(line));
        }
        else if (!line.isBlank())
        {
            err.println("line " + lineCount + " is ignored: write +PATTERN or -PATTERN");
        }
    }

    private String patternOf(final String line)
    {
        final String pattern = TypedText.strip(line.substring(1));
        TypedPatterns.warn(pattern, err);
        return pattern;
    }

    private void read(final InputStream in)
    {
        try
        {
            final LineReader reader = LineReader.ofText(in, MAX_LINE_LENGTH_BYTES);
            for (byte[] line = reader.next(); null != line; line = reader.next())
            {
                lines.put(new String(line, StandardCharsets.UTF_8));
            }
        }
        catch (final IOException ex)
        {
            err.println("the input cannot be read, so the watch list stays as it is: " + ex.getMessage());
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
    }
}
