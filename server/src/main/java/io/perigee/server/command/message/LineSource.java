package io.perigee.server.command.message;

import io.perigee.client.OutgoingMessage;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.LineReader;

import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Semaphore;

/**
 * Lines of a stream as messages, for a publisher that must not block. A thread reads a bounded number of lines ahead.
 */
public final class LineSource implements MessageSource, AutoCloseable
{
    private static final int MAX_LINES = 4096;
    private static final int MAX_BYTES = 16 * 1024 * 1024;
    private static final byte[] END = new byte[0];

    private final ArrayBlockingQueue<byte[]> lines = new ArrayBlockingQueue<>(MAX_LINES);
    private final Semaphore bytes = new Semaphore(MAX_BYTES);
    private final LineReader reader;
    private final MessageTemplate template;
    private final int queueCount;
    private final Thread thread;
    private volatile IOException failure;
    private boolean isAtEnd;

    public LineSource(final LineReader reader, final MessageTemplate template, final int queueCount)
    {
        this.reader = reader;
        this.template = template;
        this.queueCount = queueCount;
        this.thread = new Thread(this::read, "perigee-lines");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public OutgoingMessage poll()
    {
        final byte[] line = isAtEnd ? null : lines.poll();
        if (END == line)
        {
            isAtEnd = true;
            if (null != failure)
            {
                throw new CommandException(
                    ErrorCode.FILE_UNREADABLE, "the lines cannot be read: " + failure.getMessage());
            }
            return null;
        }

        if (null == line)
        {
            return null;
        }
        bytes.release(line.length);
        return template.with(line, queueCount, reader.isCut(line));
    }

    @Override
    public boolean isAtEnd()
    {
        return isAtEnd;
    }

    @Override
    public void close()
    {
        thread.interrupt();
    }

    private void read()
    {
        try
        {
            for (byte[] line = next(); null != line; line = next())
            {
                bytes.acquire(line.length);
                lines.put(line);
            }
            lines.put(END);
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
    }

    private byte[] next()
    {
        try
        {
            return reader.next();
        }
        catch (final IOException ex)
        {
            failure = ex;
            return null;
        }
    }
}
