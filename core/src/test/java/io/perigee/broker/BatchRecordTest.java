package io.perigee.broker;

import io.perigee.broker.simulation.AckRow;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.PositionName;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PullEndDecoder;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Readers of messages that were stored together. */
class BatchRecordTest extends RetryFixture
{
    private static final int RUN_LENGTH = 4;
    private static final long MUCH_CREDIT = 1 << 30;

    private final List<Long> positions = new ArrayList<>();

    /** The first run only raises the version of the log. */
    @BeforeEach
    void sendThreeRuns()
    {
        for (int i = 0; i < 3; i++)
        {
            sendRun(RUN_LENGTH, "message ");
        }
        assertEquals(BatchLayout.entryLength(false, "message 4".length()), positions.get(5) - positions.get(4));
    }

    @Test
    void shouldRetryOnlyTheMessageThatWasSentBack()
    {
        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, positions.get(5), 1, RETRIES));
        fixture.killAndStart();
        final int groupId = join();
        assertEquals(ErrorCode.OK, sendBack(groupId, TOPIC, positions.get(7), 1, RETRIES));
        for (final long position : List.of(recordOfSecondRun(), positions.get(5) + Long.BYTES))
        {
            assertEquals(ErrorCode.MESSAGE_NOT_FOUND, sendBack(groupId, TOPIC, position, 1, RETRIES));
        }
        fixture.pass(TimeUnit.SECONDS.toNanos(2));

        assertEquals(List.of("message 5 1 orders", "message 7 1 orders"), read(RETRY_TOPIC));
    }

    @Test
    void shouldReportEachMessageOfDamagedRecordAndServeTheOthers()
    {
        restart();
        assertEquals(positions, positions(TOPIC));
        fixture.storage.flipBit(
            Path.of("/data", DirectoryLayout.COMMIT_LOG, PositionName.of(0)), positions.get(7) + Long.BYTES, 0);

        final TestClient consumer = TestClient.connected(fixture, Lane.DELIVERY);
        for (int offset = RUN_LENGTH; offset < 2 * RUN_LENGTH; offset++)
        {
            consumer.pull(offset, offset, 0, MUCH_CREDIT);
            final PullEndDecoder end =
                new PullEndDecoder().wrapAndApplyHeader(consumer.reply(), 0, consumer.replyHeader());
            assertEquals(ErrorCode.CORRUPT.status(), end.status());
            assertEquals(positions.get(offset), end.damagedPosition());
        }
        assertEquals(positions.subList(0, RUN_LENGTH), positions(TOPIC));

        fixture.pass(TimeUnit.SECONDS.toNanos(1));
        final String report = fixture.errors.remove(0).getMessage();
        assertTrue(report.contains("position " + recordOfSecondRun() + " "), report);
    }

    @Test
    void shouldPrefetchWholeRecordForOneOfItsMessages()
    {
        final int count = 8;
        final int bodyLength = 1250;
        sendRun(count, "x".repeat(bodyLength));
        restart();
        final TestClient consumer = TestClient.connected(fixture, Lane.DELIVERY);
        consumer.pull(1, positions.size() - 1, 0, MUCH_CREDIT);
        fixture.runUntilIdle();

        assertTrue(fixture.counter(BrokerCounters.TYPE_PREFETCHED_BYTES) > count * bodyLength);
    }

    private long recordOfSecondRun()
    {
        return positions.get(RUN_LENGTH) - BatchLayout.FIRST_ENTRY_OFFSET;
    }

    private void restart()
    {
        fixture.stop();
        fixture.start();
    }

    private void sendRun(final int count, final String text)
    {
        final int end = positions.size() + count;
        for (int i = positions.size(); i < end; i++)
        {
            member.send(TOPIC, 0, text + i);
        }
        while (positions.size() < end)
        {
            for (final AckRow row : AckRow.of(member.reply(), 0))
            {
                for (int i = 0; i < row.runLength(); i++)
                {
                    positions.add(row.position() + (long)i * row.recordLengthBytes());
                }
            }
        }
    }
}
