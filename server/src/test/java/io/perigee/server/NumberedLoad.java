package io.perigee.server;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.process.Await;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import static io.perigee.server.SecuredServers.TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** A thread that publishes consecutive numbers over UDP, and checks that each arrives once and in order. */
final class NumberedLoad implements AutoCloseable
{
    private final FutureTask<Void> task;
    private volatile long received;
    private volatile boolean isStopped;

    /** @param existing numbers in the topic, which it reads first. */
    NumberedLoad(final String nameServer, final Path credentials, final long existing)
    {
        task = new FutureTask<>(() -> run(SecuredServers.overUdp(nameServer, credentials), existing), null);
        new Thread(task, "load").start();
    }

    void awaitProgress() throws Exception
    {
        final long target = received + 100;
        Await.until(() -> received > target || task.isDone());
        if (task.isDone())
        {
            task.get();
        }
    }

    /** Returns the count of numbers when all have arrived. */
    long finish() throws Exception
    {
        isStopped = true;
        task.get();
        return received;
    }

    @Override
    public void close()
    {
        task.cancel(true);
    }

    private void run(final ClientContext context, final long existing)
    {
        final UnsafeBuffer body = new UnsafeBuffer(new byte[Long.BYTES]);
        try (PerigeeClient client = PerigeeClient.connect(context);
            Publisher publisher = client.addIdempotentPublisher(TOPIC, "", 0);
            Subscriber subscriber = client.addSubscriber(new Subscription().topic(TOPIC).fromEarliest()))
        {
            for (long next = existing; (!isStopped || received < next) && !task.isCancelled();)
            {
                body.putLong(0, next);
                next += !isStopped && publisher.offer(body, 0, Long.BYTES) > 0 ? 1 : 0;
                publisher.poll();
                subscriber.poll((record) -> assertEquals(received++, record.buffer().getLong(record.bodyOffset())), 99);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
            }
        }
    }
}
