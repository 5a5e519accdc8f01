package io.perigee.transport.aeron.doorbell;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.RandomAccessFile;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * A named pipe that is open for reading and writing, so that neither the opening nor a write waits for another process.
 * Its calls go straight to the system, and no interrupt ends them. After a silence the caches are cold, and the many
 * layers of a socket channel and a selector take several times as long. Thread-safe.
 */
final class Fifo implements AutoCloseable
{
    private static final int READ_LENGTH = 256;

    private final byte[] written = new byte[1];
    /** Also the lock of readers. */
    private final byte[] read = new byte[READ_LENGTH];
    private final RandomAccessFile file;
    private final FileInputStream input;

    Fifo(final Path path) throws IOException
    {
        if (!Files.readAttributes(path, BasicFileAttributes.class).isOther())
        {
            throw new IOException("not a named pipe: " + path);
        }
        file = new RandomAccessFile(path.toFile(), "rw");
        input = new FileInputStream(file.getFD());
    }

    /** Java has no call for this, so it needs the program mkfifo. */
    static Fifo create(final Path path) throws IOException
    {
        try
        {
            new ProcessBuilder("mkfifo", path.toAbsolutePath().toString())
                .redirectErrorStream(true).redirectOutput(Redirect.DISCARD).start().waitFor();
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("mkfifo was not awaited");
        }

        return new Fifo(path);
    }

    /** @param count 0 or 1; 0 makes no system call. */
    synchronized void write(final byte value, final int count) throws IOException
    {
        written[0] = value;
        file.write(written, 0, count);
    }

    /** Wait for bytes, and return the bitwise or of those that were read. */
    int take() throws IOException
    {
        synchronized (read)
        {
            int bits = 0;
            for (int i = input.read(read) - 1; i >= 0; i--)
            {
                bits |= read[i];
            }
            return bits;
        }
    }

    void discard() throws IOException
    {
        while (input.available() > 0)
        {
            take();
        }
    }

    /** Waits for a thread in {@link #take()}, whose file number could otherwise pass to another file. */
    @Override
    public void close() throws IOException
    {
        synchronized (read)
        {
            synchronized (this)
            {
                file.close();
            }
        }
    }
}
