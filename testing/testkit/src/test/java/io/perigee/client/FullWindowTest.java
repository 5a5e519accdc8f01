package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import io.perigee.testkit.Node;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** An idempotent publisher whose whole window is stored, and loses every answer. */
class FullWindowTest
{
    private static final int WINDOW = 16_384;

    private final List<Long> offsets = new ArrayList<>();
    private final UnsafeBuffer body = new UnsafeBuffer(new byte[8]);

    @PerigeeSimulation(topics = "orders", seeds = 2)
    void shouldStoreAFullWindowOnceAcrossAnElection(final SimulatedCluster cluster)
    {
        repeatFullWindow(cluster, () -> cluster.kill(cluster.leader()));
    }

    @PerigeeSimulation(topics = "orders", seeds = 2)
    void shouldStoreAFullWindowOnceAcrossARestartOfAllMembers(final SimulatedCluster cluster)
    {
        repeatFullWindow(cluster, () ->
        {
            cluster.members().forEach(cluster::kill);
            cluster.members().forEach(cluster::restart);
        });
    }

    @PerigeeSimulation(topics = "orders", seeds = 2)
    void shouldNotTakeTheGrantOfAFollowerToItsLeadership(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            final Publisher publisher = client.addIdempotentPublisher("orders", "", 0);
            publisher.awaitConnected(Duration.ofSeconds(10));
            cluster.poll(client, publisher::poll);
            cluster.advance(Duration.ofSeconds(3));
            final long term = publisher.broker().term();

            cluster.kill(cluster.leader());
            cluster.await(() -> publisher.isConnected() && publisher.broker().term() > term);
            final int firstWindow = publisher.maxInFlight();
            offer(cluster, publisher, 1);
            cluster.await(() -> 0 == publisher.inFlight());

            assertEquals(WINDOW, publisher.maxInFlight());
            assertEquals(1024, firstWindow);
        }
    }

    private void repeatFullWindow(final SimulatedCluster cluster, final Runnable fault)
    {
        offsets.clear();
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            PerigeeClient observer = PerigeeClient.connect(new ClientContext()))
        {
            final Publisher publisher = client.addIdempotentPublisher("orders", "", 0).ackHandler(this::onAck);
            publisher.awaitConnected(Duration.ofSeconds(10));
            cluster.advance(Duration.ofMillis(100));
            offer(cluster, publisher, 1);
            publisher.awaitAnswers(Duration.ofSeconds(5));
            assertEquals(WINDOW, publisher.maxInFlight());

            offer(cluster, publisher, WINDOW);
            assertEquals(Publisher.BACK_PRESSURED, publisher.offer(body, 0, 8));
            cluster.advance(Duration.ofMillis(500));
            assertEquals(1 + WINDOW, maxOffset(observer));

            final Node node = cluster.node(client);
            cluster.isolate(node);
            fault.run();
            cluster.advance(Duration.ofSeconds(6));
            cluster.heal();
            cluster.poll(client, publisher::poll);
            cluster.await(() -> 0 == publisher.inFlight());

            assertEquals(LongStream.rangeClosed(0, WINDOW).boxed().toList(), offsets);
            assertEquals(1 + WINDOW, maxOffset(observer));
        }
    }

    /** Does not poll, so the answers stay unread. */
    private void offer(final SimulatedCluster cluster, final Publisher publisher, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            if (publisher.offer(body, 0, 8) < 0)
            {
                cluster.await(() -> publisher.offer(body, 0, 8) > 0);
            }
        }
    }

    private static long maxOffset(final PerigeeClient client)
    {
        try (Admin admin = client.admin())
        {
            return admin.queueOffsets("orders", 0).maxOffset();
        }
    }

    private void onAck(
        final long sequence,
        final int count,
        final int status,
        final int queueId,
        final long queueOffset,
        final long position,
        final int length)
    {
        assertEquals(ErrorCode.OK, ErrorCode.of(status));
        LongStream.range(queueOffset, queueOffset + count).forEach(offsets::add);
    }
}
