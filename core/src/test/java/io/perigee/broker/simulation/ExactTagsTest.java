package io.perigee.broker.simulation;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.Subscription;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The tags AP and B1 have the same hash code, and that of f5a5a608 is 0, as without a tag. */
class ExactTagsTest extends SubscriberCluster
{
    private final Node node = new Node("b1");

    @Test
    void shouldLeaveOutOtherTagsWithTheSameHash()
    {
        node.send(tagged("B1"), tagged("AP"), message(0, "none"), tagged("f5a5a608"), tagged("B1"));
        final Member member = new Member(() -> new Subscription().topic(TOPIC).tags("AP", "f5a5a608")).connect(node);

        assertReceived(List.of("AP", "f5a5a608"));
        assertEquals(5, member.subscribers.get(0).nextOffset(1, 0));
    }

    @Test
    void shouldAcceptAMessageThatHasOnlyTheHash()
    {
        node.send(message(0, "hash").tagHash("AP".hashCode()), message(0, "other").tagHash(1));
        new Member(() -> new Subscription().topic(TOPIC).tags("AP")).connect(node);

        assertReceived(List.of("hash"));
    }

    @Test
    void shouldReadAnyNumberOfTagsAndReturnTheCreditOfTheOthers()
    {
        final String[] tags = IntStream.range(0, 5_000).mapToObj((i) -> "S" + i).toArray(String[]::new);
        node.send(IntStream.range(0, 100).mapToObj((i) -> tagged("other")).toArray(OutgoingMessage[]::new));
        node.send(tagged("S4999"), message(0, "none"), tagged("S5000"), tagged("S0"));
        new Member(() -> new Subscription().returnsCredit(true).creditBytes(4096).topic(TOPIC).tags(tags))
            .connect(node);

        assertReceived(List.of("S4999", "S0"));
    }

    @Test
    void shouldKeepMembersWithOtherTagsOfTheSameHashOutOfTheGroup()
    {
        new Member(() -> new Subscription().group("g").topic(TOPIC).tags("AP")).connect(node);
        final Member other = new Member(() -> new Subscription().group("g").topic(TOPIC).tags("B1")).meet(node);

        await(() -> ErrorCode.SUBSCRIPTION_DIFFERS == other.subscribers.get(0).fault());
    }

    private static OutgoingMessage tagged(final String tag)
    {
        return message(0, tag).tagHash(tag.hashCode()).property("TAGS", tag);
    }
}
