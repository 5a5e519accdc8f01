package io.perigee.broker.simulation;

import io.perigee.client.Subscription;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PassFrames.Source;
import io.perigee.protocol.Permission;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Subscribers that start many segments before the end of the log. */
class LateStreamTest extends StreamFixture
{
    private static final int SEGMENT_LENGTH = ReplicationFixture.SEGMENT_LENGTH;

    private final List<Throwable> errors = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {1, 16})
    void shouldReadNearlyAllOfABacklogInTheStream(final int queueCount)
    {
        startBroker(Source.OWN_STREAM);
        node.administer((admin) -> admin.forceAlterTopic(TOPIC, queueCount, queueCount, Permission.READ_WRITE));
        reopenPublisher();
        flow(1_000, 16, (i) -> own(i % queueCount, i + "x".repeat(100)));
        final Host host = new Host();

        host.subscribe().assertReceived(sent);

        assertTrue(host.pulledMessages < sent.size() / 10, "pulled " + host.pulledMessages);
        assertTrue(host.ownMessages < sent.size() * 1.1, "streamed " + host.ownMessages);
    }

    @Test
    void shouldLeaveASparseReaderItsPulls()
    {
        startBroker(Source.OWN_STREAM);
        flow(500, 16, (i) -> 0 == i % 21 ? keyed(i) : foreign(i));
        final Host host = new Host();

        host.subscribe().assertReceived(sent);

        assertEquals(0, host.ownMessages);
    }

    @Test
    void shouldReportADamagedRecordAndBringTheRest()
    {
        startBroker(Source.OWN_STREAM, (ctx) -> ctx.errorHandler(errors::add));
        fill(300);
        final String damaged = "the damaged message";
        flow(1, 1, (_) -> message(1, damaged));
        fill(700);
        flip(damaged);
        final Host host = new Host();

        final Reader reader = host.subscribe((subscription) -> subscription.skipGaps(true));

        reader.assertReceived(sent);
        assertEquals(List.of("damaged"), reader.events);
        assertEquals(1, errors.size(), errors::toString);
        assertTrue(host.ownMessages > 2_000, "streamed " + host.ownMessages);
    }

    @Test
    void shouldWaitAtADamagedRecordWithOnlyItsQueue()
    {
        startBroker(Source.OWN_STREAM, (ctx) -> ctx.errorHandler(errors::add));
        fill(200);
        final String damaged = "the damaged message";
        flow(1, 1, (_) -> message(1, damaged));
        flow(200, 8, (i) -> 1 == i % QUEUES ? message(1, "after the damage") : keyed(i));
        flip(damaged);

        final Reader reader = new Host().subscribe((subscription) -> subscription.skipGaps(false));

        reader.assertReceived(sent);
        assertEquals(ErrorCode.WAITS_AT_DAMAGE, reader.subscriber.fault());
    }

    @Test
    void shouldReportTheMessagesThatRetentionRemovesUnderTheStream()
    {
        startBroker(Source.OWN_STREAM,
            (ctx) -> ctx.journal().set(JournalContext.RETENTION_LENGTH, 24L * SEGMENT_LENGTH));
        fill(400);
        final Host host = new Host();
        final Reader reader = stopInStream(host, (subscription) -> subscription.skipGaps(true));

        fill(1_000);
        reader.limit = 100;

        await(() -> reader.bodies.contains(sent.getLast()) && 0 == reader.lag());
        assertEquals(QUEUES, reader.events.size(), reader.events::toString);
        final int topicId = reader.subscriber.topicId(TOPIC);
        assertEquals(sent.size() - reader.bodies.size(),
            IntStream.range(0, QUEUES).mapToLong((id) -> reader.subscriber.missedMessages(topicId, id)).sum());
    }

    @Test
    void shouldShowTheLagOfAReaderThatStopsInTheBacklog()
    {
        startBroker(Source.OWN_STREAM);
        fill(400);
        final Host host = new Host();
        final Reader reader = stopInStream(host, UnaryOperator.identity());

        passMs(2_500);

        final long lag = sent.size() - reader.bodies.size();
        assertEquals(List.of(lag, lag), List.of(reader.lag(), lagAtBroker(host)));
    }

    private Reader stopInStream(final Host host, final UnaryOperator<Subscription> options)
    {
        final Reader reader = host.subscribe((subscription) -> options.apply(subscription.creditBytes(4_096)));
        reader.limit = 1;
        await(() -> reader.bodies.size() > 500);
        reader.limit = 0;
        assertTrue(host.ownMessages > 0);
        return reader;
    }

    private void fill(final int durationMs)
    {
        flow(durationMs, 8, (i) -> own(i % QUEUES, i + "x".repeat(100)));
    }

    private void flip(final String body)
    {
        for (final Path file : node.storage.files())
        {
            final int index = new String(node.storage.content(file), StandardCharsets.ISO_8859_1).indexOf(body);
            if (index >= 0)
            {
                node.storage.flipBit(file, index, 0);
            }
        }
    }
}
