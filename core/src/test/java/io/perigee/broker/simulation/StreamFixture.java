package io.perigee.broker.simulation;

import io.perigee.broker.TestIdentities;
import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PassFrames.Source;
import io.perigee.protocol.PassRequestDecoder;
import io.perigee.protocol.PullDecoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Quotas;
import io.perigee.sim.server.SimulatedServer;
import io.perigee.transport.FrameAction;
import io.perigee.transport.SharedStreamSource;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Hosts whose subscribers read log streams, with an account of what the broker sends to each. */
abstract class StreamFixture extends PassFixture
{
    static final String GROUP = "prices";
    static final int RING_LENGTH = 64 * 1024;

    /** Gets the records of each block that a session or the shared stream carries. */
    Consumer<DirectBuffer> blockObserver = (_) -> {};
    /** The messages in the shared stream, after {@link #listen()}. */
    int sharedMessages;

    private final Map<Integer, Host> hosts = new HashMap<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final RecordsDecoder records = new RecordsDecoder();
    private final PassRequestDecoder request = new PassRequestDecoder();

    StreamFixture()
    {
        clientSettings = (ctx) -> ctx.set(ClientContext.STREAM_RING_LENGTH, RING_LENGTH);
        network.tap(
            new JoinedBlocks((sender, receiver, buffer, offset, _) -> onFrame(sender, receiver, buffer, offset)));
    }

    /** Start the broker, with a shared stream only if that is the source. */
    void startBroker(final Source source, final Consumer<BrokerContext> further)
    {
        final boolean isShared = Source.SHARED_STREAM == source;
        network.groups().share(SimulatedServer.address(1), isShared ? GROUP : null);
        startBroker(further.andThen((ctx) ->
        {
            if (isShared)
            {
                ctx.set(BrokerContext.SHARED_TOPICS, TOPIC + ":unencrypted");
            }
        }));
    }

    void startBroker(final Source source)
    {
        startBroker(source, (_) -> {});
    }

    /** Send until all subscribers of some hosts read from a source, and check that it alone carries the messages. */
    void settle(final Source source, final Host... settling)
    {
        for (int i = 0; i < 100 && !Stream.of(settling).allMatch((host) -> host.readsOnly(source)); i++)
        {
            flow(100, 8, this::keyed);
        }
        flow(SETTLE_MS, 8, this::keyed);
        Stream.of(settling).forEach(Host::resetCounts);
        flow(5, 8, this::keyed);
        for (final Host host : settling)
        {
            assertEquals(
                List.of(0, Source.OWN_STREAM == source ? 40 * host.readers.size() : 0,
                Source.PROCESS_STREAM == source ? 40 : 0),
                List.of(host.pulledMessages, host.ownMessages, host.processMessages), "pulled, own, process");
            host.readers.forEach((reader) -> assertEquals(sent.size(), reader.bodies.size()));
        }
    }

    /** The former one has not seen a change of the topic or the broker yet. */
    void reopenPublisher()
    {
        publisher = node.client.addPublisher(TOPIC, node.name, 0);
        publisher.awaitConnected(TIMEOUT);
    }

    /** Let Ann do only this, such as {@code read:orders}. */
    void allow(final String rules, final Quotas quotas)
    {
        node.administer((admin) -> admin.applyPolicy(TestIdentities.policy(rules, quotas)));
    }

    /** Observe the shared stream as any host of the network can. */
    void listen()
    {
        final Host listener = new Host();
        final SharedStreamSource source = listener.member.client.context().transport().join(null, GROUP);
        final JoinedBlocks blocks =
            new JoinedBlocks((_, _, buffer, offset, _) -> sharedMessages += onBlock(buffer, offset));
        listener.member.duties.add(() -> source.poll((_, buffer, offset, length) ->
        {
            blocks.onFrame(0, 0, buffer, offset, length);
            return FrameAction.CONTINUE;
        }, Integer.MAX_VALUE));
    }

    /** The sum that the broker shows for the sessions of a host. */
    long lagAtBroker(final Host host)
    {
        try (Admin admin = node.client.admin(node.name))
        {
            return admin.listClients("").stream()
                .filter((client) -> client.name().equals(host.member.client.context().clientId()))
                .mapToLong((client) -> client.traffic().lag()).sum();
        }
    }

    private void onFrame(final int senderId, final int receiverId, final DirectBuffer buffer, final int offset)
    {
        final int templateId = header.wrap(buffer, offset).templateId();
        if (PassRequestDecoder.TEMPLATE_ID == templateId && hosts.containsKey(senderId))
        {
            hosts.get(senderId).onRequest(request.wrapAndApplyHeader(buffer, offset, header));
        }
        else if (PullDecoder.TEMPLATE_ID == templateId && hosts.containsKey(senderId))
        {
            hosts.get(senderId).pullCount++;
        }
        else if (RecordsDecoder.TEMPLATE_ID == templateId && hosts.containsKey(receiverId))
        {
            final Host host = hosts.get(receiverId);
            records.wrapAndApplyHeader(buffer, offset, header);
            if (JoinedBlocks.PULL_ID != records.pullId())
            {
                host.pulledMessages += records.recordCount();
                return;
            }
            final boolean isOfProcess = host.processSessionIds.contains(records.sessionId());
            host.blockBytes += records.recordsLength();
            final int count = onBlock(buffer, offset);
            host.processMessages += isOfProcess ? count : 0;
            host.ownMessages += isOfProcess ? 0 : count;
        }
    }

    /** Returns the number of its messages. */
    private int onBlock(final DirectBuffer buffer, final int offset)
    {
        final UnsafeBuffer block = new UnsafeBuffer();
        records.wrapAndApplyHeader(buffer, offset, header).wrapRecords(block);
        blockObserver.accept(block);
        return records.recordCount();
    }

    /** A remote process with one client. */
    final class Host
    {
        final Member member = new Member(() -> new Subscription().topic(TOPIC));
        final List<Reader> readers = new ArrayList<>();
        final Set<Long> processSessionIds = new HashSet<>();
        /** The messages that the broker has sent to it in each way. */
        int pulledMessages;
        int ownMessages;
        int processMessages;
        long blockBytes;
        /** The pulls that it has opened. */
        int pullCount;
        /** By the id of the session. */
        private final Map<Long, Source> sources = new HashMap<>();

        Host()
        {
            hosts.put(member.actor.id(), this);
        }

        Host as(final Identity identity)
        {
            network.identify(member.address, identity);
            return this;
        }

        /** Add as many subscribers as a source needs, and return the first one. */
        Reader subscribe(final Source source, final UnaryOperator<Subscription> options)
        {
            if (Source.WINDOW == source)
            {
                network.shareMemory(member.address);
            }
            final Reader first = subscribe(options);
            if (Source.PROCESS_STREAM == source)
            {
                subscribe();
            }
            return first;
        }

        Reader subscribe()
        {
            return subscribe(UnaryOperator.identity());
        }

        Reader subscribe(final UnaryOperator<Subscription> options)
        {
            final Reader reader = new Reader(member.client, options);
            readers.add(reader);
            member.duties.add(reader::poll);
            await(reader.subscriber::isConnected);
            return reader;
        }

        /** The number of its sessions that have last named a source. */
        long count(final Source source)
        {
            return sources.values().stream().filter(source::equals).count();
        }

        boolean readsOnly(final Source source)
        {
            return count(source) >= readers.size();
        }

        void resetCounts()
        {
            pulledMessages = 0;
            ownMessages = 0;
            processMessages = 0;
            blockBytes = 0;
        }

        private void onRequest(final PassRequestDecoder frame)
        {
            if (frame.topics().count() > 0)
            {
                processSessionIds.add(frame.sessionId());
            }
            else
            {
                sources.put(frame.sessionId(), Source.values()[frame.source()]);
            }
        }
    }

    /** A subscriber of the topic, which must get each queue in order and without a silent gap. */
    final class Reader implements MessageHandler, SubscriptionListener
    {
        final Subscriber subscriber;
        final List<String> bodies = new ArrayList<>();
        final List<String> events = new ArrayList<>();
        MessageHandler handler = this;
        int limit = 100;
        /** Whether it does not poll at all. */
        boolean isFrozen;
        private final Map<Integer, Long> nextOffsets = new HashMap<>();

        private Reader(final PerigeeClient client, final UnaryOperator<Subscription> options)
        {
            subscriber = client.addSubscriber(options.apply(new Subscription().topic(TOPIC).broker(node.name)
                .windowMapper(new SimulatedWindowMapper(() -> node.storage)).listener(this)));
        }

        @Override
        public void onMessage(final RecordView message)
        {
            final Long expected = nextOffsets.put(message.queueId(), message.queueOffset() + 1);
            assertTrue(null == expected || expected == message.queueOffset(), () -> "expected offset " + expected);
            bodies.add(message.buffer().getStringWithoutLengthUtf8(message.bodyOffset(), message.bodyLength()));
        }

        @Override
        public void onOffsetMoved(
            final String topic, final int queueId, final long from, final long to, final ErrorCode code)
        {
            nextOffsets.put(queueId, to);
            events.add("moved " + code);
        }

        @Override
        public void onMessageDamaged(
            final String topic, final int queueId, final long offset, final long position, final String file)
        {
            nextOffsets.put(queueId, offset + 1);
            events.add("damaged");
        }

        @Override
        public void onQueueRefused(final String topic, final int queueId, final ErrorCode code, final String text)
        {
            events.add("refused " + code);
        }

        /** Wait for these messages, and check that no others follow. */
        void assertReceived(final List<String> expected)
        {
            simulation.runUntil(() -> bodies.size() >= expected.size(), TIMEOUT.toNanos());
            passMs(300);
            assertEquals(expected.size(), bodies.size(), events::toString);
            assertEquals(Set.copyOf(expected), Set.copyOf(bodies));
        }

        /** The messages that it knows of, and has not had. */
        long lag()
        {
            final int topicId = subscriber.topicId(TOPIC);
            return IntStream.range(0, subscriber.queueCount(TOPIC))
                .mapToLong((id) -> subscriber.maxOffset(topicId, id) - subscriber.nextOffset(topicId, id)).sum();
        }

        private int poll()
        {
            return isFrozen ? 0 : subscriber.poll(handler, limit);
        }
    }
}
