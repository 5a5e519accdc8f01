package io.perigee.broker.request;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RunPlace;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ReplyQueueTest
{
    private static final int MAX_IN_FLIGHT = 200;
    private static final int FRAME_LENGTH = 1376;

    private final ReplyPool pool = new ReplyPool();
    private final ReplyQueue replies = new ReplyQueue(pool, FRAME_LENGTH);

    @Test
    void shouldGatherEvenStridesInOneRow()
    {
        replies.add(send(1, 1000, 5, 240));
        replies.add(send(2, 1240, 6, 240));
        replies.add(send(3, 1480, 7, 240));

        assertEquals(1, size());
        final Reply row = replies.first();
        assertEquals(3, row.runLength);
        assertEquals(1, row.requestSequence);
        assertEquals(1000, row.position);
        assertEquals(5, row.queueOffset);
        assertEquals(3, replies.remove(1));
        assertTrue(replies.isEmpty());
    }

    @Test
    void shouldBeginANewRowWhereAStrideBreaks()
    {
        replies.add(send(1, 1000, 5, 240));
        replies.add(send(2, 1240, 6, 248));
        replies.add(send(4, 1488, 7, 248));
        replies.add(send(5, 1736, 9, 248));
        replies.add(send(6, 9999, 10, 248));

        assertEquals(5, size());
    }

    @Test
    void shouldNeverGatherFailures()
    {
        final BrokerEvent first = send(1, 0, 0, 0);
        first.status = ErrorCode.TOPIC_NOT_FOUND.status();
        final BrokerEvent second = send(2, 0, 1, 0);
        second.status = ErrorCode.TOPIC_NOT_FOUND.status();
        replies.add(first);
        replies.add(second);

        assertEquals(2, size());
    }

    @Test
    void shouldHoldAsManyRowsAsRequestsMayBeInFlightForEver()
    {
        long sequence = 1;
        for (int round = 0; round < 100; round++)
        {
            for (int i = 0; i < MAX_IN_FLIGHT; i++)
            {
                replies.add(send(sequence, sequence * 1000, sequence * 2, 240));
                sequence++;
            }
            assertEquals(MAX_IN_FLIGHT, size());
            assertEquals(sequence - MAX_IN_FLIGHT, replies.first().requestSequence);
            assertEquals(MAX_IN_FLIGHT, replies.remove(MAX_IN_FLIGHT));
        }
    }

    @Test
    void shouldLimitAllWindowsWhileClientsLeaveTooManyAnswersUnread()
    {
        final ReplyQueue unread = new ReplyQueue(pool, FRAME_LENGTH);
        for (int sequence = 1; sequence <= ReplyPool.SHARED_ROWS - ReplyBlock.MAX_ROWS; sequence++)
        {
            unread.add(send(sequence, 0, 0, 240));
        }
        assertEquals(Integer.MAX_VALUE, pool.windowLimit());

        replies.add(send(1, 1000, 5, 240));
        replies.add(send(2, 2000, 9, 240));
        assertEquals(1024, pool.windowLimit());

        unread.clear();
        replies.add(send(3, 3000, 7, 240));
        assertEquals(Integer.MAX_VALUE, pool.windowLimit());
        assertEquals(List.of(5L, 9L, 7L), rows().map((row) -> row.queueOffset).toList());
    }

    @Test
    void shouldKeepThePlacesOfRunsWhoseResultsWereReusedMeanwhile()
    {
        final Random random = new Random(1);
        final RunResults results = new RunResults();
        long added = 0;
        long removed = 0;
        // Each send has its number as the queue offset, and 8 bytes in the log.
        while (removed < 300_000)
        {
            final BrokerEvent run = send(added, 8 * added, 0, 0);
            run.kind = EventKind.SEND_RUN;
            run.messageCount = 2 + random.nextInt(random.nextBoolean() ? 5 : 2000);
            assertTrue(results.hasRoom(run));
            for (int i = 0; i < run.messageCount; i++, added++)
            {
                results.addPlace(run, 1, i % 2, added, 8);
            }
            replies.add(run);
            RunResults.release(run);

            for (int i = random.nextInt(12); i > 0 && !replies.isEmpty(); i--)
            {
                final Reply row = replies.first();
                final UnsafeBuffer places = new UnsafeBuffer(new byte[FRAME_LENGTH - RunPlace.FRAME_OVERHEAD]);
                row.copyPlaces(places, 0);
                assertEquals(List.of(removed, 8 * removed), List.of(row.requestSequence, row.position));
                for (int place = 0; place < row.placesLength; place += RunPlace.LENGTH)
                {
                    assertEquals(removed++, RunPlace.queueOffset(places.getLong(place)));
                }
                assertEquals(row.placesLength / RunPlace.LENGTH, replies.remove(1));
            }
        }
    }

    private Stream<Reply> rows()
    {
        return Stream.iterate(replies.first(), Objects::nonNull, replies::after);
    }

    private long size()
    {
        return rows().count();
    }

    private static BrokerEvent send(
        final long sequence, final long position, final long queueOffset, final int recordLength)
    {
        final BrokerEvent event = new BrokerEvent();
        event.begin(null);
        event.kind = EventKind.SEND;
        event.requestSequence = sequence;
        event.position = position;
        event.queueOffset = queueOffset;
        event.recordLength = recordLength;

        return event;
    }
}
