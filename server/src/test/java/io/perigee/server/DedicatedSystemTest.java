package io.perigee.server;

import io.perigee.broker.config.FlushMode;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordView;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

import static io.perigee.broker.config.BrokerContext.FLUSH_MODE;
import static io.perigee.broker.config.BrokerContext.IDLE_STRATEGY;
import static io.perigee.broker.config.BrokerContext.LARGE_MESSAGES;
import static io.perigee.broker.config.BrokerContext.MAX_ATTRIBUTES_LENGTH;
import static io.perigee.broker.config.BrokerContext.MAX_IN_FLIGHT;
import static io.perigee.broker.config.BrokerContext.MAX_MESSAGE_LENGTH;
import static io.perigee.broker.config.BrokerContext.RING_CAPACITY;
import static io.perigee.broker.config.BrokerContext.SLAB_LENGTH;
import static io.perigee.broker.config.BrokerContext.THREADING;
import static io.perigee.journal.JournalContext.QUEUE_FILE_ENTRIES;
import static io.perigee.journal.JournalContext.QUEUE_PAGE_POOL;
import static io.perigee.server.PerigeeServerContext.PORT;
import static io.perigee.server.Servers.counter;
import static io.perigee.transport.aeron.AeronClientContext.CHANNEL;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs each agent in its own thread, with buffers so small that they are often full.
 */
@Tag("system")
@Timeout(180)
class DedicatedSystemTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String TOPIC = "load";
    private static final String PASSING_TOPIC = "passing";
    private static final int QUEUES = 2;
    private static final int MESSAGES_IN_A_QUEUE = 50_000;
    private static final int SEGMENT_LENGTH = 512 * 1024;
    private static final int LARGE_LENGTH = 100 * 1024;
    /** One in this many messages is sent in parts. */
    private static final int LARGE_INTERVAL = 1_000;
    private static final int SMALL_LENGTH_RANGE = 300;
    private static final int HEADER_LENGTH = 2 * Long.BYTES;

    @TempDir
    private Path directory;
    private final AtomicLong stored = new AtomicLong();
    private final AtomicLong passedSessions = new AtomicLong();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    @ParameterizedTest
    @CsvSource({"IPC, ASYNC, YIELD", "UDP, SYNC, BACKOFF"})
    void shouldDeliverAllMessagesInOrder(
        final ChannelPreference channel, final FlushMode flushMode, final IdleStrategyKind idle)
        throws InterruptedException
    {
        final PerigeeServerContext context = new PerigeeServerContext()
            .set(JournalContext.DIRECTORY, directory)
            .set(PORT, 0)
            .set(JournalContext.SEGMENT_LENGTH, SEGMENT_LENGTH)
            .set(THREADING, ThreadingMode.DEDICATED)
            .set(FLUSH_MODE, flushMode)
            .set(IDLE_STRATEGY, idle)
            .set(RING_CAPACITY, 64)
            .set(SLAB_LENGTH, 128 * 1024)
            .set(LARGE_MESSAGES, 1)
            .set(MAX_MESSAGE_LENGTH, 128 * 1024)
            .set(MAX_ATTRIBUTES_LENGTH, 1024)
            .set(MAX_IN_FLIGHT, 256)
            .set(QUEUE_PAGE_POOL, 256 * 1024L)
            .set(QUEUE_FILE_ENTRIES, 2000)
            .topic(TOPIC, QUEUES)
            .topic(PASSING_TOPIC, 1);
        try (PerigeeServer server = Servers.launch(context))
        {
            try (PerigeeClient client = PerigeeClient.connect(new ClientContext()
                .nameServers(server.nameServer())
                .aeronContext(new AeronClientContext().set(CHANNEL, channel))))
            {
                carry(server, client);
            }

            assertNull(server.fault());
            assertEquals(0, counter(server, BrokerCounters.TYPE_ERRORS));
            assertTrue(counter(server, BrokerCounters.TYPE_INGRESS_BACK_PRESSURE) > 0, "the ring was never full");
            assertTrue(counter(server, BrokerCounters.TYPE_DISPATCH) > 10L * SEGMENT_LENGTH, "too few segments");
        }
    }

    private void carry(final PerigeeServer server, final PerigeeClient client) throws InterruptedException
    {
        final List<Thread> loops = new ArrayList<>();
        loops.add(run(() -> consume(server, client)));
        for (int queueId = 0; queueId < QUEUES; queueId++)
        {
            final int toQueueId = queueId;
            loops.add(run(() -> produce(server, client, toQueueId)));
        }
        loops.add(run(() -> comeAndGo(server, client)));
        for (final Thread loop : loops)
        {
            loop.join();
        }
        if (null != failure.get())
        {
            throw new AssertionError("a client failed", failure.get());
        }
        assertEquals((long)QUEUES * MESSAGES_IN_A_QUEUE, stored.get());
        assertTrue(passedSessions.get() > 0, "no session came and went");
    }

    /** Sessions that end while the ring contains their requests. */
    private void comeAndGo(final PerigeeServer server, final PerigeeClient client)
    {
        final UnsafeBuffer body = new UnsafeBuffer(new byte[LARGE_LENGTH]);
        while (stored.get() < (long)QUEUES * MESSAGES_IN_A_QUEUE)
        {
            try (Publisher publisher = client.addPublisher(PASSING_TOPIC, 0))
            {
                publisher.awaitConnected(TIMEOUT);
                while (publisher.offer(body, 0, 100) > 0)
                {
                    // Until the window is full.
                }
                publisher.offer(body, 0, LARGE_LENGTH);
                passedSessions.incrementAndGet();
                giveWay(server);
            }
        }
    }

    private void produce(final PerigeeServer server, final PerigeeClient client, final int queueId)
    {
        final UnsafeBuffer body = new UnsafeBuffer(new byte[LARGE_LENGTH]);
        final long[] nextOffset = new long[1];
        try (Publisher publisher = client.addPublisher(TOPIC, queueId).ackHandler(
            (sequence, count, status, toQueueId, queueOffset, position, recordLength) ->
            {
                assertEquals(0, status);
                assertEquals(queueId, toQueueId);
                assertEquals(nextOffset[0], queueOffset);
                nextOffset[0] += count;
                stored.addAndGet(count);
            }))
        {
            publisher.awaitConnected(TIMEOUT);
            for (int i = 0; i < MESSAGES_IN_A_QUEUE; i++)
            {
                final int length = fill(body, queueId, i);
                while (publisher.offer(body, 0, length) < 0)
                {
                    publisher.poll();
                    giveWay(server);
                }
                publisher.poll();
            }
            assertTrue(publisher.awaitAnswers(TIMEOUT));
        }
    }

    private void consume(final PerigeeServer server, final PerigeeClient client)
    {
        final UnsafeBuffer expected = new UnsafeBuffer(new byte[LARGE_LENGTH]);
        final long[] next = new long[QUEUES];
        final Subscription subscription = new Subscription().topic(TOPIC).allQueues().fromEarliest().group("desk");
        try (Subscriber subscriber = client.addSubscriber(subscription))
        {
            subscriber.awaitConnected(TIMEOUT);
            int received = 0;
            while (received < QUEUES * MESSAGES_IN_A_QUEUE)
            {
                final int count = subscriber.poll((message) -> check(message, next, expected), 100);
                received += count;
                if (0 == count)
                {
                    giveWay(server);
                }
            }
            assertTrue(subscriber.awaitCommits(TIMEOUT));
            final int topicId = subscriber.topicId(TOPIC);
            for (int queueId = 0; queueId < QUEUES; queueId++)
            {
                assertEquals(MESSAGES_IN_A_QUEUE, subscriber.nextOffset(topicId, queueId));
            }
        }
    }

    private static void check(final RecordView message, final long[] next, final UnsafeBuffer expected)
    {
        final int queueId = message.queueId();
        final long index = next[queueId]++;
        assertEquals(index, message.queueOffset());
        final int length = fill(expected, queueId, index);
        final byte[] body = new byte[message.bodyLength()];
        message.buffer().getBytes(message.bodyOffset(), body);
        final byte[] expectedBody = new byte[length];
        expected.getBytes(0, expectedBody);
        assertArrayEquals(expectedBody, body);
    }

    /** A unique body, with a different value in every word. */
    private static int fill(final UnsafeBuffer body, final int queueId, final long index)
    {
        final int length = LARGE_INTERVAL - 1 == index % LARGE_INTERVAL ?
            LARGE_LENGTH - queueId * Long.BYTES : HEADER_LENGTH + (int)(index * 31 % SMALL_LENGTH_RANGE);
        body.putLong(0, queueId, ByteOrder.LITTLE_ENDIAN);
        body.putLong(Long.BYTES, index, ByteOrder.LITTLE_ENDIAN);
        int offset = HEADER_LENGTH;
        for (; offset + Long.BYTES <= length; offset += Long.BYTES)
        {
            body.putLong(offset, index * QUEUES + queueId + offset, ByteOrder.LITTLE_ENDIAN);
        }
        for (; offset < length; offset++)
        {
            body.putByte(offset, (byte)(index + offset));
        }

        return length;
    }

    private void giveWay(final PerigeeServer server)
    {
        if (null != server.fault() || null != failure.get())
        {
            throw new AssertionError("the server or another client failed: " + server.fault());
        }
        Thread.yield();
    }

    private Thread run(final Runnable loop)
    {
        final Thread thread = new Thread(() ->
        {
            try
            {
                loop.run();
            }
            catch (final Throwable ex)
            {
                failure.compareAndSet(null, ex);
            }
        });
        thread.setDaemon(true);
        thread.start();

        return thread;
    }
}
