package io.perigee.server.warmup;

import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import org.agrona.CloseHelper;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;

/**
 * Clients of the scratch servers. Each round has sparse messages and bursts, plain ones and idempotent ones with keys,
 * because compiled code is discarded when it meets a branch that it has never taken.
 */
final class ScratchLoad implements AutoCloseable
{
    private static final int SPARSE_MESSAGES = 128;
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(100);
    /** Code that runs once for a batch record is compiled only after thousands of them. */
    private static final int SHORT_BURST = 6;
    private static final int BURST = 64;
    private static final int LENGTH = 100;
    private static final UnsafeBuffer KEY = new UnsafeBuffer(new byte[] {'k', 'e', 'y'});
    private static final long MAX_PARK_NS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final MessageHandler NO_HANDLER = (record) -> {};

    private final UnsafeBuffer body = new UnsafeBuffer(new byte[2 * LENGTH]);
    private final OutgoingMessage message = new OutgoingMessage();
    private final IdleStrategy idleStrategy = new BackoffIdleStrategy(0, 20, MAX_PARK_NS / 8, MAX_PARK_NS);
    private final BooleanSupplier isOver;
    private final PerigeeClient client;
    private final Publisher plain;
    private final Publisher idempotent;
    /** Gets a pass through the log. */
    private final Subscriber subscriber;
    /** Keeps its pull, because its queue gets a small share. */
    private final Subscriber puller;
    private long received;
    private final MessageHandler handler = (record) -> received++;

    ScratchLoad(final ScratchServers servers, final ChannelPreference channel, final BooleanSupplier isOver)
    {
        this.isOver = isOver;
        final AeronClientContext transport =
            new AeronClientContext().ignoreProperties().set(AeronClientContext.CHANNEL, channel);
        transport.driver().ignoreProperties()
            .set(MediaDriverContext.DIRECTORY, servers.directory().resolve("driver-client").toString());
        client = PerigeeClient.connect(new ClientContext().set(ClientContext.LOGS_FAULTS, false)
            .ignoreProperties()
            .nameServers(servers.nameServer()).credentials(servers.clientCredentials()).aeronContext(transport));
        plain = client.addPublisher(ScratchServers.TOPIC, 0);
        idempotent = client.addIdempotentPublisher(ScratchServers.TOPIC, "", 0);
        subscriber = client.addSubscriber(new Subscription().topic(ScratchServers.TOPIC).allQueues().fromLatest());
        puller = client.addSubscriber(
            new Subscription().directRead(false).topic(ScratchServers.TOPIC).queue(1).fromLatest());
    }

    /** Returns how many messages have arrived. */
    long run(final IntPredicate hasRound)
    {
        await(() -> plain.isConnected() && idempotent.isConnected() &&
            subscriber.isConnected() && puller.isConnected());
        for (int round = 0; hasRound.test(round) && !isOver.getAsBoolean(); round++)
        {
            for (int i = 0; i < SPARSE_MESSAGES; i++)
            {
                send(0 == i % 2 ? plain : idempotent, i % 4 < 2 ? 1 : SHORT_BURST);
                LockSupport.parkNanos(PAUSE_NS);
                poll();
            }
            send(plain, BURST);
            send(idempotent, BURST);
            await(() -> 0 == plain.inFlight() + idempotent.inFlight());
        }

        return received;
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(plain::closeNow, idempotent::closeNow, subscriber, puller, client);
    }

    private void send(final Publisher publisher, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            final int number = i;
            await(() -> offer(publisher, number) > 0);
        }
    }

    private long offer(final Publisher publisher, final int number)
    {
        return plain == publisher ? publisher.offer(body, 0, LENGTH) : publisher.offer(message.clear()
            .queueId((number + 1) % ScratchServers.QUEUES).tagHash(number / 2).keys(KEY, 0, KEY.capacity())
            .property("number", "any").body(body, 0, LENGTH + number % LENGTH));
    }

    private void await(final BooleanSupplier condition)
    {
        idleStrategy.reset();
        while (!condition.getAsBoolean() && !isOver.getAsBoolean())
        {
            idleStrategy.idle(poll());
        }
    }

    private int poll()
    {
        return plain.poll() + idempotent.poll() + subscriber.poll(handler, BURST) + puller.poll(NO_HANDLER, BURST);
    }
}
