package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.GroupAssignment;
import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.SimulatedActor;
import io.perigee.sim.SimulatedClock;
import io.perigee.sim.SimulatedHost;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.sim.SteppingIdleStrategy;
import io.perigee.sim.server.SimulatedNameServer;
import io.perigee.sim.server.SimulatedServer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Assertions;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

/**
 * Brokers and subscribers that a test starts and stops one by one, on a network without faults. The clocks of all hosts
 * differ by minutes.
 */
abstract class SubscriberCluster
{
    static final String TOPIC = BrokerSwarm.topicName(0);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    final Simulation simulation = new Simulation(1);
    final SimulatedNetwork network = new SimulatedNetwork(simulation, ReplicationFixture.CALM.network());
    final List<SimulatedNameServer> nameServers = SimulatedNameServer.launchAll(simulation, network);
    /** Bodies that the members have got. */
    final List<String> received = new ArrayList<>();
    Consumer<BrokerContext> settings = (ctx) -> {};
    Consumer<ClientContext> clientSettings = (ctx) -> {};
    long sessionTimeoutMs = 600;
    private int hostCount;

    void passMs(final long durationMs)
    {
        simulation.runUntil(() -> false, TimeUnit.MILLISECONDS.toNanos(durationMs));
    }

    void await(final BooleanSupplier isDone)
    {
        assertTrue(simulation.runUntil(isDone, TIMEOUT.toNanos()), () -> "received " + received);
    }

    /** Wait for these messages, and check that no others follow. */
    void assertReceived(final List<String> expected)
    {
        await(() -> received.size() >= expected.size());
        passMs(300);
        assertEquals(expected.stream().sorted().toList(), received.stream().sorted().toList());
    }

    private SimulatedClock newClock()
    {
        final SimulatedClock clock = simulation.clock("host" + ++hostCount);
        clock.stepEpochMs(TimeUnit.MINUTES.toMillis(0 == hostCount % 2 ? hostCount : -hostCount));
        return clock;
    }

    private ClientContext newContext(final SimulatedActor actor)
    {
        final SimulatedClock clock = newClock();
        final SimulatedHost host = network.host("10.0.1." + hostCount, actor);
        final ClientContext context = new ClientContext().set(ClientContext.LOGS_FAULTS, false)
            .nameServers(SimulatedNameServer.ADDRESSES).clientId("client" + hostCount).maxMessageLengthBytes(2048)
            .set(ClientContext.RECONNECT_MAX, TimeUnit.MILLISECONDS.toNanos(100))
            .set(ClientContext.KEEP_ALIVE_INTERVAL, TimeUnit.MILLISECONDS.toNanos(100))
            .set(ClientContext.SESSION_TIMEOUT, TimeUnit.MILLISECONDS.toNanos(sessionTimeoutMs))
            .transport(host.clientTransport()).datagrams(host.datagramTransport())
            .nanoClock(clock).epochClock(clock).random(simulation.random("client" + hostCount))
            .idleStrategy(() -> new SteppingIdleStrategy(() -> passMs(1)));
        clientSettings.accept(context);
        return context;
    }

    /** A broker with two queues of the topic. */
    final class Node extends SimulatedServer
    {
        final String name;
        final SimulatedClock clock = newClock();
        final SimulatedStorageIo storage = new SimulatedStorageIo();
        final PerigeeClient client;

        Node(final String name)
        {
            super(SubscriberCluster.this.simulation, network, hostCount + 1, SimulatedNameServer.addresses());
            this.name = name;
            client = PerigeeClient.connect(newContext(simulation.actor(name + " client", () -> 0)));
            restart();
        }

        void restart()
        {
            start();
            await(this::isReady);
        }

        /** The next start begins at a snapshot. */
        void stop()
        {
            broker().close();
            crash(false);
        }

        void kill()
        {
            crash(false);
            storage.kill();
        }

        void hangMs(final long durationMs)
        {
            actor().pause(TimeUnit.MILLISECONDS.toNanos(durationMs));
        }

        @Override
        protected int step()
        {
            return doWork();
        }

        @Override
        protected void configure(final BrokerContext ctx)
        {
            ctx.journal().storageIo(storage).epochClock(clock)
                .set(JournalContext.SEGMENT_LENGTH, ReplicationFixture.SEGMENT_LENGTH);
            ReplicationFixture.CALM.apply(ctx.epochClock(clock).set(BrokerContext.NAME, name)
                .errorHandler(Assertions::fail).terminationHook((code) -> fail(name + " has ended: " + code)));
            settings.accept(ctx);
        }

        void administer(final Consumer<Admin> request)
        {
            try (Admin admin = client.admin(name))
            {
                request.accept(admin);
            }
        }

        /** Send a message to each of the first two queues, and return their bodies. */
        List<String> send(final String label)
        {
            final List<String> bodies = List.of(label + '@' + name + "/0", label + '@' + name + "/1");
            send(message(0, bodies.get(0)), message(1, bodies.get(1)));
            return bodies;
        }

        void send(final OutgoingMessage... messages)
        {
            send(TOPIC, messages);
        }

        void send(final String topic, final OutgoingMessage... messages)
        {
            try (Publisher publisher = client.addPublisher(topic, name, 0))
            {
                publisher.awaitConnected(TIMEOUT);
                for (final OutgoingMessage message : messages)
                {
                    assertTrue(publisher.offer(message) > 0);
                    assertTrue(publisher.awaitAnswers(TIMEOUT));
                }
            }
        }
    }

    /** A process with a subscriber for each broker that it has met. */
    final class Member implements SubscriptionListener
    {
        final List<Subscriber> subscribers = new ArrayList<>();
        final List<String> events = new ArrayList<>();
        /** Further polls of its thread. */
        final List<IntSupplier> duties = new ArrayList<>();
        final PerigeeClient client;
        final GroupAssignment assignment;
        final SimulatedActor actor;
        final String address;
        MessageHandler handler = (message) -> {};
        int limit = 10;
        /** Between the starts of two polls. */
        long intervalMs;
        private final Supplier<Subscription> subscription;
        private boolean wasConnected;
        private long pollNs;

        Member(final Supplier<Subscription> subscription)
        {
            this.subscription = subscription;
            actor = simulation.actor("member" + hostCount, this::poll).idleMaxNs(TimeUnit.MILLISECONDS.toNanos(1));
            client = PerigeeClient.connect(newContext(actor));
            address = "10.0.1." + hostCount;
            assignment =
                new GroupAssignment("AVG", subscription.get(), GroupAssignment::averagely, client.context().random());
        }

        /** Subscribe at brokers, without waiting. */
        Member meet(final Node... nodes)
        {
            for (final Node node : nodes)
            {
                subscribers.add(
                    client.addSubscriber(subscription.get().broker(node.name).assignment(assignment).listener(this)));
            }
            actor.wake();
            return this;
        }

        Member connect(final Node... nodes)
        {
            meet(nodes);
            await(() -> subscribers.stream().allMatch(Subscriber::isConnected));
            return this;
        }

        void stop()
        {
            final List<Subscriber> closing = List.copyOf(subscribers);
            subscribers.clear();
            closing.forEach(Subscriber::close);
        }

        @Override
        public void onQueueRefused(final String topic, final int queueId, final ErrorCode code, final String text)
        {
            events.add(queueId + " " + code + " " + text);
        }

        @Override
        public void onDisconnected(final ErrorCode code, final String explanation)
        {
            events.add("disconnected " + code);
        }

        @Override
        public void onConnected()
        {
            events.removeIf((event) -> !wasConnected && event.startsWith("disconnected"));
            wasConnected = true;
        }

        private int poll()
        {
            if (simulation.nowNs() - pollNs < TimeUnit.MILLISECONDS.toNanos(intervalMs))
            {
                return 0;
            }
            pollNs = simulation.nowNs();
            return subscribers.stream().mapToInt((subscriber) -> subscriber.poll(this::onMessage, limit)).sum() +
                duties.stream().mapToInt(IntSupplier::getAsInt).sum();
        }

        private void onMessage(final RecordView message)
        {
            received.add(message.buffer().getStringWithoutLengthUtf8(message.bodyOffset(), message.bodyLength()));
            handler.onMessage(message);
        }
    }

    static OutgoingMessage message(final int queueId, final String body)
    {
        final byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        return new OutgoingMessage().queueId(queueId).body(new UnsafeBuffer(bytes), 0, bytes.length);
    }
}
