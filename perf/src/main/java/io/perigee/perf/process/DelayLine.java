package io.perigee.perf.process;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Main class of the process that delays and loses packets. It reads them from the TUN device that is its standard
 * output, and writes them back in their order. A delay is longer than stated by the time that two threads take to wake.
 */
public final class DelayLine
{
    /** Packets that can be on their way; further ones are lost. */
    static final int CAPACITY = 16 * 1024;

    private static final int MAX_PACKET_LENGTH = 1536;

    private final ByteBuffer[] packets = new ByteBuffer[CAPACITY];
    private final long[] dueNs = new long[CAPACITY];
    private final long delayNs;
    private final double loss;
    private volatile long readCount;
    private volatile long writtenCount;

    private DelayLine(final long delayNs, final double loss)
    {
        this.delayNs = delayNs;
        this.loss = loss;
        final ByteBuffer memory = ByteBuffer.allocateDirect(CAPACITY * MAX_PACKET_LENGTH);
        for (int i = 0; i < CAPACITY; i++)
        {
            packets[i] = memory.slice(i * MAX_PACKET_LENGTH, MAX_PACKET_LENGTH);
        }
    }

    /** @param args the delay in nanoseconds, and the probability of a loss. */
    public static void main(final String[] args)
    {
        final DelayLine line = new DelayLine(Long.parseLong(args[0]), Double.parseDouble(args[1]));
        final Thread writer = start(() -> line.write(new FileOutputStream(FileDescriptor.out).getChannel()));
        start(() -> line.read(new FileInputStream(FileDescriptor.out).getChannel(), writer));
        System.err.println("ready");
        ParentWatch.awaitEndOfInput();
    }

    private static Thread start(final Loop loop)
    {
        final Thread thread = new Thread(() ->
        {
            try
            {
                loop.run();
            }
            catch (final IOException ex)
            {
                System.err.println("the device has failed: " + ex.getMessage());
                System.exit(1);
            }
        });
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private void read(final ReadableByteChannel device, final Thread writer) throws IOException
    {
        final SplittableRandom random = new SplittableRandom();
        int index = 0;
        while (device.read(packets[index].clear()) >= 0)
        {
            if (random.nextDouble() >= loss && readCount - writtenCount < CAPACITY - 1)
            {
                dueNs[index] = System.nanoTime() + delayNs;
                readCount = readCount + 1;
                index = (index + 1) % CAPACITY;
                if (1 == readCount - writtenCount)
                {
                    LockSupport.unpark(writer);
                }
            }
        }
    }

    private void write(final WritableByteChannel device) throws IOException
    {
        int index = 0;
        while (device.isOpen())
        {
            if (writtenCount == readCount)
            {
                LockSupport.park();
            }
            else if (dueNs[index] - System.nanoTime() > 0)
            {
                LockSupport.parkNanos(dueNs[index] - System.nanoTime());
            }
            else
            {
                device.write(packets[index].flip());
                writtenCount = writtenCount + 1;
                index = (index + 1) % CAPACITY;
            }
        }
    }

    private interface Loop
    {
        void run() throws IOException;
    }
}
