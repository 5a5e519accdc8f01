import com.sun.management.ThreadMXBean;
import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;

/**
 * One run of the performance gate: orders travel one at a time from a publisher to a subscriber. Call your own code in
 * {@link #encode} and {@link #handle}.
 */
public final class GateBenchmark
{
    private static final String TOPIC = "gate";
    private static final int WARMUP_ORDERS = 5_000;
    /** The gate scales each interval by the speed of the core at its time, so short ones are better. */
    private static final int INTERVALS = 20;
    private static final int INTERVAL_ORDERS = 1_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    /** "perigee perf calibrate" plants this delay. */
    private static final long DELAY_NS = Long.parseLong(System.getenv("PERIGEE_GATE_DELAY_NS"));

    private final UnsafeBuffer order = new UnsafeBuffer(new byte[1024]);
    private final MessageHandler handler = (message) -> handle(message.buffer(), message.bodyOffset());
    private final Publisher publisher;
    private final Subscriber subscriber;

    private long number;

    private GateBenchmark(final Publisher publisher, final Subscriber subscriber)
    {
        this.publisher = publisher;
        this.subscriber = subscriber;
    }

    /** Write the next order, and return its length. */
    private int encode()
    {
        order.putLong(0, ++number);
        return 100;
    }

    /** Process an order that has arrived. */
    private void handle(final DirectBuffer buffer, final int offset)
    {
        if (number != buffer.getLong(offset))
        {
            throw new IllegalStateException("order " + number + " has not arrived");
        }
    }

    public static void main(final String[] args) throws IOException
    {
        // The client finds the broker in $NAMESRV_ADDR.
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Admin admin = client.admin();
            Publisher publisher = client.addPublisher(admin.timeout(TIMEOUT).createTopic(TOPIC, 1).name(), 0);
            Subscriber subscriber = client.addSubscriber(new Subscription().topic(TOPIC).fromLatest()))
        {
            publisher.awaitConnected(TIMEOUT);
            subscriber.awaitConnected(TIMEOUT);
            new GateBenchmark(publisher, subscriber).run();
        }
    }

    private void run() throws IOException
    {
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        final Histogram[] intervals = new Histogram[INTERVALS];
        Arrays.setAll(intervals, (i) -> new Histogram(TIMEOUT.toNanos(), 3));
        measure(new Histogram(TIMEOUT.toNanos(), 3), WARMUP_ORDERS);

        final long cpuBeforeNs = threads.getCurrentThreadCpuTime();
        final long bytesBefore = threads.getCurrentThreadAllocatedBytes();
        for (final Histogram interval : intervals)
        {
            measure(interval, INTERVAL_ORDERS);
        }
        final double count = INTERVALS * INTERVAL_ORDERS;
        final double allocatedBytes = (threads.getCurrentThreadAllocatedBytes() - bytesBefore) / count;
        final double cpuUs = (threads.getCurrentThreadCpuTime() - cpuBeforeNs) / count / 1_000;

        Files.writeString(Path.of(System.getenv("PERIGEE_GATE_FIGURES")),
            "{\"cpuUs\": " + cpuUs + ", \"allocatedBytes\": " + allocatedBytes + "}");
        final HistogramLogWriter log = new HistogramLogWriter(System.getenv("PERIGEE_GATE_HLOG"));
        Arrays.stream(intervals).forEach(log::outputIntervalHistogram);
        log.close();
    }

    private void measure(final Histogram latencies, final int count)
    {
        latencies.setStartTimeStamp(System.currentTimeMillis());
        for (int i = 0; i < count; i++)
        {
            final long startNs = System.nanoTime();
            while (System.nanoTime() - startNs < DELAY_NS)
            {
                Thread.onSpinWait();
            }
            sendAndReceive(startNs);
            latencies.recordValue(System.nanoTime() - startNs);
        }
        latencies.setEndTimeStamp(System.currentTimeMillis());
    }

    private void sendAndReceive(final long startNs)
    {
        final int length = encode();
        boolean isSent = tryOffer(length);
        while (0 == subscriber.poll(handler, 1))
        {
            if (System.nanoTime() - startNs > TIMEOUT.toNanos())
            {
                throw new IllegalStateException("no answer: " + publisher.fault() + ", " + subscriber.fault());
            }
            // The broker shares this core.
            Thread.yield();
            publisher.poll();
            isSent = isSent || tryOffer(length);
        }
    }

    /** Returns false if the offer should be repeated, and throws on a permanent result. */
    private boolean tryOffer(final int length)
    {
        final long result = publisher.offer(order, 0, length);
        if (result < 0 && Publisher.BACK_PRESSURED != result && Publisher.NOT_CONNECTED != result)
        {
            throw new IllegalStateException("offer returned " + result + ": " + publisher.fault());
        }
        return result > 0;
    }
}
