package io.perigee.broker.counts;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.config.MasterAccess;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.nameserver.NameServer;
import io.perigee.nameserver.NameServerContext;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FrameGuard;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.SimulatedClock;
import io.perigee.sim.SimulatedHost;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A publisher sends 1,000 messages of 100 bytes to one queue, and a subscriber reads them. Real brokers and clients run
 * in rounds on a network and disks without delay, so no count depends on a random schedule.
 */
public final class FixedLoad implements Callable<Map<String, Map<String, Long>>>
{
    private static final int MESSAGES = 1_000;
    private static final int BODY_LENGTH = 100;
    private static final long ROUND_NS = TimeUnit.MICROSECONDS.toNanos(10);
    /** 10,000 messages a second. */
    private static final int ROUNDS_PER_MESSAGE = 10;
    /** After the last message, to include an asynchronous flush. */
    private static final int LAST_ROUNDS = 2_500;
    private static final long START_ROUND_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int START_ROUNDS = 3_000;
    private static final String TOPIC = "orders";
    private static final String NAMESERVER_HOST = "10.0.2.1";
    private static final int NAMESERVER_PORT = 9876;

    @Override
    public Map<String, Map<String, Long>> call() throws IOException
    {
        final Map<Integer, String> frames;
        try (InputStream in = FrameGuard.class.getResourceAsStream("/perigee-protocol.xml"))
        {
            frames = Pattern.compile("<sbe:message name=\"(\\w+)\" id=\"(\\d+)\"")
                .matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8)).results()
                .collect(Collectors.toMap((match) -> Integer.valueOf(match.group(2)), (match) -> match.group(1)));
        }

        final Map<String, Map<String, Long>> counts = new LinkedHashMap<>();
        counts.put("async", new Run(FlushMode.ASYNC, 1, frames).count(1));
        counts.put("sync", new Run(FlushMode.SYNC, 1, frames).count(1));
        counts.put("sync-burst", new Run(FlushMode.SYNC, 1, frames).count(100));
        counts.put("raft", new Run(FlushMode.SYNC, 3, frames).count(1));
        counts.put("raft-burst", new Run(FlushMode.SYNC, 3, frames).count(100));
        return counts;
    }

    private static final class Run
    {
        private final Simulation simulation = new Simulation(1);
        private final SimulatedNetwork network = new SimulatedNetwork(simulation, NetworkSettings.instant());
        private final SimulatedClock clock = new SimulatedClock(simulation.queue(), 0);
        private final List<CountedBroker> brokers = new ArrayList<>();
        private final List<Throwable> errors = new ArrayList<>();
        private final NameServer nameServer;
        private final PerigeeClient client;
        private Publisher publisher;
        private Subscriber subscriber;
        private int sent;
        private int acknowledged;
        private int received;

        private Run(final FlushMode flushMode, final int brokerCount, final Map<Integer, String> frames)
        {
            network.tap((senderId, receiverId, buffer, offset, length) ->
            {
                final String name = frames.get(FrameGuard.check(buffer, offset, length));
                CallCounts.add("frames " + name, 1);
                CallCounts.add("frame bytes " + name, length);
            });

            final InetSocketAddress address = SimulatedHost.socketAddress(NAMESERVER_HOST, NAMESERVER_PORT);
            nameServer = new NameServer(new NameServerContext().nanoClock(clock).random(simulation.random("nameserver"))
                .port(network.host(NAMESERVER_HOST, 0, () -> {}).datagramTransport().bind(address))
                .errorHandler(errors::add));
            for (int id = 1; id <= brokerCount; id++)
            {
                final SimulatedHost host = network.host("10.0.0." + id, id, () -> {});
                brokers.add(new CountedBroker(
                    () -> brokerCount > 1 ? member(host, address) : broker(flushMode), host, List.of(address)));
            }

            final SimulatedHost host = network.host("10.0.1.1", 0, () -> {});
            client = PerigeeClient.connect(new ClientContext().nameServers(NAMESERVER_HOST + ':' + NAMESERVER_PORT)
                .clientId("load").transport(host.clientTransport()).datagrams(host.datagramTransport())
                .nanoClock(clock).epochClock(clock).random(simulation.random("client")));
        }

        private BrokerContext broker(final FlushMode flushMode)
        {
            return new BrokerContext().set(BrokerContext.FLUSH_MODE, flushMode)
                .nanoClock(clock).epochClock(clock).errorHandler(errors::add).initialTopic(TOPIC, 1);
        }

        private BrokerContext member(final SimulatedHost host, final InetSocketAddress nameServerAddress)
        {
            return broker(FlushMode.SYNC).set(BrokerContext.MEMBER_ID, host.actorId())
                .set(BrokerContext.MEMBERS, "1=10.0.0.1:9000,2=10.0.0.2:9000,3=10.0.0.3:9000")
                .masterAccess(new MasterAccess(host.clientTransport(), host.datagramTransport(),
                List.of(nameServerAddress), simulation.random("member" + host.actorId())));
        }

        /** Counts from the first message on; the start of brokers and sessions is left out. */
        private Map<String, Long> count(final int burstLength)
        {
            connect();
            CallCounts.COUNTS.clear();
            brokers.forEach(CountedBroker::begin);

            final UnsafeBuffer body = new UnsafeBuffer(new byte[BODY_LENGTH]);
            for (int round = 0; round < MESSAGES * ROUNDS_PER_MESSAGE + LAST_ROUNDS; round++)
            {
                final int due = Math.min(MESSAGES, (round / (ROUNDS_PER_MESSAGE * burstLength) + 1) * burstLength);
                while (sent < due && publisher.offer(body, 0, BODY_LENGTH) > 0)
                {
                    sent++;
                }
                CallCounts.add("rounds until acknowledged", due - acknowledged);
                CallCounts.add("rounds until received", due - received);
                round(ROUND_NS);
            }

            brokers.forEach(CountedBroker::end);
            assertEquals(List.of(), errors);
            assertEquals(List.of(MESSAGES, MESSAGES), List.of(acknowledged, received));
            return new TreeMap<>(CallCounts.COUNTS);
        }

        private void connect()
        {
            for (int round = 0; round < START_ROUNDS; round++)
            {
                if (START_ROUNDS / 2 == round)
                {
                    publisher = brokers.size() > 1 ?
                        client.addIdempotentPublisher(TOPIC, "", 0) : client.addPublisher(TOPIC, 0);
                    publisher.ackHandler((sequence, count, status, queueId, queueOffset, position, length) ->
                        acknowledged += ErrorCode.OK.status() == status ? count : 0);
                    subscriber = client.addSubscriber(new Subscription().topic(TOPIC));
                }
                round(START_ROUND_NS);
            }
            assertTrue(publisher.isConnected() && subscriber.isConnected(),
                () -> publisher.fault() + " " + subscriber.fault() + " " + errors);
        }

        private void round(final long durationNs)
        {
            simulation.queue().schedule(durationNs, () -> {});
            simulation.queue().runNext();
            nameServer.doWork();
            brokers.forEach(CountedBroker::step);
            if (null != publisher)
            {
                CallCounts.add("duty cycles of publisher", Math.min(1, publisher.poll()));
                CallCounts.add("duty cycles of subscriber", Math.min(1, subscriber.poll((it) -> received++, MESSAGES)));
            }
        }
    }
}
