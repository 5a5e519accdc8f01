package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.Permission;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ObstacleTest
{
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int FLUSHER = 5;

    private BrokerContext ctx;
    private final BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC, (context) ->
        ctx = context.set(BrokerContext.MAX_SESSIONS, 2));
    private final TestClient client = TestClient.connected(fixture, Lane.REQUEST);

    @AfterEach
    void close()
    {
        fixture.close();
    }

    @Test
    void shouldReportAllObstaclesTogetherUntilTheyEnd()
    {
        client.alterBroker(Permission.READ);
        TestClient.connected(fixture, Lane.REQUEST);
        fixture.requireSlaves(1);
        fixture.storage.capacityBytes(fixture.storage.usedSpaceBytes(Path.of("/data")) * 100 / 95);
        fixture.pass(2 * SECOND_NS);
        assertEquals(
            List.of(Obstacle.DISK_FULL, Obstacle.DRAINED, Obstacle.LACKS_SLAVES, Obstacle.SESSIONS_FULL), obstacles());

        fixture.storage.capacityBytes(Long.MAX_VALUE);
        fixture.requireSlaves(0);
        fixture.pass(2 * SECOND_NS);
        client.alterBroker(Permission.READ_WRITE);
        fixture.pass(10 * SECOND_NS);
        assertEquals(List.of(), obstacles());
    }

    @Test
    void shouldReportADiskThatHangsButNoPauseOfTheProcess()
    {
        client.send(1, 0, "one");
        runWithoutFlusher(2, 2 * SECOND_NS);
        assertEquals(List.of(), obstacles());

        runWithoutFlusher(20, SECOND_NS / 10);
        assertEquals(List.of(Obstacle.STALLED), obstacles());

        fixture.pass(SECOND_NS / 10);
        assertEquals(List.of(), obstacles());
    }

    private void runWithoutFlusher(final int cycles, final long cycleNs)
    {
        for (int i = 0; i < cycles; i++)
        {
            fixture.stepFor(FLUSHER + 1, cycleNs);
            for (int agent = 0; agent < FLUSHER; agent++)
            {
                fixture.step(agent);
            }
        }
    }

    private List<Obstacle> obstacles()
    {
        return ctx.obstacles();
    }
}
