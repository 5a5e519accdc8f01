package io.perigee.broker.simulation;

import io.perigee.client.Admin;
import io.perigee.client.Processor;
import io.perigee.client.StepHandler;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A new group gets exactly the messages after the start of its first member, whenever it meets a broker. */
class GroupStartTest extends SubscriberCluster
{
    private final Node first = new Node("b1");
    private final Node second = new Node("b2");
    private final List<String> expected = new ArrayList<>();

    GroupStartTest()
    {
        first.send("old");
        second.send("old");
    }

    @Test
    void shouldStartAfterTheStoredMessages()
    {
        member().connect(first, second);
        send("new", first, second);

        assertReceived(expected);
    }

    @Test
    void shouldCarryTheStartToABrokerThatIsMetLater()
    {
        final Member member = member().connect(first);
        send("new", first, second);
        member.connect(second);

        assertReceived(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"step", "step send step", "stop step start", "step send stop start",
        "step send crash start", "back send step", "back send stop step start"})
    void shouldCarryTheStartAcrossClockStepsOfTheLaterBroker(final String events)
    {
        passMs(5_000);
        final Member member = member().connect(first);
        send("new", second);
        for (final String event : events.split(" "))
        {
            switch (event)
            {
                case "step" -> second.clock.stepEpochMs(3_000);
                case "back" -> second.clock.stepEpochMs(-3_000);
                case "stop" -> second.stop();
                case "crash" -> second.kill();
                case "start" -> second.restart();
                default -> send("later", second);
            }
        }

        member.connect(second);

        assertReceived(expected);
    }

    @Test
    void shouldKeepTheAgeOfAStoredStartOverAStepBack()
    {
        member().connect(first).stop();
        send("new", second);
        passMs(5_000);
        first.clock.stepEpochMs(-3_000);

        member().connect(first, second);

        assertReceived(expected);
    }

    @ParameterizedTest
    @ValueSource(longs = {-3_000, -60_000})
    void shouldReadALaterBrokerWhollyIfTheAgeOfTheStartIsUnknown(final long stepMs)
    {
        member().connect(first).stop();
        send("new", first, second);
        first.stop();
        returnWithOtherClock(first, stepMs);
        first.stop();
        first.restart();

        member().connect(first, second);

        expected.addAll(List.of("old@b2/0", "old@b2/1"));
        assertReceived(expected);
    }

    @Test
    void shouldGoBackForAStartThatOnlyLooksLater()
    {
        member().connect(first).stop();
        first.stop();
        send("missed", second);
        passMs(1_000);
        final Member member = member().connect(second);
        returnWithOtherClock(first, -60_000);

        member.connect(first);

        await(() -> received.containsAll(expected));
    }

    @Test
    void shouldGoBackFromAStartThatOnlyLooksEarlier()
    {
        member().connect(first).stop();
        send("missed", second);
        passMs(1_000);
        member().connect(second).stop();
        second.clock.stepEpochMs(60_000);

        member().connect(first, second);

        await(() -> received.containsAll(expected));
    }

    @Test
    void shouldTakeTheAgeOfTheStartFromABrokerThatHasMeasuredIt()
    {
        final Node third = new Node("b3");
        third.send("old");
        passMs(50);
        member().connect(first, second).stop();
        send("new", third);
        first.stop();
        returnWithOtherClock(first, -60_000);
        second.hangMs(300);

        member().connect(first, third, second);

        assertReceived(expected);
    }

    @Test
    void shouldCarryAStartFromAfterAChangeOfTheClock()
    {
        first.stop();
        returnWithOtherClock(first, -60_000);
        member().connect(first).stop();
        first.clock.stepEpochMs(-3_000);
        send("new", second);

        member().connect(first, second);

        assertReceived(expected);
    }

    @Test
    void shouldHoldForASecondMemberThatMeetsTheBrokerFirst()
    {
        final Member member = member().connect(first);
        send("new", second);
        first.hangMs(300);
        member().connect(second, first);
        await(() -> 2 == received.size());
        member.connect(second);
        send("later", first, second);

        assertReceived(expected);
    }

    @Test
    void shouldHoldWithoutMembersAndAcrossRestartsOfTheBroker()
    {
        member().connect(first).stop();
        first.stop();
        first.restart();
        final Node added = new Node("b3");
        send("new", first, second, added);
        member().connect(added, second, first);

        assertReceived(expected);
    }

    @Test
    void shouldBeCarriedOnByTheBrokerThatHasGotIt()
    {
        member().connect(first).stop();
        member().connect(first, second).stop();
        first.stop();
        final Node added = new Node("b3");
        send("new", added);
        member().connect(added, second);

        assertReceived(expected);
    }

    @Test
    void shouldStoreTheStartWhileItWaitsForABrokerThatIsDown()
    {
        second.stop();
        final Member member = member().meet(first, second);
        await(() -> member.subscribers.get(0).isConnected());
        send("new", first);
        member.stop();
        second.restart();
        send("new", second);
        member().connect(first, second);

        assertReceived(expected);
    }

    @Test
    void shouldWaitUntilTheBrokerWithTheStartReturns()
    {
        member().connect(first).stop();
        first.stop();
        second.send(message(0, "missed"));
        passMs(50);
        final Member member = member().meet(first, second);
        await(() -> member.subscribers.get(1).isConnected());
        send("new", second);
        assertReceived(List.of());
        assertEquals(ErrorCode.BROKER_AWAY, member.subscribers.get(1).fault());

        first.restart();
        expected.add("missed");
        assertReceived(expected);

        member.stop();
        member().connect(first, second);
        assertReceived(expected);
    }

    @Test
    void shouldEndTheWaitForABrokerWithAReset()
    {
        passMs(2_000);
        second.stop();
        final Subscriber subscriber = member().connect(first).subscribers.get(0);
        assertEquals(ErrorCode.BROKER_AWAY, subscriber.fault());

        first.administer((admin) -> admin.resetOffsets("g", TOPIC, Admin.LATEST));
        send("new", first);

        assertReceived(expected);
        assertEquals(ErrorCode.OK, subscriber.fault());
    }

    @Test
    void shouldQueryABrokerOfTheRouteAtWhichTheMemberHasNoSubscriber()
    {
        final Member member = member();
        member.assignment.start(TOPIC).onRoute(List.of(first.name, second.name));
        member.connect(first);
        send("new", first);

        assertReceived(expected);
        assertEquals(List.of(), member.events);
    }

    @Test
    void shouldRepeatNothingIfTheLaterStartHasSkippedNothing()
    {
        member().connect(first).stop();
        final Member member = member().connect(second);
        send("new", second);
        assertReceived(expected);

        member.connect(first);
        assertReceived(expected);
        assertEquals(List.of(), member.events);
    }

    @Test
    void shouldCountFromAMemberThatHasReachedNoBrokerYet()
    {
        final Member early = member();
        early.assignment.onSubscribed(TOPIC, early.client.context().nanoClock().nanoTime());
        send("new", first, second);
        passMs(50);
        member().connect(first, second);
        early.connect(first, second);

        assertReceived(expected);
    }

    @Test
    void shouldStartAtTheTimeThatTheApplicationNames()
    {
        final AtomicLong sinceMs = new AtomicLong();
        final Member member = new Member(() -> new Subscription().topic(TOPIC).fromLatest(sinceMs::get));
        passMs(20);
        sinceMs.set(member.client.context().epochClock().time());
        send("new", first, second);
        member.connect(first, second);

        assertReceived(expected);
    }

    @Test
    void shouldNotMoveBackForAnApplicationThatNamesAnOlderTime()
    {
        member().connect(first).stop();
        send("new", first);
        new Member(() -> new Subscription().group("g").topic(TOPIC).fromLatest(() -> 1)).connect(first);

        assertReceived(expected);
    }

    @Test
    void shouldReadALaterBrokerWhollyIfTheGroupHasOffsetsAndNoStart()
    {
        final Member older = new Member(() -> subscription().fromEarliest()).connect(first);
        await(() -> 2 == received.size());
        older.stop();
        expected.addAll(received);
        final Node added = new Node("b3");
        send("new", added);
        member().connect(added, first);

        assertReceived(expected);
    }

    @Test
    void shouldHoldForMembersThatReadOneBrokerEach()
    {
        final List<Member> members = List.of(member().connect(first), member().connect(second));
        send("new", first, second);
        assertReceived(expected);
        members.forEach(Member::stop);
        final Node added = new Node("b3");
        send("added", added);
        passMs(50);
        member().connect(added);

        assertReceived(expected);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldApplyAStartByTimeOnce(final boolean isShared)
    {
        passMs(50);
        final long startMs = first.clock.time();
        send("new", first);
        new Member(() -> subscription().fromTime(startMs)).connect(first).stop();
        final Node added = new Node("b3");
        added.clock.stepEpochMs(first.clock.time() - added.clock.time());
        send("added", added);
        first.administer((admin) -> admin.alterTopic(TOPIC, 3, 3, -1));
        first.send(message(2, "added queue"));
        expected.add("added queue");
        passMs(5_000);

        final long laterMs = first.clock.time();
        final Supplier<Member> later = () -> new Member(() -> subscription().fromTime(laterMs));
        final Member member = later.get().connect(added);
        (isShared ? member : later.get()).connect(first);
        assertReceived(expected);
    }

    @Test
    void shouldReadAnAddedQueueWhollyIfTheGroupHasOffsetsAndNoStart()
    {
        final Member older = new Member(() -> subscription().fromEarliest()).connect(first);
        await(() -> 2 == received.size());
        older.stop();
        expected.addAll(received);
        first.administer((admin) -> admin.alterTopic(TOPIC, 3, 3, -1));
        first.send(message(2, "added"));
        expected.add("added");
        passMs(50);
        member().connect(first);

        assertReceived(expected);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldSkipNothingWhileTheBrokerWithOffsetsAndNoStartIsAway(final boolean isRestarted)
    {
        final Member older = new Member(() -> subscription().fromEarliest()).connect(first);
        await(() -> 2 == received.size());
        older.stop();
        expected.addAll(received);
        final Node added = new Node("b3");
        passMs(2_000);
        first.stop();
        send("added", added);
        passMs(50);
        final Member member = member().connect(added);
        if (isRestarted)
        {
            member.stop();
            member().connect(added).stop();
        }
        first.restart();
        if (isRestarted)
        {
            member().connect(added);
        }

        assertReceived(expected);
    }

    @Test
    void shouldLetAProcessorWaitForTheBrokerThatMayHaveItsStart()
    {
        member().connect(first).stop();
        passMs(2_000);
        first.stop();
        send("missed", second);
        passMs(50);
        try (Processor processor = second.client.addProcessor(
            new Subscription().group("g").topic(TOPIC).fromLatest().broker(second.name)))
        {
            final StepHandler handler = (input, step) ->
                received.add(input.buffer().getStringWithoutLengthUtf8(input.bodyOffset(), input.bodyLength()));
            simulation.actor("processor", () -> processor.poll(handler, 10)).idleMaxNs(1_000_000);
            await(() -> ErrorCode.BROKER_AWAY == processor.fault());
            assertTrue(processor.faultDetail().contains("broker b1"), processor.faultDetail());

            first.restart();
            assertReceived(expected);
        }
    }

    @Test
    void shouldReadQueuesThatAreAddedWithoutMembers()
    {
        member().connect(first).stop();
        second.administer((admin) -> admin.alterTopic(TOPIC, 3, 3, -1));
        second.send(message(2, "added"));
        member().connect(first, second);

        assertReceived(List.of("added"));
    }

    @Test
    void shouldAgreeOnOneStartIfMembersStartTogether()
    {
        final Member one = member().meet(first, second);
        final Member other = member().connect(second, first);
        one.connect();
        send("new", first, second);
        assertReceived(expected);

        one.stop();
        other.stop();
        member().connect(first, second);
        assertReceived(expected);
    }

    @Test
    void shouldForgetTheStartWithTheGroup()
    {
        member().connect(first).stop();
        passMs(50);
        first.administer((admin) -> admin.deleteGroup("g"));
        first.send("between");
        member().connect(first);
        send("new", first);

        assertReceived(expected);
    }

    @Test
    void shouldCommitAndKeepTheFlagWhenClosedOnAnInterruptedThread()
    {
        final Member member = member().connect(first);
        send("new", first);
        await(() -> 2 == received.size());
        Thread.currentThread().interrupt();
        member.stop();
        assertTrue(Thread.interrupted());

        first.administer((admin) -> assertEquals(2, admin.committedOffset("g", TOPIC, 1)));
    }

    private void send(final String label, final Node... nodes)
    {
        for (final Node node : nodes)
        {
            expected.addAll(node.send(label));
        }
    }

    private void returnWithOtherClock(final Node node, final long stepMs)
    {
        passMs(5_000);
        node.clock.stepEpochMs(stepMs);
        node.restart();
    }

    private Member member()
    {
        return new Member(GroupStartTest::subscription);
    }

    private static Subscription subscription()
    {
        return new Subscription().group("g").commitsDelivered(true).topic(TOPIC).fromLatest();
    }
}
