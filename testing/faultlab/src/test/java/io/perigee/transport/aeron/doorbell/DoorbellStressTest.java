package io.perigee.transport.aeron.doorbell;

import io.perigee.faultlab.stress.OptimizedJvm;
import io.perigee.faultlab.stress.Rounds;
import io.perigee.process.TemporaryDirectory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** A sleeper waits for an hour, where a {@code Waiter} would soon poll again and so hide a lost ring. */
@Tag("system")
@ExtendWith(OptimizedJvm.class)
class DoorbellStressTest
{
    private static final long HOUR_NS = TimeUnit.HOURS.toNanos(1);
    private static final int ROUNDS_PER_TIMEOUT = 256;
    private static final int END = Integer.MAX_VALUE;

    private final AtomicInteger published = new AtomicInteger();
    private volatile int seen;

    @Test
    void shouldLoseNoRingOfABroker()
    {
        ringSleeper(true);
    }

    @Test
    void shouldLoseNoRingOfAClient()
    {
        ringSleeper(false);
    }

    private void ringSleeper(final boolean isBroker)
    {
        try (TemporaryDirectory directory = new TemporaryDirectory("bell");
            FifoDoorbell broker = new FifoDoorbell(() -> false);
            SelectorDoorbell client = new SelectorDoorbell(() -> false);
            WireListener listener = WireListener.tryListen(directory.path().toString(), 1, broker))
        {
            final Wire ofClient = Wire.tryConnect(directory.path().toString());
            listener.accept();
            assertTrue(ofClient.tryComplete());
            client.add(ofClient);
            final WiredDoorbell doorbell = isBroker ? broker : client;
            final Wire peer = isBroker ? ofClient : listener.find(ofClient.token());

            final Thread sleeper = Rounds.start(() -> sleepOn(doorbell));
            Rounds.repeat((round) -> ring(doorbell, peer, round));
            ring(doorbell, peer, END);
            Rounds.join(sleeper);
        }
    }

    private void ring(final WiredDoorbell doorbell, final Wire peer, final int round)
    {
        Rounds.jitter(0, 1 << 6 + Rounds.random(7));
        if (0 == Rounds.random(2))
        {
            published.setRelease(round);
            doorbell.ring();
        }
        else
        {
            // A link has no fence here, and relies on the short first sleep of a Waiter.
            published.set(round);
            peer.ring(round);
        }
        Rounds.await("the sleeper has seen its work", () -> round == seen);
    }

    private void sleepOn(final WiredDoorbell doorbell)
    {
        for (int last = 0; END != last; seen = last)
        {
            while (last == published.getAcquire())
            {
                assertTrue(doorbell.tryArm());
                if (0 == Rounds.random(8))
                {
                    Thread.yield(); // The ring then comes before the check, also on a busy machine.
                }
                if (last == published.getAcquire())
                {
                    doorbell.await(HOUR_NS);
                }
            }
            last = published.getAcquire();

            // No ring comes before the work is reported as seen, so the timeout has to end these waits.
            for (int i = 0; 0 == last % ROUNDS_PER_TIMEOUT && i < 2 && doorbell.tryArm(); i++)
            {
                doorbell.await(1 + Rounds.random(100_000));
            }
            doorbell.disarm();
        }
    }
}
