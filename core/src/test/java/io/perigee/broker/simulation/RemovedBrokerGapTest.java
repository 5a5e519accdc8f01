package io.perigee.broker.simulation;

import io.perigee.client.Admin;
import io.perigee.client.Subscription;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The only broker with the offsets of a group has stopped, and retention has removed messages at another. */
class RemovedBrokerGapTest extends SubscriberCluster
{
    private final Node added;
    private final List<String> kept;

    RemovedBrokerGapTest()
    {
        settings = (ctx) -> ctx.journal().set(JournalContext.RETENTION_LENGTH, 4L * ReplicationFixture.SEGMENT_LENGTH);
        final Node first = new Node("b1");
        member("g").connect(first).stop();
        added = new Node("b2");
        passMs(2_000);
        first.stop();
        added.send("removed");
        added.administer((admin) ->
        {
            admin.createTopic("filler", 1);
            for (int i = 0; 0 == admin.queueOffsets(TOPIC, 1).minOffset(); i++)
            {
                assertTrue(i < 2_000, "retention removes nothing");
                added.send("filler", message(0, "x".repeat(1_500)));
            }
        });
        kept = added.send("kept");
    }

    @Test
    void shouldReportTheWaitForTheBroker()
    {
        member("g").connect(added);

        assertWaits(ErrorCode.BROKER_AWAY);
    }

    @Test
    void shouldWaitAtTheGapWhenTheAwaitedBrokerIsRemoved()
    {
        member("g").connect(added);
        passMs(5_000);

        added.administer((admin) -> admin.removeBroker("b1"));
        // The member learns that with its next route.
        passMs(30_000);

        assertWaits(ErrorCode.WAITS_AT_GAP);
        added.administer((admin) -> admin.resetOffsets("g", TOPIC, Admin.EARLIEST));
        assertReceived(kept);
    }

    @Test
    void shouldWaitAtTheGapIfTheReaderStartsAfterTheRemoval()
    {
        added.administer((admin) -> admin.removeBroker("b1"));
        passMs(5_000);

        member("g").connect(added);

        assertWaits(ErrorCode.WAITS_AT_GAP);
    }

    @Test
    void shouldNotLetAGroupWaitThatStartsLongAfterTheRemoval()
    {
        added.administer((admin) -> admin.removeBroker("b1"));
        passMs(5_000);
        added.clock.stepEpochMs(TimeUnit.HOURS.toMillis(2));

        member("new").connect(added);

        assertReceived(kept);
    }

    private Member member(final String group)
    {
        return new Member(() -> new Subscription().group(group).commitsDelivered(true).topic(TOPIC));
    }

    private void assertWaits(final ErrorCode reason)
    {
        passMs(10_000);
        assertEquals(List.of(), received);
        added.administer((admin) -> assertEquals(
            List.of(reason, reason), admin.listWaitingQueues().stream().map(WaitingQueue::reason).toList()));
    }
}
