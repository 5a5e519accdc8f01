package io.perigee.nameserver;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;

import static io.perigee.nameserver.RegistrationContext.BEAT_INTERVAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CompletenessTest extends NameServerFixture
{
    private static final String TOPIC = "orders";

    @Test
    void shouldBeCompleteAtOnceInANewCluster()
    {
        assertTrue(isPartial(""));
        final RegistrationAgent broker = broker("b0", 1);
        step(broker);
        assertFalse(isPartial(""));

        topics.add(TOPIC);
        step(broker);
        assertFalse(isPartial(TOPIC));
    }

    @Test
    void shouldHaveAllBrokersOneSecondAfterARestart()
    {
        topics.add(TOPIC);
        final RegistrationAgent[] brokers = {broker("b0", 1), broker("b1", 2), broker("b2", 3)};
        pass(5000, brokers);
        restart();

        assertEquals(1000, msUntilComplete(brokers));
        assertEquals(3, asker.brokers().size());
    }

    @Test
    void shouldNotTakeARunningBrokerWithoutTopicsForANewCluster()
    {
        final RegistrationAgent broker = broker("b0", 1);
        pass(5000, broker);
        restart();

        assertEquals(1000, msUntilComplete(broker));
    }

    @Test
    void shouldAwaitABrokerWithALongIntervalOverTwoRestarts()
    {
        topics.add(TOPIC);
        final RegistrationAgent[] brokers = {broker("b0", 1), slowBroker()};
        pass(2000, brokers);
        restart();
        pass(3000, brokers);
        restart();

        assertEquals(13_000, msUntilComplete(brokers), 300);
        assertEquals(2, asker.brokers().size());
    }

    @Test
    void shouldAwaitADeadBrokerOnlyForItsInterval()
    {
        topics.add(TOPIC);
        final RegistrationAgent broker = broker("b0", 1);
        pass(2000, broker, slowBroker());
        restart();

        assertEquals(18_500, msUntilComplete(broker));
        assertEquals(1, asker.brokers().size());
    }

    @Test
    void shouldBePartialWhileABrokerSendsItsTopics()
    {
        pass(2000);
        topics.addMany("t".repeat(100), 50).add(TOPIC);
        final RegistrationAgent broker = broker("b0", 1);
        broker.doWork();
        assertTrue(isPartial(TOPIC));

        step(broker);
        assertFalse(isPartial(TOPIC));
    }

    @Test
    void shouldBePartialWhileATopicIsCreatedAtOneBrokerAfterTheOther()
    {
        final FakeTopics otherTopics = new FakeTopics();
        final RegistrationAgent[] brokers =
            {broker("b0", 1), new RegistrationAgent(registration("b1", 2, List.of(FIRST)).topics(otherTopics))};
        pass(2000, brokers);
        topics.add("both");
        step(brokers);
        assertTrue(isPartial("both"));
        otherTopics.add("both");
        step(brokers);
        assertFalse(isPartial("both"));

        topics.add(TOPIC);
        step(brokers);
        assertEquals(1500, msUntilComplete(brokers));
    }

    private RegistrationAgent slowBroker()
    {
        return new RegistrationAgent(
            registration("b1", 2, List.of(FIRST)).set(BEAT_INTERVAL, TimeUnit.SECONDS.toNanos(18)));
    }

    private void restart()
    {
        nameServer.onClose();
        nameServer = nameServer(FIRST, 100);
    }

    private boolean isPartial(final String topic)
    {
        ask(topic);
        return asker.isPartial();
    }

    private int msUntilComplete(final RegistrationAgent... brokers)
    {
        int ms = 0;
        for (; ms < 60_000 && isPartial(TOPIC); ms += 10)
        {
            pass(10, brokers);
        }
        return ms;
    }

    private void pass(final int ms, final RegistrationAgent... brokers)
    {
        for (int i = 0; i < ms; i += 10)
        {
            advanceMs(10);
            step(brokers);
        }
    }
}
