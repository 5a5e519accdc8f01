package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.MessageBatch;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Publisher;
import io.perigee.client.StoredMessage;
import io.perigee.client.Subscription;
import io.perigee.journal.JournalContext;
import io.perigee.journal.inspect.InspectionListener;
import io.perigee.journal.inspect.JournalInspector;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.DirectoryLayout;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import static io.perigee.journal.storage.StoragePages.PAGE_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Messages that share their properties in a record take less space, and read as they were sent. */
class PackedBatchTest extends SubscriberCluster
{
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int BURST = 256;
    private static final int COUNT = 900;
    private static final int MANY = 30_000;
    private static final String WIDE = "wide";

    private Node node;
    private long foundPosition;

    @Test
    void shouldServeEachReaderWhatWasSent()
    {
        start();
        final List<String> pulled = read(queueZero());
        final List<String> direct = read(directly());
        final List<String> filtered = read(queueZero().sql("UNIQ_KEY = '" + id(700) + "' AND TAGS = 't1'"));
        final List<String> sent = IntStream.range(0, COUNT).mapToObj(PackedBatchTest::order)
            .filter((message) -> 0 == message.queueId()).map(PackedBatchTest::describe).toList();

        send(TOPIC, COUNT, PackedBatchTest::order);

        assertRead(sent, pulled);
        assertRead(sent, direct);
        assertRead(List.of(describe(order(700))), filtered);
        assertFound();

        node.kill();
        node.restart();
        assertRead(sent, read(queueZero()));
        final Path directory = node.context().journal().get(JournalContext.DIRECTORY);
        node.stop();
        final JournalInspector inspector = new JournalInspector(node.storage, directory);
        assertEquals(List.of(), inspector.verify(true, InspectionListener.NONE).defects());
        assertEquals(RecordType.PACKED_BATCH,
            RecordLayout.type(inspector.record(inspector.record(foundPosition).enclosingPosition()).record(), 0));

        files(DirectoryLayout.CONSUME_QUEUES).forEach(node.storage::lose);
        node.restart();
        assertRead(sent, read(queueZero()));
        assertFound();
    }

    /** Some of its messages have nothing but a body, with or without the tag of the first. */
    @Test
    void shouldStoreAnExplicitBatchAsOnePackedRecord()
    {
        start();
        final List<OutgoingMessage> messages = IntStream.range(0, 20).mapToObj(
            (i) -> i % 10 < 8 ? order(i) : message(0, "plain " + i).tagHash(i % 2 * "t0".hashCode())).toList();
        final MessageBatch batch = new MessageBatch(2048);
        messages.forEach((message) -> assertTrue(batch.add(message)));
        final List<String> sent = messages.stream().map(PackedBatchTest::describe).toList();
        final List<String> direct = read(directly());

        try (Publisher publisher = node.client.addIdempotentPublisher(TOPIC, node.name, 0))
        {
            publisher.ackHandler((sequence, count, status, queue, offset, position, length) -> foundPosition = position)
                .awaitConnected(TIMEOUT);
            assertTrue(publisher.offerBatch(0, batch) > 0);
            assertTrue(publisher.awaitAnswers(TIMEOUT));
        }

        assertRead(sent, direct);
        final long length = node.context().positions().append().get() - foundPosition;
        assertTrue(length < batch.lengthBytes() * 2 / 3, length + " bytes");
        node.kill();
        node.restart();
        assertRead(sent, read(queueZero()));
    }

    @Test
    void shouldKeepLastValues()
    {
        start();
        node.administer((admin) -> admin.keepLastValues(TOPIC, 10, 256));
        final IntFunction<OutgoingMessage> values = (i) -> withKey(order(i).queueId(0), "k" + i % 2);
        final List<String> last = List.of(describe(values.apply(COUNT - 2)), describe(values.apply(COUNT - 1)));

        send(TOPIC, COUNT, values);

        assertRead(last, read(new Subscription().topic(TOPIC).conflate()));
        node.kill();
        node.restart();
        assertRead(last, read(new Subscription().topic(TOPIC).conflate()));
    }

    @Test
    void shouldPackQueuesWithoutProperties()
    {
        start();
        final int count = 10 * COUNT;
        final IntFunction<OutgoingMessage> messages = (i) -> withKey(message(0, "m".repeat(i % 50)), "k" + i);
        final List<String> sent = IntStream.range(0, count).mapToObj((i) -> describe(messages.apply(i))).toList();

        send(TOPIC, count, messages);

        node.stop();
        assertTrue(diskLength(DirectoryLayout.CONSUME_QUEUES) < 10 * count);
        node.restart();
        assertRead(sent, read(queueZero()));
    }

    /** With four queues, their first and last blocks take 2 of these bytes. */
    @ParameterizedTest
    @CsvSource({"1, 135", "4, 147"})
    void shouldStoreClassicMessageInFewBytes(final int queueCount, final int maxLength)
    {
        assertDiskLength(maxLength, (i) -> message(i % queueCount, "b".repeat(100)).property("UNIQ_KEY", id(i)));
    }

    /** The first and last blocks of so short queues take 10 of these bytes. */
    @Test
    void shouldStoreMixedMessagesInFewBytes()
    {
        final SplittableRandom random = new SplittableRandom(1);
        assertDiskLength(290, (i) -> withTag(withKey(message(random.nextInt(16), "b".repeat(random.nextInt(40, 401))),
            HexFormat.of().toHexDigits(i)), "tag-" + random.nextInt(8)));
    }

    private void assertDiskLength(final int maxLength, final IntFunction<OutgoingMessage> messages)
    {
        start();
        send(WIDE, MANY, messages);
        passMs(100);
        node.stop();

        final double length = (diskLength(DirectoryLayout.COMMIT_LOG) + diskLength(DirectoryLayout.CONSUME_QUEUES) +
            diskLength(DirectoryLayout.KEY_INDEX)) / (double)MANY;
        assertTrue(length <= maxLength, length + " bytes for a message");
    }

    private void start()
    {
        settings = (ctx) -> ctx.initialTopic(WIDE, 16)
            .set(BrokerContext.MAX_IN_FLIGHT, BURST).set(BrokerContext.SLAB_LENGTH, 1 << 20)
            .set(BrokerContext.CHECKPOINT_LENGTH, 1L << 26).set(BrokerContext.CHECKPOINT_INTERVAL, TIMEOUT.toNanos())
            .set(BrokerContext.MAX_MESSAGE_LENGTH, 1 << 15)
            .journal().set(JournalContext.SEGMENT_LENGTH, 1 << 20).set(JournalContext.QUEUE_FILE_ENTRIES, MANY);
        node = new Node("b1");
    }

    private void send(final String topic, final int count, final IntFunction<OutgoingMessage> messages)
    {
        try (Publisher publisher = node.client.addIdempotentPublisher(topic, node.name, 0))
        {
            publisher.awaitConnected(TIMEOUT);
            for (int i = 0; i < count; i++)
            {
                final OutgoingMessage message = messages.apply(i);
                while (publisher.offer(message) < 0)
                {
                    // As under load, the sends wait together.
                    node.hangMs(1);
                    assertTrue(publisher.awaitAnswers(TIMEOUT));
                }
            }
            assertTrue(publisher.awaitAnswers(TIMEOUT));
        }
    }

    private static Subscription queueZero()
    {
        return new Subscription().topic(TOPIC).queue(0).fromEarliest();
    }

    private Subscription directly()
    {
        return queueZero().directRead(true).windowMapper(new SimulatedWindowMapper(() -> node.storage));
    }

    private List<String> read(final Subscription subscription)
    {
        final List<String> messages = new ArrayList<>();
        final Member member = new Member(() -> subscription);
        member.handler = (message) -> messages.add(describe(message));
        member.connect(node);
        return messages;
    }

    private void assertRead(final List<String> expected, final List<String> messages)
    {
        await(() -> messages.size() >= expected.size());
        assertEquals(expected, messages);
    }

    private void assertFound()
    {
        node.administer((admin) ->
        {
            for (int i = 0; i < COUNT; i += 97)
            {
                final List<String> expected = List.of(describe(order(i)));
                final List<StoredMessage> found = admin.queryByUniqueId(TOPIC, id(i)).messages();
                assertEquals(expected, describe(found));
                foundPosition = found.get(0).record().position();
                assertEquals(expected, describe(admin.queryMessage(TOPIC, "k" + i, 9, 0, Long.MAX_VALUE).messages()));
            }
        });
    }

    private List<Path> files(final String directory)
    {
        return node.storage.files().stream().filter((file) -> file.toString().contains('/' + directory + '/')).toList();
    }

    /** Pages of zeros are holes, or space for later records. */
    private long diskLength(final String directory)
    {
        final byte[] zeros = new byte[PAGE_LENGTH];
        long length = 0;
        for (final Path file : files(directory))
        {
            final byte[] content = node.storage.content(file);
            for (int page = 0; page < content.length; page += PAGE_LENGTH)
            {
                length += Arrays.equals(zeros, Arrays.copyOfRange(content, page, page + PAGE_LENGTH)) ? 0 : PAGE_LENGTH;
            }
        }
        return length;
    }

    private static OutgoingMessage order(final int i)
    {
        final OutgoingMessage message = message(i < COUNT / 2 ? 0 : i % 2, "order " + i).property("UNIQ_KEY", id(i));
        return withTag(withKey(message, "k" + i), "t" + i % 3);
    }

    /** As the classic API creates them, at 100 messages a millisecond. */
    private static String id(final int i)
    {
        return "0A0000011F2E3D4C" + HexFormat.of().withUpperCase().toHexDigits((long)(i / 100) << Short.SIZE | i);
    }

    private static OutgoingMessage withKey(final OutgoingMessage message, final String key)
    {
        return message.keys(new UnsafeBuffer(key.getBytes(StandardCharsets.US_ASCII)), 0, key.length());
    }

    private static OutgoingMessage withTag(final OutgoingMessage message, final String tag)
    {
        return message.tagHash(tag.hashCode()).property("TAGS", tag);
    }

    private static List<String> describe(final List<StoredMessage> messages)
    {
        return messages.stream().map((message) -> describe(message.record())).toList();
    }

    private static String describe(final OutgoingMessage message)
    {
        final byte[] payload = new byte[(int)message.payloadLength()];
        message.copyPayload(new UnsafeBuffer(payload), 0);
        return List.of(message.tagHash(), message.keysLength(), message.bodyLength()) + BitUtil.toHex(payload);
    }

    private static String describe(final RecordView message)
    {
        final byte[] payload = new byte[message.keysLength() + message.propertiesLength() + message.bodyLength()];
        message.buffer().getBytes(message.keysOffset(), payload);
        return List.of(message.tagHash(), message.keysLength(), message.bodyLength()) + BitUtil.toHex(payload);
    }
}
