package io.perigee.broker.delivery.pull;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PullEndEncoder;
import org.junit.jupiter.api.Test;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertTrue;

class LatePullsTest
{
    private static final long MIB = 1024 * 1024;

    @Test
    void shouldBringPullsTogetherWithoutStarvingOne()
    {
        final LatePulls late = new LatePulls();
        final Place rear = new Place(0);
        final Place front = new Place(100 * MIB);
        for (final Place place : List.of(front, rear))
        {
            final PullSession pull = new PullSession(null, 1, 1, 0);
            pull.turnTo(place);
            late.add(pull);
        }

        takeTurns(late, 80);
        assertTrue(front.position >= 104 * MIB && rear.position >= 70 * MIB, front.position + ", " + rear.position);
        takeTurns(late, 80);
        assertTrue(Math.abs(front.position - rear.position) <= 4 * MIB, front.position + ", " + rear.position);
    }

    private static void takeTurns(final LatePulls late, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            final PullSession pull = late.next();
            pull.source().send(0);
            late.add(pull);
        }
    }

    private static final class Place implements PullSource
    {
        private long position;

        Place(final long position)
        {
            this.position = position;
        }

        @Override
        public boolean send(final long nowNs)
        {
            position += MIB;
            return true;
        }

        @Override
        public long position()
        {
            return position;
        }

        @Override
        public long sentOffset()
        {
            return 0;
        }

        @Override
        public long endOffset()
        {
            return 0;
        }

        @Override
        public ErrorCode readStatus()
        {
            return ErrorCode.OK;
        }

        @Override
        public long prefetch(final long from, final Stretch stretch)
        {
            return from;
        }

        @Override
        public void describeEnd(final PullEndEncoder end)
        {
            end.nextQueueOffset(0);
        }
    }
}
