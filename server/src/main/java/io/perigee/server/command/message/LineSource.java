package io.perigee.server.command.message;

import io.perigee.client.OutgoingMessage;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;

import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Semaphore;

/**
 * Lines of a stream as messages, for a publisher that must not block. A thread reads a bounded number of lines ahead.
 * The source ends before a line that cannot be read.
 */
public final class LineSource implements MessageSource, AutoCloseable
{
    private static final int MAX_LINES = 4096;
    private static final int MAX_BYTES = 16 * 1024 * 1024;
    private static final InputMessage END = new InputMessage(0, null, null, 0);

    private final ArrayBlockingQueue<InputMessage> lines = new ArrayBlockingQueue<>(MAX_LINES);
    private final Semaphore bytes = new Semaphore(MAX_BYTES);
    private final MessageInput input;
    private final MessageTemplate template;
    private final TargetQueues queues;
    private final Thread thread;
    private volatile String readFailure;
    private String failure;
    private boolean isAtEnd;

    public LineSource(final MessageInput input, final MessageTemplate template, final TargetQueues queues)
    {
        this.input = input;
        this.template = template;
        this.queues = queues;
        this.thread = new Thread(this::read, "perigee-lines");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public OutgoingMessage poll()
    {
        final InputMessage line = isAtEnd ? null : lines.poll();
        if (null == line || END == line)
        {
            return null == line ? null : end(readFailure);
        }
        bytes.release(weight(line));
        try
        {
            return template.with(line, queues);
        }
        catch (final IllegalArgumentException ex)
        {
            return end("line " + line.line() + " has properties that are not valid: " + ex.getMessage());
        }
    }

    @Override
    public boolean isAtEnd()
    {
        return isAtEnd;
    }

    /**
     * To be called when the messages have their results.
     *
     * @throws CommandException if the source has ended before its input.
     */
    public void checkEnd()
    {
        if (null != failure)
        {
            throw new CommandException(ErrorCode.FILE_UNREADABLE, "the input cannot be read: " + failure,
                "Correct it, and publish the rest: the messages before this place have been sent.");
        }
    }

    @Override
    public void close()
    {
        thread.interrupt();
    }

    private OutgoingMessage end(final String reason)
    {
        isAtEnd = true;
        failure = reason;
        return null;
    }

    private void read()
    {
        try
        {
            for (InputMessage line = next(); null != line; line = next())
            {
                bytes.acquire(weight(line));
                lines.put(line);
            }
            lines.put(END);
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
    }

    private InputMessage next()
    {
        try
        {
            return input.next();
        }
        catch (final IOException | OutOfMemoryError | StackOverflowError ex)
        {
            readFailure = ex instanceof IOException ? ex.getMessage() : "a line is too long or too deeply nested";
            return null;
        }
    }

    private static int weight(final InputMessage line)
    {
        int length = line.bytes().length + (null == line.key() ? 0 : line.key().length);
        length += null == line.exact().properties() ? 0 : line.exact().properties().length;
        for (final String value : line.properties().values())
        {
            length += value.length();
        }
        return Math.min(length, MAX_BYTES);
    }
}
