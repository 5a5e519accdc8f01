package io.perigee.broker.simulation;

import io.perigee.broker.history.History;
import io.perigee.client.GroupAssignment;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.Seeds;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.sim.server.SimulatedNameServer;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Two services use one group name with different tags. They start at the same time, and their members and the brokers
 * are killed: in the end one service has all brokers, and the other one waits for it.
 */
class SubscriptionConflictTest
{
    private static final int SEEDS = Seeds.count(8, 20);
    private static final int BROKERS = 3;
    private static final int KILLS = 8;
    private static final long KILL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long BUDGET_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long NOTICE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long CALM_NS = TimeUnit.SECONDS.toNanos(3);

    @Test
    void shouldGiveAllBrokersToOneService()
    {
        int winsOfFirst = 0;
        for (long seed = 1; seed <= SEEDS; seed++)
        {
            winsOfFirst += isWonByFirst(seed) ? 1 : 0;
        }

        assertTrue(winsOfFirst > 0 && winsOfFirst < SEEDS, "the first service has won " + winsOfFirst + " times");
    }

    private static boolean isWonByFirst(final long seed)
    {
        final Simulation simulation = new Simulation(seed);
        final BrokerSwarm swarm = BrokerSwarm.drawCluster(simulation.random("swarm"));
        final SimulatedNetwork network = new SimulatedNetwork(simulation, swarm.network());
        final History history = History.ofClassicProducers(BROKERS * swarm.queueCount());
        SimulatedNameServer.launchAll(simulation, network);
        final List<SimulatedBroker> brokers = new ArrayList<>();
        for (int i = 0; i < BROKERS; i++)
        {
            brokers.add(
                new SimulatedBroker(simulation, network, swarm, history, "b" + i, "10.0.0." + (1 + i)));
        }
        final List<Member> members = new ArrayList<>();
        for (int number = 1; number <= 4; number++)
        {
            members.add(new Member(simulation, network, swarm, number, number % 2 == 0 ? "even" : "odd"));
        }

        final RandomGenerator random = simulation.random("kills");
        for (int i = 0; i < KILLS; i++)
        {
            final long endNs = simulation.nowNs() + random.nextLong(1, KILL_INTERVAL_NS);
            simulation.runUntil(() -> simulation.nowNs() >= endNs, BUDGET_NS);
            if (random.nextBoolean())
            {
                brokers.get(random.nextInt(BROKERS)).die(false);
            }
            else
            {
                members.get(random.nextInt(members.size())).process.crash();
            }
        }
        brokers.forEach(SimulatedBroker::stopStalls);
        network.settings(network.settings().healed());
        // Until their sessions time out, members appear connected to a broker that was killed last.
        final long noticedNs = simulation.nowNs() + NOTICE_NS;
        simulation.runUntil(() -> simulation.nowNs() >= noticedNs, BUDGET_NS);

        assertTrue(simulation.runUntil(() -> isDecided(members), BUDGET_NS), () -> "seed " + seed + ": " + members);
        final long calmEndNs = simulation.nowNs() + CALM_NS;
        final String decision = members.toString();
        simulation.runUntil(() -> simulation.nowNs() >= calmEndNs, BUDGET_NS);
        assertEquals(decision, members.toString(), "seed " + seed);

        return members.get(0).isConnected();
    }

    private static boolean isDecided(final List<Member> members)
    {
        final boolean isFirst = members.get(0).isConnected();
        return members.stream().allMatch((member) ->
            isFirst == "odd".equals(member.tag) ? member.isConnected() : member.isWaiting());
    }

    private static final class Member implements ClientProcess.Program
    {
        private final String tag;
        private final ClientProcess process;
        private final List<Subscriber> subscribers = new ArrayList<>();

        private Member(
            final Simulation simulation,
            final SimulatedNetwork network,
            final BrokerSwarm swarm,
            final int number,
            final String tag)
        {
            this.tag = tag;
            this.process = new ClientProcess(simulation, network, swarm, "member-" + number, number, this);
        }

        @Override
        public void start(final PerigeeClient client)
        {
            final GroupAssignment assignment =
                new GroupAssignment("averagely", subscription(), GroupAssignment::averagely, process.random());
            for (int i = 0; i < BROKERS; i++)
            {
                subscribers.add(client.addSubscriber(subscription().broker("b" + i).assignment(assignment)));
            }
        }

        @Override
        public int step()
        {
            return subscribers.stream().mapToInt((subscriber) -> subscriber.poll((message) -> {}, 1)).sum();
        }

        @Override
        public void died()
        {
            subscribers.clear();
        }

        private Subscription subscription()
        {
            return new Subscription().group("desk").topic(BrokerSwarm.topicName(0)).tags(tag);
        }

        private boolean isConnected()
        {
            return BROKERS == subscribers.size() && subscribers.stream().allMatch(Subscriber::isConnected);
        }

        private boolean isWaiting()
        {
            return BROKERS == subscribers.size() && subscribers.stream().allMatch((subscriber) ->
                !subscriber.isConnected() && ErrorCode.SUBSCRIPTION_DIFFERS == subscriber.fault());
        }

        @Override
        public String toString()
        {
            return tag + subscribers.stream().map((subscriber) ->
                subscriber.isConnected() ? "connected" : subscriber.fault().toString()).toList();
        }
    }
}
