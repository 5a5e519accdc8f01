package io.perigee.broker.samples;

import io.perigee.client.Admin;
import io.perigee.client.Bookmark;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.ServiceInstance;
import io.perigee.client.Subscriber;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs {@link Totals}. The numbers up to 10 are in a snapshot, those up to 20 have outputs, and those up to 25 wait. A
 * bookmark follows the number 15. Arguments: the NameServer; in the second of two runs, a directory for the bookmark.
 */
public final class ServiceSample
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private ServiceSample()
    {
    }

    public static void main(final String[] args) throws IOException
    {
        final boolean isFirst = 1 == args.length;
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(args[0])
            .set(ClientContext.SERVICE_SNAPSHOT_INTERVAL, TimeUnit.SECONDS.toNanos(isFirst ? 1 : 3_600)));
            Admin admin = client.admin())
        {
            if (isFirst)
            {
                Totals.INPUTS.forEach((topic) -> admin.createTopic(topic, 1));
                admin.createTopic(Totals.NAME, 1);
                publish(client, 1, 10);
                serve(client, "time=55", true);
            }
            else
            {
                publish(client, 11, 20);
                serve(client, "time=210", false);
                publish(client, 21, 25);
                writeBookmark(client, 15, Path.of(args[1]));
            }
        }
    }

    private static void publish(final PerigeeClient client, final int first, final int last)
    {
        try (Publisher even = client.addPublisher(Totals.INPUTS.get(0), 0);
            Publisher odd = client.addPublisher(Totals.INPUTS.get(1), 0))
        {
            for (int number = first; number <= last; number++)
            {
                final Publisher publisher = List.of(even, odd).get(number % 2);
                final UnsafeBuffer body = new UnsafeBuffer(("" + number).getBytes(StandardCharsets.US_ASCII));
                while (publisher.offer(body, 0, body.capacity()) < 0)
                {
                    publisher.poll();
                }
                publisher.awaitAnswers(TIMEOUT);
            }
        }
    }

    private static void serve(final PerigeeClient client, final String lastCall, final boolean awaitsSnapshot)
    {
        final Totals totals = new Totals();
        try (ServiceInstance instance = client.addService(Totals.NAME, Totals.inputs(), totals))
        {
            while (!totals.calls().contains(lastCall) || !instance.isConfirmed() ||
                awaitsSnapshot && instance.snapshotPosition() < instance.position())
            {
                instance.poll();
                LockSupport.parkNanos(1_000_000);
            }
        }
    }

    private static void writeBookmark(final PerigeeClient client, final int count, final Path directory)
        throws IOException
    {
        try (Subscriber reader = client.addSubscriber(Totals.inputs().inLogOrder()))
        {
            int left = count;
            while (left > 0)
            {
                left -= reader.poll((message) -> {}, 1);
            }
            final byte[] bytes = new byte[Bookmark.LENGTH];
            reader.putBookmark(new UnsafeBuffer(bytes), 0);
            Files.write(directory.resolve("bookmark.bin"), bytes);
            Files.writeString(directory.resolve("bookmark.txt"), reader.bookmark().toString());
        }
    }
}
