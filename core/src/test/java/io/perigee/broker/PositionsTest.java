package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.simulation.AckRow;
import io.perigee.journal.JournalContext;
import io.perigee.transport.Lane;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.LongHashSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

import static io.perigee.broker.config.BrokerContext.FLUSH_INTERVAL;
import static io.perigee.broker.config.BrokerContext.MAX_ATTRIBUTES_LENGTH;
import static io.perigee.broker.config.BrokerContext.MAX_MESSAGE_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A published position is always the start of a record.
 */
class PositionsTest
{
    private static final int SEGMENTS = 8;
    private static final int SEGMENT_LENGTH = 256 * 1024;
    private static final int BODY_LENGTH = 1000;
    private static final int ROUNDS = 100;
    private static final int SENDS_IN_A_ROUND = 8;

    private final Set<Long> seen = new TreeSet<>();
    private final LongHashSet recordBegins = new LongHashSet();

    @ParameterizedTest
    @EnumSource
    void shouldPublishBeginsOfRecordsOnly(final FlushMode flushMode)
    {
        try (BrokerFixture fixture = new BrokerFixture(flushMode, PositionsTest::forceLittle))
        {
            recordBegins.add(fixture.broker().commitPosition());
            for (int segment = 0; segment < SEGMENTS; segment++)
            {
                recordBegins.add((long)segment * SEGMENT_LENGTH);
            }
            final TestClient producer = TestClient.connected(fixture, Lane.REQUEST);
            int sent = 0;
            for (int round = 0; round < ROUNDS; round++)
            {
                for (int i = 0; i < SENDS_IN_A_ROUND; i++)
                {
                    producer.send(1, 0, "x".repeat(BODY_LENGTH + sent++ % 64));
                }
                stepAndLook(fixture);
                readAcks(producer);
            }

            assertTrue(recordBegins.size() > ROUNDS * SENDS_IN_A_ROUND);
            seen.removeIf(recordBegins::contains);
            assertEquals(Set.of(), seen);
            assertEquals(List.of(), fixture.errors);
        }
    }

    private void stepAndLook(final BrokerFixture fixture)
    {
        for (int i = 0; i < 20; i++)
        {
            for (int agent = 0; agent < fixture.broker().agentCount(); agent++)
            {
                fixture.step(agent);
                seen.add(fixture.positions().durable().get());
                seen.add(fixture.positions().commit().get());
                seen.add(fixture.positions().dispatch().get());
            }
        }
    }

    private void readAcks(final TestClient producer)
    {
        for (MutableDirectBuffer frame = producer.reply(); null != frame; frame = producer.reply())
        {
            for (final AckRow result : AckRow.of(frame, 0))
            {
                for (int i = 0; i <= result.runLength(); i++)
                {
                    recordBegins.add(result.position() + (long)i * result.recordLengthBytes());
                }
            }
        }
    }

    private static void forceLittle(final BrokerContext ctx)
    {
        ctx.set(FLUSH_INTERVAL, 1_000L);
        ctx.journal().set(JournalContext.SEGMENT_LENGTH, SEGMENT_LENGTH);
        ctx.set(MAX_MESSAGE_LENGTH, 2 * 1024)
            .set(MAX_ATTRIBUTES_LENGTH, 64);
    }
}
