package io.perigee.server;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.client.ClientContext;
import io.perigee.client.DirectReadState;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.shared.WindowMapper;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.DirectoryLayout;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A direct reader of a real window, which the broker's thread overwrites again and again.
 */
@Tag("system")
@Timeout(60)
class DirectReadSystemTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String TOPIC = "load";
    private static final int QUEUES = 2;
    private static final int SEGMENT_LENGTH = 512 * 1024;
    private static final int LARGE_LENGTH = 40 * 1024;
    /** About two windows. */
    private static final int MESSAGES = 4_000;

    @TempDir
    private Path directory;
    private final UnsafeBuffer body = new UnsafeBuffer(new byte[LARGE_LENGTH]);
    private final long[] nextOffsets = new long[QUEUES];
    private final MessageHandler handler = this::onMessage;
    private long sentCount;

    @Test
    void shouldReadEveryMessageOnceWhetherItKeepsUpOrIsOvertaken()
    {
        try (PerigeeServer server = launch())
        {
            try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(server.nameServer()));
                Publisher publisher = client.addPublisher(TOPIC, 0);
                Subscriber subscriber = client.addSubscriber(
                    new Subscription().group("g").commitsDelivered(true).topic(TOPIC).directRead(true)))
            {
                publisher.awaitConnected(TIMEOUT);
                subscriber.awaitConnected(TIMEOUT);
                for (int round = 0; round < 3; round++)
                {
                    keepUp(publisher, subscriber);
                    // Without a poll of the subscriber.
                    send(publisher, MESSAGES);
                    assertTrue(publisher.awaitAnswers(TIMEOUT));
                }
                keepUp(publisher, subscriber);
                assertTrue(subscriber.directMessages() <= sentCount - 3 * MESSAGES / 2, "it was never overtaken");
            }
            assertNull(server.fault());
        }
    }

    @Test
    void shouldReadOnByDefaultWhenTheFileOfTheWindowIsReplaced() throws IOException
    {
        try (PerigeeServer server = launch();
            PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(server.nameServer()));
            Publisher publisher = client.addPublisher(TOPIC, 0))
        {
            publisher.awaitConnected(TIMEOUT);
            try (Subscriber subscriber = client.addSubscriber(new Subscription().topic(TOPIC)))
            {
                exchangeUntil(DirectReadState.ACTIVE, publisher, subscriber);
                final Path window = directory.resolve(DirectoryLayout.WINDOW_FILE);
                final byte[] zeros = new byte[(int)Files.size(window)];
                Files.delete(window);
                final long directCount = subscriber.directMessages() + MESSAGES;
                while (subscriber.directMessages() < directCount)
                {
                    exchange(publisher, subscriber);
                }
                Files.write(window, zeros);
            }

            Arrays.fill(nextOffsets, 0);
            try (Subscriber subscriber = client.addSubscriber(new Subscription().topic(TOPIC)))
            {
                exchangeUntil(DirectReadState.NO_ACCESS, publisher, subscriber);
                exchange(publisher, subscriber);
            }
        }
    }

    @Test
    void shouldMapTheWindowOutsideThePollingThread()
    {
        final CompletableFuture<Thread> mappingThread = new CompletableFuture<>();
        final WindowMapper failing = new WindowMapper()
        {
            @Override
            public UnsafeBuffer map(final String path, final int lengthBytes)
            {
                mappingThread.complete(Thread.currentThread());
                return null;
            }

            @Override
            public void unmap(final UnsafeBuffer mapping)
            {
            }
        };
        try (PerigeeServer server = launch();
            PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(server.nameServer()));
            Publisher publisher = client.addPublisher(TOPIC, 0);
            Subscriber subscriber = client.addSubscriber(new Subscription().topic(TOPIC).windowMapper(failing)))
        {
            exchangeUntil(DirectReadState.NO_ACCESS, publisher, subscriber);

            assertNotSame(Thread.currentThread(), mappingThread.join());
        }
    }

    private PerigeeServer launch()
    {
        return Servers.launch(new PerigeeServerContext()
            .set(JournalContext.DIRECTORY, directory)
            .set(PerigeeServerContext.PORT, 0)
            .set(JournalContext.SEGMENT_LENGTH, SEGMENT_LENGTH)
            .set(BrokerContext.FLUSH_MODE, FlushMode.ASYNC)
            .set(BrokerContext.MAX_MESSAGE_LENGTH, 128 * 1024)
            .topic(TOPIC, QUEUES));
    }

    private void exchangeUntil(final DirectReadState state, final Publisher publisher, final Subscriber subscriber)
    {
        while (state != subscriber.directReadState())
        {
            exchange(publisher, subscriber);
        }
    }

    /** Send some messages, and read all. */
    private void exchange(final Publisher publisher, final Subscriber subscriber)
    {
        send(publisher, 200);
        while (nextOffsets[0] + nextOffsets[1] < sentCount)
        {
            if (0 == publisher.poll() + subscriber.poll(handler, 50))
            {
                giveWay();
            }
        }
    }

    /** Until many messages were read directly, and all were read. */
    private void keepUp(final Publisher publisher, final Subscriber subscriber)
    {
        final long directCount = subscriber.directMessages() + MESSAGES;
        do
        {
            exchange(publisher, subscriber);
            final DirectReadState state = subscriber.directReadState();
            assertTrue(state.isAvailable() || DirectReadState.CONNECTING == state, state.description());
        }
        while (subscriber.directMessages() < directCount || DirectReadState.ACTIVE != subscriber.directReadState());
    }

    private void send(final Publisher publisher, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            for (int offset = 0; offset < length(sentCount); offset += Long.BYTES)
            {
                body.putLong(offset, sentCount + offset);
            }
            while (publisher.offer((int)(sentCount % QUEUES), body, 0, length(sentCount)) < 0)
            {
                publisher.poll();
                giveWay();
            }
            sentCount++;
        }
    }

    private void onMessage(final RecordView message)
    {
        assertEquals(nextOffsets[message.queueId()]++, message.queueOffset());
        final long number = message.queueOffset() * QUEUES + message.queueId();
        assertEquals(length(number), message.bodyLength());
        for (int offset = 0; offset < message.bodyLength(); offset += Long.BYTES)
        {
            assertEquals(number + offset, message.buffer().getLong(message.bodyOffset() + offset));
        }
    }

    private static int length(final long number)
    {
        return 0 == number % 777 ? LARGE_LENGTH : Long.BYTES * (int)(1 + number % 50);
    }

    private static void giveWay()
    {
        assertFalse(Thread.currentThread().isInterrupted());
        Thread.yield();
    }
}
