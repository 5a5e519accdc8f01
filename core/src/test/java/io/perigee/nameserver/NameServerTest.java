package io.perigee.nameserver;

import io.perigee.protocol.BrokerRegisterEncoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.RouteScope;
import org.junit.jupiter.api.Test;

import java.util.List;

import static io.perigee.nameserver.NameServerContext.MAX_TOPICS;
import static io.perigee.nameserver.RegistrationContext.CLUSTER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

class NameServerTest extends NameServerFixture
{
    @Test
    void shouldSayThatNoBrokerServes()
    {
        term = 0;
        step(broker("b0", 1));
        assertEquals(List.of(ErrorCode.NO_BROKER, ErrorCode.NO_BROKER), List.of(ask("orders"), ask("")));
    }

    @Test
    void shouldNotDenyATopicThatOnlyASlaveHas()
    {
        topics.add("orders");
        step(new RegistrationAgent(registration("b0", 1, List.of(FIRST)).brokerId(7)));

        assertEquals(List.of(ErrorCode.NO_BROKER, ErrorCode.NO_BROKER), List.of(ask("orders"), ask("")));
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, ask("ordrs"));
    }

    @Test
    void shouldRouteToRegisteredBroker()
    {
        final RegistrationAgent broker = broker("b0", 1);
        topics.add("orders").add("trades");
        step(broker);
        assertEquals(1, broker.registeredCount());
        assertEquals(ErrorCode.OK, ask("trades"));
        assertEquals(
            List.of(new RouteAsker.Broker("b0", 0, 1, 2, "10.0.0.9", 9901, "/dev/shm/perigee-b0")), asker.brokers());
        assertEquals(ErrorCode.OK, ask(""));
        assertEquals(1, asker.brokers().size());
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, ask("ordrs"));
    }

    @Test
    void shouldRouteWithTheClusterOfTheBroker()
    {
        step(broker("b0", 1));
        assertEquals(ErrorCode.OK, ask(""));
        assertEquals("DefaultCluster", asker.cluster());

        final String longest = "Trading_EU-".repeat(3).substring(1);
        step(new RegistrationAgent(registration("b1", 1, List.of(FIRST)).set(CLUSTER, longest)));
        assertEquals(ErrorCode.OK, ask(""));
        assertEquals(longest, asker.cluster());
    }

    @Test
    void shouldRefuseBrokerOfAnotherProtocol()
    {
        network.oldProtocolFrom((sender) -> !FIRST.equals(sender));
        final RegistrationAgent broker = broker("b0", 1);
        step(broker);

        assertEquals(0, broker.registeredCount());
        assertEquals(ErrorCode.NO_BROKER, ask(""));
        assertLinesMatch(List.of("PG-2003: (the program at \\S+) speaks protocol 1 .* protocol 2 .* upgrade \\1"),
            warnings);
        assertTrue(errors.remove(0).getMessage().startsWith("PG-2003"));
    }

    @Test
    void shouldRegisterOnceTheNameServerIsUpgraded()
    {
        network.oldProtocolFrom(FIRST::equals);
        final RegistrationAgent broker =
            new RegistrationAgent(registration("b0", 1, List.of(FIRST)).warningHandler(warnings::add));
        step(broker);
        assertEquals(0, broker.registeredCount());
        assertLinesMatch(
            List.of("PG-2003: (NameServer \\S+) speaks protocol 1 .* protocol 2 .* upgrade \\1"), warnings);

        network.oldProtocolFrom((sender) -> false);
        advanceMs(1000);
        step(broker);

        assertEquals(1, broker.registeredCount());
    }

    @Test
    void shouldRefuseInvalidCluster()
    {
        final BrokerRegisterEncoder register = new BrokerRegisterEncoder();
        register.wrapAndApplyHeader(asker.buffer(), 0, new MessageHeaderEncoder()).cluster("a\nb").topicsCount(0);
        register.brokerName("b0").host("h").driverDirectory("").putPlacements(new byte[0], 0, 0);
        asker.sendRaw(register.limit());
        nameServer.doWork();

        assertEquals(1, counters.invalidDatagrams());
        assertEquals(ErrorCode.NO_BROKER, ask(""));
    }

    @Test
    void shouldRegisterBrokerWithoutTopics()
    {
        final RegistrationAgent broker = broker("b0", 1);
        step(broker);

        assertEquals(1, broker.registeredCount());
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, ask("orders"));
        assertEquals(ErrorCode.OK, ask(""));
    }

    @Test
    void shouldRegisterBrokerWithAnyNumbers()
    {
        term = -1;
        step(broker("b0", 0));
        assertEquals(ErrorCode.OK, ask(""));
    }

    @Test
    void shouldRegisterOnceTheHostIsKnown()
    {
        network.hideHostOf(FIRST);
        final RegistrationAgent broker = broker("b0", 1);
        step(broker);
        assertEquals(0, broker.registeredCount());

        network.hideHostOf(null);
        advanceMs(30_000);
        step(broker);
        assertEquals(1, broker.registeredCount());
    }

    @Test
    void shouldFollowNameServerThatMovesAfterTheRegistration()
    {
        final RegistrationAgent broker = broker("b0", 1);
        step(broker);
        assertEquals(1, broker.registeredCount());

        nameServer.onClose();
        final NameServerCounters moved = new NameServerCounters();
        nameServer = new NameServer(context(SECOND).counters(moved));
        network.move(FIRST, SECOND);
        for (int second = 0; second < 36; second++)
        {
            advanceMs(1_000);
            step(broker);
        }
        assertEquals(1, moved.brokers());
    }

    @Test
    void shouldRegisterMoreTopicsThanFitOneDatagram()
    {
        topics.addMany("a-topic-with-a-rather-long-name-", 500);
        nameServer.onClose();
        nameServer = nameServer(FIRST, 500);
        final RegistrationAgent broker = broker("b0", 1);
        step(broker);

        assertEquals(1, broker.registeredCount());
        assertEquals(500, counters.topics());
        assertEquals(ErrorCode.OK, ask("a-topic-with-a-rather-long-name-499"));
        assertEquals(500, asker.brokers().get(0).queueCount());
    }

    @Test
    void shouldRegisterOnlyTheNewTopicAtOnce()
    {
        topics.addMany("topic-", 90);
        final RegistrationAgent broker = broker("b0", 1);
        step(broker);
        topics.add("late");
        final int sentBefore = network.sentCount();
        step(broker);

        assertEquals(2, network.sentCount() - sentBefore);
        assertEquals(ErrorCode.OK, ask("late"));
        assertEquals(ErrorCode.OK, ask("topic-0"));
    }

    @Test
    void shouldRegisterChangesOfTopics()
    {
        topics.addMany("topic-", 90);
        final RegistrationAgent broker = broker("b0", 1);
        step(broker);
        topics.change(3, 5, 2, 4);
        topics.delete(7);
        topics.delete(8);
        topics.add("topic-7");
        final int sentBefore = network.sentCount();
        step(broker);

        assertEquals(2, network.sentCount() - sentBefore);
        assertEquals(1, broker.registeredCount());
        assertEquals(89, counters.topics());
        assertEquals(ErrorCode.OK, ask("topic-2"));
        assertEquals(2, asker.brokers().get(0).queueCount());
        assertEquals(4, asker.permission());
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, ask("topic-6"));
        assertEquals(ErrorCode.OK, ask("topic-7"));

        nameServer.onClose();
        nameServer = nameServer(FIRST, 100);
        advanceMs(30_000);
        step(broker);
        advanceMs(200);
        step(broker);
        assertEquals(1, broker.registeredCount());
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, ask("topic-6"));
    }

    @Test
    void shouldRepeatRegistrationUntilItIsAnswered()
    {
        topics.add("orders");
        network.dropTo(FIRST::equals);
        final RegistrationAgent broker = broker("b0", 1);
        step(broker);
        final int sentBefore = network.sentCount();
        advanceMs(199);
        step(broker);
        assertEquals(sentBefore, network.sentCount());
        advanceMs(1);
        step(broker);
        assertEquals(sentBefore + 1, network.sentCount());
        assertEquals(0, broker.registeredCount());

        network.dropTo((target) -> false);
        advanceMs(200);
        step(broker);
        assertEquals(1, broker.registeredCount());
        assertEquals(ErrorCode.OK, ask("orders"));
    }

    @Test
    void shouldRegisterWithEveryNameServerThoughOneIsAway()
    {
        topics.add("orders");
        final RegistrationAgent broker = broker("b0", 1, List.of(SECOND, FIRST));
        step(broker);
        assertEquals(1, broker.registeredCount());
        assertEquals(ErrorCode.OK, ask("orders"));

        final NameServer second = nameServer(SECOND, 100);
        advanceMs(200);
        broker.doWork();
        second.doWork();
        broker.doWork();
        assertEquals(2, broker.registeredCount());
    }

    @Test
    void shouldEndTheFirstAttemptWhenEveryNameServerHasAcceptedOrHadItsTime()
    {
        final RegistrationAgent accepted = broker("b0", 1);
        accepted.doWork();
        assertFalse(accepted.hasAttempted());
        step(accepted);
        assertTrue(accepted.hasAttempted());

        final RegistrationAgent waiting = broker("b1", 2, List.of(SECOND, FIRST));
        step(waiting);
        assertFalse(waiting.hasAttempted());
        advanceMs(2_000);
        step(waiting);
        assertTrue(waiting.hasAttempted());
    }

    @Test
    void shouldDropSilentBrokerAndKeepOneThatBeats()
    {
        topics.add("orders");
        final RegistrationAgent silent = broker("b0", 1);
        final RegistrationAgent beating = broker("b1", 1);
        step(silent);
        step(beating);
        for (int second = 1; second <= 131; second++)
        {
            advanceMs(1_000);
            step(beating);
        }

        assertEquals(ErrorCode.OK, ask("orders"));
        assertEquals(List.of("b1 0", "b0 " + RouteScope.AWAY),
            asker.brokers().stream().map((broker) -> broker.name() + " " + broker.id()).toList());
        assertEquals(1, counters.expiredBrokers());
        assertEquals(1, counters.brokers());
        assertEquals(1, counters.topics());
    }

    @Test
    void shouldKeepBrokersDuringItsOwnPause()
    {
        topics.add("orders");
        step(broker("b0", 1));
        advanceMs(3_600_000);
        nameServer.doWork();

        assertEquals(0, counters.expiredBrokers());
        assertEquals(ErrorCode.OK, ask("orders"));
    }

    @Test
    void shouldRegisterAgainWithNameServerThatWasRestarted()
    {
        topics.add("orders");
        final RegistrationAgent broker = broker("b0", 1);
        step(broker);
        nameServer.onClose();
        nameServer = nameServer(FIRST, 100);
        assertEquals(ErrorCode.NO_BROKER, ask("orders"));

        advanceMs(30_000);
        step(broker);
        advanceMs(200);
        step(broker);
        assertEquals(ErrorCode.OK, ask("orders"));
        assertEquals(1, broker.registeredCount());
    }

    @Test
    void shouldForgetBrokerThatSaysFarewell()
    {
        topics.add("orders");
        final RegistrationAgent broker = broker("b0", 1);
        step(broker);
        broker.onClose();
        nameServer.doWork();

        assertEquals(ErrorCode.NO_BROKER, ask("orders"));
        assertEquals(0, counters.topics());
    }

    @Test
    void shouldKeepBrokerThatAnswersWhenAnotherRegistersWithItsName()
    {
        topics.add("orders");
        final RegistrationAgent broker = broker("b0", 1);
        step(broker);
        final RegistrationAgent rival = broker("b0", Long.MAX_VALUE);
        for (int i = 0; i < 600; i++)
        {
            step(broker, rival);
            assertEquals(9901, requestPortOf("orders"));
            assertEquals(0, rival.registeredCount());
            advanceMs(100);
        }
        assertEquals(1, errors.size());
        assertTrue(errors.get(0).getMessage().startsWith("PG-1015"), errors.get(0).getMessage());
        assertEquals(1, warnings.size());
        assertTrue(warnings.get(0).startsWith("PG-1015"), warnings.get(0));

        rival.onClose();
        nameServer.doWork();
        assertEquals(9901, requestPortOf("orders"));
        broker.onClose();
        nameServer.doWork();
        assertEquals(ErrorCode.NO_BROKER, ask("orders"));
    }

    @Test
    void shouldReplaceBrokerThatIsSilentForOneSecond()
    {
        topics.add("orders");
        step(broker("b0", 2));
        final RegistrationAgent successor = broker("b0", 1);
        for (int i = 0; i < 5; i++)
        {
            step(successor);
            assertEquals(9902, requestPortOf("orders"));
            advanceMs(200);
        }
        step(successor);

        assertEquals(1, successor.registeredCount());
        assertEquals(9901, requestPortOf("orders"));
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldReplaceBrokerWhenItsAddressBelongsToAnotherProcess()
    {
        topics.add("orders");
        final RegistrationAgent former = broker("b0", 1);
        step(former);
        network.dropTo(FIRST::equals);
        former.onClose();
        network.dropTo((target) -> false);
        final RegistrationAgent successor = broker("b0", 2);
        step(successor);
        advanceMs(200);
        step(successor);

        assertEquals(1, successor.registeredCount());
        assertEquals(9902, requestPortOf("orders"));
    }

    @Test
    void shouldReturnNameToBrokerThatWasStoppedForAWhile()
    {
        topics.add("orders");
        final RegistrationAgent broker = broker("b0", 1);
        step(broker);
        final RegistrationAgent rival = broker("b0", 2);
        for (int i = 0; i < 6; i++)
        {
            step(rival);
            advanceMs(200);
        }
        assertEquals(9902, requestPortOf("orders"));
        // One more than it takes to replace the other, because the topics have to be sent again.
        for (int i = 0; i < 7; i++)
        {
            step(broker);
            advanceMs(200);
        }
        assertEquals(9901, requestPortOf("orders"));
        assertEquals(1, broker.registeredCount());
    }

    @Test
    void shouldTellOfNewTermAtOnce()
    {
        topics.add("orders");
        final RegistrationAgent broker = broker("b0", 1);
        step(broker);
        term = 7;
        step(broker);

        ask("orders");
        assertEquals(7, asker.brokers().get(0).term());
    }

    @Test
    void shouldRefuseMoreThanItsLimits()
    {
        nameServer.onClose();
        nameServer = new NameServer(context(FIRST).set(NameServerContext.MAX_BROKERS, 1).set(MAX_TOPICS, 2));
        topics.add("one").add("two").add("three");
        final RegistrationAgent first = broker("b0", 1);
        final RegistrationAgent second = broker("b1", 1);
        step(first);
        step(second);

        assertEquals(0, first.registeredCount());
        assertEquals(0, second.registeredCount());
        assertTrue(errors.get(0).getMessage().contains("it allows 2 topics"), errors::toString);
        assertTrue(errors.get(1).getMessage().contains("1 brokers (perigee.nameserver.max.brokers)"), errors::toString);
        assertEquals(ErrorCode.OK, ask("two"));
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, ask("three"));
        assertEquals(2, counters.topics());
        assertEquals(1, counters.brokers());
    }

    private int requestPortOf(final String topicName)
    {
        assertEquals(ErrorCode.OK, ask(topicName));
        assertEquals(1, asker.brokers().size());
        return asker.brokers().get(0).requestPort();
    }
}
