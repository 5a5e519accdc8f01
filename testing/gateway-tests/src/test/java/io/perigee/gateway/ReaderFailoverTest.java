package io.perigee.gateway;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.StoredMessage;
import io.perigee.gateway.session.Filter;
import io.perigee.gateway.session.GroupOffset;
import io.perigee.gateway.session.GroupSession;
import io.perigee.gateway.session.QueueName;
import io.perigee.gateway.session.QueueReadAhead;
import io.perigee.gateway.session.QueueReaders;
import io.perigee.gateway.session.ReadAhead;
import io.perigee.testkit.Node;
import io.perigee.testkit.SimulatedCluster;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * The sessions of the gateway's consumers, in a simulated Raft group whose leaders are killed.
 */
@Tag("long")
class ReaderFailoverTest
{
    private static final QueueName QUEUE = new QueueName("orders", 0);
    private static final int KILL_COUNT = 3;

    private final UnsafeBuffer body = new UnsafeBuffer(new byte[20_000]);
    private long sentCount;
    private long readCount;

    @ParameterizedTest
    @CsvSource({ "1,TAG,*", "2,TAG,*", "3,SQL92,a IS NULL" })
    void shouldReadEachMessageOnceAndCommit(final long seed, final String type, final String expression)
    {
        SimulatedCluster.run(seed, List.of(QUEUE.topic()), (cluster) ->
        {
            try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(cluster.nameServer())))
            {
                killLeaders(cluster, client, Filter.of(type, expression));
            }
        });
    }

    private void killLeaders(final SimulatedCluster cluster, final PerigeeClient client, final Filter filter)
    {
        final ClientContext context = client.context();
        final Publisher publisher = client.addIdempotentPublisher(QUEUE.topic(), "b0", 0);
        final GroupSession session = new GroupSession(context, "b0", () -> {});
        final QueueReaders readers =
            new QueueReaders(context, session, new ReadAhead(() -> false), (subject, line) -> Assertions.fail(line));
        final QueueReadAhead reader = readers.open(this, QUEUE, filter, 0);
        reader.listen(() -> drain(reader));
        cluster.poll(client, () -> publisher.poll() +
            session.poll(context.nanoClock().nanoTime()) + readers.poll(context.nanoClock().nanoTime()));

        GroupOffset stored = await(cluster, session.committed("risk", QUEUE));
        for (int kill = 0; kill < KILL_COUNT; kill++)
        {
            readBurst(cluster, publisher);
            // One pause outlasts a long poll.
            cluster.advance(Duration.ofSeconds(1 == kill ? 16 : 3));
            for (int i = 0; i < 20; i++, sentCount++)
            {
                final int length = cluster.random().nextInt(Long.BYTES, body.capacity());
                body.putLong(0, sentCount);
                cluster.await(() -> publisher.offer(0, body, 0, length) > 0);
            }
            cluster.await(() -> readCount > sentCount - 20);

            final Node leader = cluster.leader();
            final long offset = readCount;
            final CompletableFuture<GroupOffset> commit = session.commit("risk", stored, offset, false);
            cluster.kill(leader);
            cluster.await(Duration.ofSeconds(1), () -> readCount == sentCount);
            stored = await(cluster, commit);
            assertEquals(offset, stored.queueOffset());
            cluster.restart(leader);
        }
    }

    /** Short messages share batch records. Their excerpts take more credit than the reader has at once. */
    private void readBurst(final SimulatedCluster cluster, final Publisher publisher)
    {
        for (int i = 0; i < 4000; i++, sentCount++)
        {
            body.putLong(0, sentCount);
            if (publisher.offer(0, body, 0, Long.BYTES) < 0)
            {
                cluster.await(() -> publisher.offer(0, body, 0, Long.BYTES) > 0);
            }
        }
        cluster.await(Duration.ofSeconds(5), () -> readCount == sentCount);
    }

    private void drain(final QueueReadAhead reader)
    {
        for (StoredMessage message = reader.peek(); null != message; message = reader.advance())
        {
            assertEquals(readCount, message.record().buffer().getLong(message.record().bodyOffset()));
            assertEquals(readCount++, message.record().queueOffset());
        }
    }

    private static <T> T await(final SimulatedCluster cluster, final CompletableFuture<T> future)
    {
        cluster.await(future::isDone);
        return future.join();
    }
}
