package io.perigee.transport.aeron.driver;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.logbuffer.FragmentHandler;
import io.perigee.faultlab.stress.OptimizedJvm;
import io.perigee.faultlab.stress.Rounds;
import io.perigee.platform.idle.WaitPlan;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * A writer, a reader and the driver's thread step the sender and the receiver of one real driver, which sends to
 * itself. Aeron's agents allow only one thread at a time.
 */
@Tag("system")
@ExtendWith(OptimizedJvm.class)
class SharedDriverStressTest
{
    private static final int STREAM = 1;
    private static final int MAX_LENGTH = 1_024;
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(5);

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[MAX_LENGTH]);
    private volatile long readCount;
    private volatile boolean isReading = true;
    private volatile boolean isClosed;
    private long writtenCount;

    @Test
    void shouldCarryEachMessageWhileThreadsShareTheSocketsOfAClient() throws IOException
    {
        carry(new DriverThreads());
    }

    @Test
    void shouldCarryEachMessageWhileThreadsShareTheSocketsOfABroker() throws IOException
    {
        carry(new DriverThreads(() -> false));
    }

    private void carry(final DriverThreads threads) throws IOException
    {
        final MediaDriverContext context = new MediaDriverContext()
            .set(MediaDriverContext.CLIENT_LIVENESS_TIMEOUT, TIMEOUT_NS)
            .set(MediaDriverContext.IMAGE_LIVENESS_TIMEOUT, TIMEOUT_NS);
        final Thread lateCaller;
        try (EmbeddedDriver driver = EmbeddedDriver.launch(
            context.conclude(), Integer.MAX_VALUE, errors::add, CheckedReceiveEndpoint::new, threads))
        {
            try (Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.directory())
                .driverTimeoutMs(TimeUnit.NANOSECONDS.toMillis(TIMEOUT_NS)).errorHandler(errors::add)))
            {
                exchange(driver, aeron);
            }

            // The close unmaps the memory that a step uses.
            final DriverSockets sockets = driver.sockets();
            lateCaller = Rounds.start(() ->
            {
                while (!isClosed)
                {
                    sockets.send();
                    sockets.receive();
                }
            });
        }
        isClosed = true;
        Rounds.join(lateCaller);

        assertEquals(List.of(), errors);
    }

    private void exchange(final EmbeddedDriver driver, final Aeron aeron)
    {
        final Subscription subscription = aeron.addSubscription("aeron:udp?endpoint=127.0.0.1:0", STREAM);
        Rounds.await("the socket is bound", () -> null != subscription.resolvedEndpoint());
        final Publication publication = aeron.addExclusivePublication(
            "aeron:udp?term-length=256k|endpoint=" + subscription.resolvedEndpoint(), STREAM);
        Rounds.await("the stream is connected", () -> publication.isConnected() && subscription.isConnected());

        final Thread reader = Rounds.start(() -> read(driver, subscription));
        final Pacer pacer = driver.newPacer(SystemNanoClock.INSTANCE);
        Rounds.repeat((round) ->
        {
            for (int i = Rounds.random(32); i >= 0; i--)
            {
                final int length = Long.BYTES + Rounds.random(MAX_LENGTH - Long.BYTES);
                message.putLong(0, writtenCount++);
                Rounds.await("the window has room", () -> publication.offer(message, 0, length) > 0);
                pacer.onFrame(length);
            }
            // A writer that does not poll leaves the rest of its burst to the other threads.
            final boolean isPolling = 0 == Rounds.random(2);
            Rounds.await("all messages have arrived", () ->
            {
                if (isPolling)
                {
                    pacer.onEmptyPoll();
                }
                return writtenCount == readCount || !errors.isEmpty();
            });
            assertEquals(List.of(), errors);
        });
        isReading = false;
        Rounds.join(reader);
    }

    private void read(final EmbeddedDriver driver, final Subscription subscription)
    {
        final DriverSockets sockets = driver.sockets();
        final FragmentHandler handler = (buffer, offset, length, header) ->
        {
            assertEquals(readCount, buffer.getLong(offset));
            readCount++;
        };
        while (isReading)
        {
            if (0 == subscription.poll(handler, Integer.MAX_VALUE) && 0 == sockets.receive())
            {
                switch (Rounds.random(64))
                {
                    case 0 -> sockets.leave();
                    case 1 -> sockets.await(WaitPlan.MIN_TICK_NS);
                    case 2 -> sockets.leaveForSleep();
                    case 3, 4, 5 -> sockets.onWake();
                    default -> sockets.send();
                }
            }
        }
    }
}
