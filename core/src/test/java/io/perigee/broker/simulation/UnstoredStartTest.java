package io.perigee.broker.simulation;

import io.perigee.client.Subscription;
import org.junit.jupiter.api.Test;

import java.util.List;

/** A member has read a broker's clock, and waits for another broker before it stores the start. */
class UnstoredStartTest extends SubscriberCluster
{
    @Test
    void shouldMoveWithAStepBack()
    {
        final Node first = new Node("b1");
        final Node second = new Node("b2");
        second.stop();
        final Member member = member().meet(first, second);
        member.assignment.onSubscribed(TOPIC, member.client.context().nanoClock().nanoTime());
        passMs(300);

        first.clock.stepEpochMs(-60_000);
        final List<String> sent = first.send("new");

        assertReceived(sent);
    }

    private Member member()
    {
        return new Member(() -> new Subscription().group("g").topic(TOPIC).fromLatest());
    }
}
