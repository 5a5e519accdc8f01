package io.perigee.broker.simulation;

import io.perigee.client.Subscription;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

/** A member has read a broker's clock, and waits for another broker before it stores or searches its start. */
class UnstoredStartTest extends SubscriberCluster
{
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldMoveWithAStepBack(final boolean hasGroup)
    {
        final Node first = new Node("b1");
        final Node second = new Node("b2");
        second.stop();
        final Member member = member(hasGroup).meet(first, second);
        member.assignment.onSubscribed(TOPIC, member.client.context().nanoClock().nanoTime());
        passMs(300);

        first.clock.stepEpochMs(-60_000);
        final List<String> sent = first.send("new");

        assertReceived(sent);
    }

    private Member member(final boolean hasGroup)
    {
        return new Member(
            () -> (hasGroup ? new Subscription().group("g") : new Subscription()).topic(TOPIC).fromLatest(() -> 0));
    }
}
