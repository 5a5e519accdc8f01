package io.perigee.broker.simulation;

import io.perigee.client.Admin;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.protocol.AckLevel;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LastValueReplicaTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Nested
    class Slave extends ReplicationFixture
    {
        @Test
        void shouldServeAQuietKeyWhoseSegmentItHasNeverHad()
        {
            shortenRetention();
            master.close();
            final Publisher prices = keepLastValues(set);
            assertTrue(prices.offer(message("quiet", "1")) > 0 && prices.awaitAnswers(TIMEOUT));
            send(2_000);
            try (Admin admin = set.client().admin())
            {
                set.await(() -> 1 == admin.queueOffsets("prices", 0).minOffset(), "retention keeps the message");
            }

            addSlave();
            set.pass(SECOND_NS);
            stop(master);
            assertEquals(List.of("1"), snapshot(set));
        }
    }

    @Nested
    class Group extends RaftFixture
    {
        @Test
        void shouldRevertTheKeysOfMessagesThatAreCut()
        {
            start(AckLevel.DURABLE);
            final Publisher prices = keepLastValues(set);
            assertTrue(prices.offer(message("a", "1")) > 0 && prices.awaitAnswers(TIMEOUT));
            final SimulatedReplica old = set.awaitEqualLogs();

            set.isolate(old, 2 * SECOND_NS);
            assertTrue(prices.offer(message("a", "")) > 0 && prices.offer(message("b", "2")) > 0 &&
                prices.offer(message("c", "3")) > 0);
            set.await(() -> 2 == keyCount(old), "the leader has not appended the messages");
            set.pass(3 * SECOND_NS);
            set.awaitEqualLogs();

            assertEquals(1, keyCount(old));
            assertEquals(List.of("1"), snapshot(set));
        }
    }

    private static Publisher keepLastValues(final SimulatedSet set)
    {
        final PerigeeClient client = set.client();
        set.pass(TIMEOUT.toNanos());
        try (Admin admin = client.admin().timeout(TIMEOUT))
        {
            admin.createTopic("prices", 1);
            admin.keepLastValues("prices", 2, 0);
        }
        final Publisher publisher = client.addPublisher("prices", 0);
        publisher.awaitConnected(TIMEOUT);
        return publisher;
    }

    private static List<String> snapshot(final SimulatedSet set)
    {
        final List<String> bodies = new ArrayList<>();
        final Subscriber subscriber = set.client().addSubscriber(new Subscription().topic("prices").fromLastValues());
        set.await(() -> subscriber.poll((record) -> bodies.add(
            record.buffer().getStringWithoutLengthAscii(record.bodyOffset(), record.bodyLength())), 10) >= 0 &&
            subscriber.isSnapshotComplete(), "the snapshot does not end");
        return bodies;
    }

    private static long keyCount(final SimulatedReplica replica)
    {
        final long[] count = new long[1];
        replica.broker().monitor().lastValueKeys((group, topic, queueId, value) -> count[0] = value);
        return count[0];
    }

    private static OutgoingMessage message(final String key, final String body)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer((key + body).getBytes(StandardCharsets.US_ASCII));
        return new OutgoingMessage().keys(bytes, 0, key.length()).body(bytes, key.length(), body.length());
    }
}
