package io.perigee.broker.simulation;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.RecordsDecoder;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ExcerptDeliveryTest extends SubscriberCluster
{
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int BLOCK = MessageHeaderDecoder.ENCODED_LENGTH;
    private static final int RECORDS = BLOCK + RecordsDecoder.BLOCK_LENGTH + RecordsDecoder.recordsHeaderLength();

    private final Node node = new Node("b1");
    private boolean isIdempotent;
    private Consumer<UnsafeBuffer> onExcerpt = (excerpt) -> {};
    private int excerptCount;

    @BeforeEach
    void setUp()
    {
        // The first run raises the version of the log.
        send(20, (i) -> message(1, "first"));
        network.tap((sender, receiver, buffer, offset, length) -> onFrame(new UnsafeBuffer(buffer, offset, length)));
    }

    @ParameterizedTest
    @CsvSource({"false, 1, 0", "true, 3, 0", "false, 100, 4096", "true, 7, 4096"})
    void shouldHandOutTheSameBytesAsWholeRecords(final boolean hasProducerId, final int limit, final int credit)
    {
        isIdempotent = hasProducerId;
        final List<String> expanded = new ArrayList<>();
        final Member member = subscribe(0 == credit ? queueZero() : queueZero().creditBytes(credit));
        member.handler = (message) -> expanded.add(bytesOf(message));
        member.limit = limit;

        send(400, (i) -> 0 == i % 17 ? message(0, "m" + i).property("p", "v") : message(0, "m".repeat(i % 50 / 9) + i));

        await(() -> 400 == expanded.size());
        assertTrue(excerptCount > 10, "excerpts: " + excerptCount);

        // A reader with credit for one message at a time gets each as a record of its own.
        excerptCount = 0;
        final List<String> whole = new ArrayList<>();
        final Member single = new Member(() -> queueZero().fromEarliest().creditBytes(1)).connect(node);
        single.handler = (message) -> whole.add(bytesOf(message));
        await(() -> 400 == whole.size());
        assertEquals(0, excerptCount);
        assertEquals(whole, expanded);
    }

    @Test
    void shouldDropRestOfExcerptWhenHandlerSeeks()
    {
        final Member member = subscribe(queueZero());
        final Subscriber subscriber = member.subscribers.get(0);
        final List<Long> offsets = new ArrayList<>();
        member.handler = (message) ->
        {
            offsets.add(message.queueOffset());
            assertEquals(message.queueOffset(), subscriber.nextOffset(message.topicId(), 0));
            assertTrue(4 != message.queueOffset() || subscriber.seek(message.topicId(), 0, 18));
        };

        send(20, (i) -> message(0, "m" + (100 + i)));

        await(() -> offsets.contains(19L));
        assertEquals(List.of(0L, 1L, 2L, 3L, 4L, 18L, 19L), offsets);
        assertTrue(excerptCount > 0);
    }

    @Test
    void shouldSkipExcerptsWithOtherTags()
    {
        subscribe(queueZero().tags("a"));

        send(100, (i) -> message(0, "m" + i).tagHash((i / 10 % 2 == 0 ? "a" : "b").hashCode()));

        assertReceived(IntStream.range(0, 100).filter((i) -> i / 10 % 2 == 0).mapToObj((i) -> "m" + i).toList());
        assertTrue(excerptCount > 0);
    }

    /** The first entry becomes a full one, gets another index, or gets a length past the end. */
    @ParameterizedTest
    @ValueSource(longs = {2, 1L << 16, 0x7000L << 32})
    void shouldReadAgainAfterInvalidExcerpt(final long bits)
    {
        final Member member = subscribe(queueZero());
        final int entry = BatchLayout.FIRST_ENTRY_OFFSET;
        onExcerpt = (excerpt) -> excerpt.putLong(entry, excerpt.getLong(entry) + (1 == excerptCount ? bits : 0));

        send(20, (i) -> message(0, "m" + i));

        assertReceived(IntStream.range(0, 20).mapToObj((i) -> "m" + i).toList());
        assertEquals(List.of("disconnected " + (1L << 16 == bits ? "SEQUENCE_GAP" : "FRAME_INVALID")), member.events);
    }

    private static Subscription queueZero()
    {
        return new Subscription().topic(TOPIC).queue(0);
    }

    private Member subscribe(final Subscription subscription)
    {
        final Member member = new Member(() -> subscription).connect(node);
        passMs(5);
        return member;
    }

    private void onFrame(final UnsafeBuffer frame)
    {
        final int templateId = new MessageHeaderDecoder().wrap(frame, 0).templateId();
        for (int record = RECORDS; RecordsDecoder.TEMPLATE_ID == templateId && record < frame.capacity();
            record += RecordLayout.length(frame, record))
        {
            if (RecordType.BATCH == RecordLayout.type(frame, record))
            {
                excerptCount++;
                onExcerpt.accept(new UnsafeBuffer(frame, record, RecordLayout.length(frame, record)));
            }
        }
    }

    /** Sends without waiting for each answer, so that the broker writes batch records. */
    private void send(final int count, final IntFunction<OutgoingMessage> messages)
    {
        try (Publisher publisher = isIdempotent ?
            node.client.addIdempotentPublisher(TOPIC, node.name, 0) : node.client.addPublisher(TOPIC, node.name, 0))
        {
            publisher.awaitConnected(TIMEOUT);
            for (int i = 0; i < count; i++)
            {
                while (publisher.offer(messages.apply(i)) < 0)
                {
                    assertTrue(publisher.awaitAnswers(TIMEOUT));
                }
                assertTrue(19 != i % 20 || publisher.awaitAnswers(TIMEOUT));
            }
        }
    }

    private static String bytesOf(final RecordView message)
    {
        final byte[] bytes = new byte[message.length()];
        message.buffer().getBytes(message.offset(), bytes);
        return BitUtil.toHex(bytes) + " " + (message.bodyOffset() - message.offset()) + " " + message.bodyLength();
    }
}
