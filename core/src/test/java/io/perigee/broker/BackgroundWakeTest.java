package io.perigee.broker;

import io.perigee.broker.append.FlushGate;
import io.perigee.broker.append.Flusher;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.search.SearchRequest;
import io.perigee.platform.idle.Blocker;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import io.perigee.protocol.Delay;
import io.perigee.protocol.SendAckDecoder;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;

import static io.perigee.platform.idle.WaitPlan.FOREVER;
import static io.perigee.platform.idle.WaitPlan.TICK_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The work for which a background thread does not wait until its sleep is over. */
class BackgroundWakeTest
{
    private final Sleeper housekeeping = new Sleeper();
    private final Sleeper prefetcher = new Sleeper();
    private BrokerContext context;
    private final BrokerFixture fixture = new BrokerFixture(FlushMode.ASYNC, (ctx) -> context = ctx);
    private final TestClient client = connect(Lane.REQUEST);

    @AfterEach
    void shouldHaveMetNoError()
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void shouldWakeHousekeepingForASearch()
    {
        assertFalse(housekeeping.isWoken());
        client.search(SearchRequest.KIND_KEY, 0, "key", 0, 0);
        client.reply();

        assertTrue(housekeeping.isWoken());
    }

    @Test
    void shouldWakeHousekeepingAsTheLogGrowsButNotForEachMessage()
    {
        final long startPosition = fixture.positions().append().get();
        int wakeUps = 0;
        while (fixture.positions().append().get() < startPosition + BrokerFixture.SEGMENT_LENGTH / 2)
        {
            send();
            wakeUps += housekeeping.isWoken() ? 1 : 0;
        }

        assertEquals(8, wakeUps);
        assertFalse(prefetcher.isWoken());
    }

    @Test
    void shouldWakeBothThreadsForAReaderOfOldMessages()
    {
        while (fixture.positions().append().get() < 3 * BrokerFixture.SEGMENT_LENGTH)
        {
            send();
        }
        fixture.stop();
        fixture.start();

        connect(Lane.DELIVERY).pull(1, 0, 0, 1024);
        fixture.runUntilIdle();
        assertTrue(housekeeping.isWoken(), "opens the file of the consume queue");
        assertTrue(prefetcher.isWoken());
    }

    @Test
    void shouldWakeHousekeepingForTheRecallOfAMovedMessage()
    {
        client.sendDelayed(1, "later", Delay.AFTER, TimeUnit.HOURS.toMillis(1));
        final SendAckDecoder.ResultsDecoder ack =
            new SendAckDecoder().wrapAndApplyHeader(client.reply(), 0, client.replyHeader()).results().next();
        final long dueTime = ack.queueOffset();
        final long position = ack.position();
        while (fixture.broker().log().minPosition() <= position)
        {
            assertTrue(fixture.positions().append().get() < 100 * BrokerFixture.SEGMENT_LENGTH, "is never moved");
            send();
            fixture.broker().log().retention().trim(fixture.positions().append().get());
            fixture.pass(TimeUnit.MILLISECONDS.toNanos(100));
        }

        final TestClient recaller = connect(Lane.REQUEST);
        recaller.recall(0, dueTime, position);
        recaller.reply();
        assertTrue(housekeeping.isWoken());
    }

    @Test
    void shouldHaveTheFlusherDueAtTheEndOfItsIntervalWhileRecordsAreUnforced()
    {
        final long intervalNs = context.get(BrokerContext.FLUSH_INTERVAL);
        fixture.pass(intervalNs);
        final long startNs = fixture.nowNs();
        final Flusher flusher = new Flusher(context, fixture.broker().log().flusher(), new FlushGate(null));
        flusher.onStart(startNs);
        assertEquals(FOREVER, flusher.dueInNs(startNs));

        send();
        send();
        assertEquals(intervalNs - TICK_NS, flusher.dueInNs(startNs + TICK_NS));
    }

    private TestClient connect(final Lane lane)
    {
        context.signals().connect(housekeeping.waiter, prefetcher.waiter);
        final TestClient connected = TestClient.connected(fixture, lane);
        housekeeping.isWoken();
        prefetcher.isWoken();
        return connected;
    }

    private void send()
    {
        client.send(1, 0, "x".repeat(100));
        client.reply();
    }

    private static final class Sleeper implements Blocker
    {
        private final Waiter waiter = new Waiter(() -> WaitPlan.LULL, this);
        private boolean hasSlept;

        /** Since the last call. */
        boolean isWoken()
        {
            hasSlept = false;
            waiter.idle();
            return !hasSlept;
        }

        @Override
        public boolean await(final long timeoutNs)
        {
            hasSlept = true;
            return false;
        }

        @Override
        public void wakeUp()
        {
        }
    }
}
