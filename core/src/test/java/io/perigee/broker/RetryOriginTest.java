package io.perigee.broker;

import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.OffsetMessageId;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RetryOriginTest extends RetryFixture
{
    private static final String ID = "ORIGIN_MESSAGE_ID";

    @Test
    void shouldKeepTheFirstIdAndTopicThroughRetriesAndDeadLetters()
    {
        final long position = send(Map.of("UNIQ_KEY", "first", "RETRY_TOPIC", "forged", ID, "forged"));
        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, position, 1, 1));
        fixture.pass(TimeUnit.SECONDS.toNanos(2));
        final RecordView retry = records(RETRY_TOPIC).get(0);
        assertEquals(ErrorCode.OK, sendBack(join(), RETRY_TOPIC, retry.position(), 1, 1));
        fixture.pass(LATE_NS);
        final RecordView letter = records(RETRY_TOPIC + 1).get(0);

        assertEquals(Map.of("UNIQ_KEY", "first", "RETRY_TOPIC", "orders", ID, "first"), properties(retry));
        assertEquals(properties(retry), properties(letter));
        assertEquals(retry.length(), letter.length());
    }

    @Test
    void shouldNameThePlaceOfAMessageWithoutAUsableUniqueId()
    {
        for (final Map<String, String> properties :
            List.of(Map.<String, String>of(), Map.of("UNIQ_KEY", "x".repeat(600))))
        {
            final long position = send(properties);
            final RecordView letter = deadLetter(position);

            assertEquals(OffsetMessageId.of("b0", letter.bornTimestampMs(), position), letter.property(ID));
        }
    }

    @Test
    void shouldAddTheOriginToPropertiesOfAnotherFormat()
    {
        final byte[] raw = {9, 9, 9};
        member.sendClaiming(raw.length, 0, raw.length, raw);

        final RecordView letter = deadLetter(storedPosition());

        assertEquals("orders", letter.property("RETRY_TOPIC"));
        assertEquals(Set.of("RETRY_TOPIC", ID), properties(letter).keySet());
        assertEquals(raw.length, letter.propertiesLength() - letter.originLength());
    }

    @Test
    void shouldAddTheOriginToTheLongestMessage()
    {
        member.sendBatch(1, 0, 1024, BrokerFixture.MAX_MESSAGE_LENGTH - 64);
        final long position = storedPosition();

        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, position, DEAD_LETTER, RETRIES));
        final long before = fixture.positions().append().get();
        fixture.pass(LATE_NS);

        assertTrue(fixture.positions().append().get() - before > 96 + 1024 + BrokerFixture.MAX_MESSAGE_LENGTH);
    }

    private RecordView deadLetter(final long position)
    {
        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, position, DEAD_LETTER, RETRIES));
        fixture.pass(LATE_NS);
        final List<RecordView> letters = records(RETRY_TOPIC);

        return letters.get(letters.size() - 1);
    }

    private long send(final Map<String, String> properties)
    {
        final byte[] bytes = new byte[1024];
        final int length = PropertiesCodec.encode(properties, new UnsafeBuffer(bytes), 0);
        member.sendClaiming(length, 0, length, Arrays.copyOf(bytes, length));

        return storedPosition();
    }

    private static Map<String, String> properties(final RecordView view)
    {
        final Map<String, String> properties = new HashMap<>();
        view.properties(properties);

        return properties;
    }
}
