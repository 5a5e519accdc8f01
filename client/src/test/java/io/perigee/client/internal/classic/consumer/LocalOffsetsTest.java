package io.perigee.client.internal.classic.consumer;

import io.perigee.client.ClientContext;
import io.perigee.client.Subscriber;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.consumer.dispatch.QueueWindow;
import io.perigee.common.message.MessageQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;

import static io.perigee.client.internal.shared.SharedDefaults.OFFSETS_DIRECTORY_PROPERTY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

class LocalOffsetsTest
{
    private static final String CLIENT = "127.0.0.1@a/b";
    private static final MessageQueue QUEUE = new MessageQueue(FakeSubscriber.TOPIC, "broker-a", 3);

    @TempDir
    private Path directory;
    private final FakeSubscriber subscriber = new FakeSubscriber();

    @BeforeEach
    void before()
    {
        System.setProperty(OFFSETS_DIRECTORY_PROPERTY, directory.toString());
    }

    @AfterEach
    void after()
    {
        System.clearProperty(OFFSETS_DIRECTORY_PROPERTY);
    }

    @Test
    void shouldRefuseASecondConsumerWithTheSameName() throws Exception
    {
        final LocalOffsets offsets = open(CLIENT);
        assertTrue(assertThrows(MQClientException.class, () -> open(CLIENT)).getMessage().contains("setInstanceName"));
        offsets.close();

        open(CLIENT).close();
    }

    @Test
    void shouldRefuseADamagedFile() throws Exception
    {
        store(TestRecords.TOPIC_ID);
        final Path file = directory.resolve("127.0.0.1@a_b/group/offsets");
        final String text = Files.readString(file);
        for (final String damaged : new String[]{"", text.replace("42", "43"), text.substring(1), "x"})
        {
            Files.writeString(file, damaged);
            assertTrue(assertThrows(MQClientException.class, () -> open(CLIENT)).getMessage().contains("Restore"));
            assertEquals(damaged, Files.readString(file));
        }
        Files.writeString(file, text);
        try (LocalOffsets offsets = open(CLIENT))
        {
            assertEquals(42, offsets.offset(QUEUE));
        }
    }

    @Test
    void shouldReadATopicThatWasCreatedAgainFromItsStart() throws Exception
    {
        store(TestRecords.TOPIC_ID - 1);
        try (LocalOffsets offsets = open(CLIENT))
        {
            offsets.resume(subscriber, QUEUE);
        }

        assertEquals(Map.of(3, new Subscriber.Position(0, 0, 0)), subscriber.sought);
    }

    @Test
    void shouldReadAQueueThatWasAddedFromItsStart() throws Exception
    {
        store(TestRecords.TOPIC_ID);
        try (LocalOffsets offsets = open(CLIENT))
        {
            offsets.resume(subscriber, new MessageQueue(FakeSubscriber.TOPIC, "broker-a", 4));
            offsets.resume(subscriber, new MessageQueue("Other", "broker-a", 5));
        }

        assertEquals(Map.of(4, new Subscriber.Position(0, 0, 0)), subscriber.sought);
    }

    @Test
    void shouldStartAsANewGroupAtABrokerThatConnectsLater() throws Exception
    {
        try (LocalOffsets offsets = open(CLIENT))
        {
            offsets.put(subscriber, new QueueWindow(QUEUE, TestRecords.TOPIC_ID, () -> true, (failed) -> {}), 42);
            offsets.resume(subscriber, new MessageQueue(FakeSubscriber.TOPIC, "broker-b", 0));
        }

        assertEquals(Map.of(), subscriber.sought);
    }

    @Test
    void shouldKeepTheLockWhenASecondConsumerIsRefused() throws Exception
    {
        final Path locks = Path.of("/proc/locks");
        assumeTrue(Files.isReadable(locks));
        final LocalOffsets offsets = open(CLIENT);
        try (offsets)
        {
            final String inode =
                ":" + Files.getAttribute(directory.resolve("127.0.0.1@a_b/group/lock"), "unix:ino") + " ";
            assumeTrue(Files.readString(locks).contains(inode));
            assertThrows(MQClientException.class, () -> open(CLIENT));

            assertTrue(Files.readString(locks).contains(inode));
        }
    }

    @Test
    void shouldContinueAtTheLatestOffsetsOfAnotherAddress() throws Exception
    {
        store(TestRecords.TOPIC_ID);
        Files.setLastModifiedTime(directory.resolve("127.0.0.1@a_b/group/offsets"), FileTime.fromMillis(0));
        try (LocalOffsets offsets = open("172.17.0.1@a/b"))
        {
            assertEquals(42, offsets.offset(QUEUE));
            offsets.put(subscriber, new QueueWindow(QUEUE, TestRecords.TOPIC_ID, () -> true, (failed) -> {}), 50);
        }
        try (LocalOffsets third = open("fd00::1@a/b"); LocalOffsets first = open(CLIENT))
        {
            assertEquals(50, third.offset(QUEUE));
            assertEquals(42, first.offset(QUEUE));
        }
    }

    @Test
    void shouldNotTakeTheOffsetsOfAnotherInstanceOrOfARunningConsumer() throws Exception
    {
        store(TestRecords.TOPIC_ID);
        try (LocalOffsets named = open("10.0.0.1@c");
            LocalOffsets running = open(CLIENT);
            LocalOffsets other = open("10.0.0.1@a/b"))
        {
            assertEquals(-1, named.offset(QUEUE));
            assertEquals(42, running.offset(QUEUE));
            assertEquals(-1, other.offset(QUEUE));
        }
    }

    private LocalOffsets open(final String clientId) throws MQClientException
    {
        return LocalOffsets.open(new ClientContext(), clientId, "group");
    }

    private void store(final int topicId) throws MQClientException
    {
        try (LocalOffsets offsets = open(CLIENT))
        {
            offsets.put(subscriber, new QueueWindow(QUEUE, topicId, () -> true, (failed) -> {}), 42);
        }
    }
}
