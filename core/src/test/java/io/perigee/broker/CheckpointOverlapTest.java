package io.perigee.broker;

import io.perigee.broker.config.FlushMode;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

import static io.perigee.broker.config.BrokerContext.ADMIN_TOKEN;
import static io.perigee.broker.config.BrokerContext.CHECKPOINT_INTERVAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Housekeeping follows the log while a checkpoint forces its files.
 */
class CheckpointOverlapTest
{
    private static final Path DELETED = Path.of("/data/consumequeue/deleted");
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int QUEUES = 8;
    private static final int MAX_CYCLES = 100;

    private final BrokerFixture fixture = new BrokerFixture(
        FlushMode.SYNC, (ctx) -> ctx.set(CHECKPOINT_INTERVAL, INTERVAL_NS).set(ADMIN_TOKEN, "secret"));

    @Test
    void shouldApplyLaterRecordsAndKeepThePositionOfTheCheckpoint()
    {
        final TestClient client = TestClient.connected(fixture, Lane.REQUEST);
        client.createTopic("deleted", QUEUES);
        client.reply();
        for (int queueId = 0; queueId < QUEUES; queueId++)
        {
            client.send(2, queueId, "message");
            assertEquals(ErrorCode.OK.status(), client.ackStatus());
        }
        final long position = fixture.positions().durable().get();
        fixture.cycle(INTERVAL_NS);
        for (int i = 0; i < MAX_CYCLES && !fixture.storage.exists(DELETED); i++)
        {
            fixture.cycle(1);
        }

        client.send(1, 0, "after the checkpoint");
        client.deleteTopic("deleted");
        for (int i = 0; i < MAX_CYCLES && fixture.storage.exists(DELETED); i++)
        {
            fixture.cycle(1);
        }
        assertEquals(1, fixture.counter(BrokerCounters.TYPE_CHECKPOINT_RUNNING));
        fixture.runUntilIdle();
        assertEquals(position, fixture.counter(BrokerCounters.TYPE_CHECKPOINT));

        fixture.storage.crash(new SplittableRandom(1));
        fixture.start();
        final TestClient next = TestClient.connected(fixture, Lane.REQUEST);
        next.send(1, 0, "after the start");
        assertEquals(1, next.offsetOfStored());
        next.send(2, 0, "too late");
        assertEquals(ErrorCode.TOPIC_NOT_FOUND.status(), next.ackStatus());
        fixture.close();
        assertTrue(fixture.errors.isEmpty(), fixture.errors::toString);
        assertEquals(List.of(), fixture.terminations);
    }
}
