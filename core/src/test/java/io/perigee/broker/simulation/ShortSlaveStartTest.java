package io.perigee.broker.simulation;

import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A reader without an offset reaches only a slave whose retention has removed messages that the master keeps. */
class ShortSlaveStartTest extends WaitingFixture
{
    @Test
    void shouldWaitForTheMaster()
    {
        start(false);
        send("old", 0);
        set.settings = set.settings.andThen((ctx) ->
            ctx.journal().set(JournalContext.RETENTION_LENGTH, 3L * SEGMENT_LENGTH));
        other.close();
        fill(8);
        send("new", 0);
        set.pass(SECOND_NS);
        ReplicationFixture.stop(writer);
        set.pass(5 * SECOND_NS);

        final Subscriber subscriber = client.addSubscriber(new Subscription().topic(TOPIC).queue(0).fromEarliest());
        final long endNs = set.simulation.nowNs() + 10 * SECOND_NS;
        set.await(() -> poll(subscriber) && set.simulation.nowNs() > endNs, "the time does not pass");
        assertEquals(List.of(), bodies);
        assertEquals(ErrorCode.START_NEEDS_MASTER, subscriber.fault());

        set.settings = set.settings.andThen((ctx) -> ctx.journal().set(JournalContext.RETENTION_LENGTH, 0L));
        writer.isHeld = false;
        set.await(() -> poll(subscriber) && 2 == bodies.size(), "the reader does not start at the master");
        assertEquals(List.of("old", "new"), bodies);
    }
}
