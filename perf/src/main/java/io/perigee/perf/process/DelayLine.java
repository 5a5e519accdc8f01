package io.perigee.perf.process;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Main class of the process that impairs packets. It reads them from the TUN device that is its standard output, and
 * writes them back at the times of a {@link PacketSchedule}. A delay is longer than stated by the time that two threads
 * take to wake.
 * <p>
 * Each line of its standard input is an {@link Impairment} or {@link #COUNTS}, and gets an answer on the standard
 * error. The process ends with its input.
 */
public final class DelayLine
{
    /** Packets that can be on their way; further ones are lost. */
    static final int CAPACITY = 16 * 1024;
    static final String COUNTS = "counts";

    private final PacketSchedule schedule = new PacketSchedule(new SplittableRandom());
    private final DelayQueue<Packet> underWay = new DelayQueue<>();
    private final Queue<Packet> free = new ArrayBlockingQueue<>(CAPACITY);
    private final ByteBuffer received = ByteBuffer.allocateDirect(Impairment.MAX_MTU);
    private final long startNs = System.nanoTime();
    private int createdCount;
    private long readCount;

    private DelayLine()
    {
    }

    public static void main(final String[] args) throws IOException
    {
        final DelayLine line = new DelayLine();
        start(() -> line.write(new FileOutputStream(FileDescriptor.out).getChannel()));
        start(() -> line.read(new FileInputStream(FileDescriptor.out).getChannel()));
        System.err.println("ready");
        line.serve(new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII)));
    }

    /** The start of the answer to a line, which is counted from 1. */
    static String answerPrefix(final int number)
    {
        return "answer " + number + ": ";
    }

    private static void start(final Loop loop)
    {
        final Thread thread = new Thread(() ->
        {
            try
            {
                loop.run();
            }
            catch (final IOException | InterruptedException ex)
            {
                System.err.println("the device has failed: " + ex.getMessage());
                System.exit(1);
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private void serve(final BufferedReader input) throws IOException
    {
        int number = 0;
        for (String request = input.readLine(); null != request; request = input.readLine())
        {
            if (COUNTS.equals(request))
            {
                System.err.println(answerPrefix(++number) + schedule.takeCounts().encode());
            }
            else
            {
                schedule.impair(Impairment.decode(request));
                System.err.println(answerPrefix(++number) + request);
            }
        }
    }

    private void read(final ReadableByteChannel device) throws IOException
    {
        final LongConsumer arrivals = this::hold;
        while (device.read(received.clear()) >= 0)
        {
            schedule.onPacket(received.flip(), nowNs(), arrivals);
        }
    }

    private void hold(final long dueNs)
    {
        Packet packet = free.poll();
        if (null == packet && createdCount < CAPACITY)
        {
            createdCount++;
            packet = new Packet();
        }
        if (null != packet)
        {
            underWay.add(packet.fill(received.rewind(), dueNs, readCount++));
        }
    }

    private void write(final WritableByteChannel device) throws IOException, InterruptedException
    {
        while (device.isOpen())
        {
            final Packet packet = underWay.take();
            device.write(packet.bytes);
            free.add(packet);
        }
    }

    private long nowNs()
    {
        return System.nanoTime() - startNs;
    }

    private interface Loop
    {
        void run() throws IOException, InterruptedException;
    }

    /** Packets with equal times keep their order. */
    private final class Packet implements Delayed
    {
        private ByteBuffer bytes = ByteBuffer.allocateDirect(Impairment.ETHERNET_MTU);
        private long dueNs;
        private long number;

        Packet fill(final ByteBuffer content, final long newDueNs, final long newNumber)
        {
            if (content.remaining() > bytes.capacity())
            {
                bytes = ByteBuffer.allocateDirect(Impairment.MAX_MTU);
            }
            bytes.clear().put(content).flip();
            dueNs = newDueNs;
            number = newNumber;
            return this;
        }

        @Override
        public long getDelay(final TimeUnit unit)
        {
            return unit.convert(dueNs - nowNs(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(final Delayed other)
        {
            final Packet packet = (Packet)other;
            return dueNs == packet.dueNs ? Long.compare(number, packet.number) : Long.compare(dueNs, packet.dueNs);
        }
    }
}
