package io.perigee.client;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.CloseSessionDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.SimulatedClock;
import io.perigee.sim.SimulatedHost;
import io.perigee.sim.SimulatedLink;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.sim.server.SimulatedNameServer;
import io.perigee.sim.server.SimulatedServer;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.Lane;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.function.Executable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

import static io.perigee.protocol.ErrorCode.FRAME_INVALID;
import static io.perigee.protocol.ErrorCode.SEQUENCE_GAP;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A client, a NameServer and lone brokers in the simulator, for tests that need what the kit does not offer: the
 * client's links and frames, a broker's disk, or a restart with other settings. Servers run only while
 * time passes.
 */
@SuppressWarnings("this-escape")
public abstract class ClientFixture implements ClientTransport, IdleStrategy
{
    protected static final int ALWAYS = 1_000;
    static final Duration TIMEOUT = Duration.ofSeconds(5);
    static final int TOPIC = 1;
    static final int MAX_MESSAGE_LENGTH = 256 * 1024;
    static final int HEADER = MessageHeaderDecoder.ENCODED_LENGTH;
    private static final int CLIENT = 100;
    /** After a start, until the NameServer's routes are complete. */
    private static final int START_MS = 1_500;

    final Simulation simulation = new Simulation(1);
    /** Without delays. */
    final SimulatedNetwork network = new SimulatedNetwork(simulation, new NetworkSettings(
        0, 0, NetworkSettings.ETHERNET_FRAME_LENGTH, Integer.MAX_VALUE, 0, 0, 0, 1, 0, Long.MAX_VALUE, 0, 0, 0, 0));
    final SimulatedNameServer nameServer = new SimulatedNameServer(simulation, network, 1);
    /** Overflows early in each test. */
    final SimulatedClock clock = new SimulatedClock(simulation.queue(), Long.MAX_VALUE - 2_500_000_000L);
    final List<SimulatedLink> links = new ArrayList<>();
    final List<Edit> edits = new ArrayList<>();
    private final Map<Lane, SimulatedLink> lastLinks = new EnumMap<>(Lane.class);
    private final List<UnsafeBuffer> sentFrames = new ArrayList<>();
    private final SimulatedHost host = network.host("10.0.1.1", CLIENT, () -> {});
    protected final ClientContext context = newContext("a", host).transport(this);
    /** A second client, whose frames are neither recorded nor edited. */
    final PerigeeClient other = PerigeeClient.connect(newContext("b", network.host("10.0.1.2", CLIENT + 1, () -> {}))
        .set(ClientContext.KEY_BROKER, KeyBroker.NAMED));
    protected final Server broker = new Server(0);

    record Edit(int templateId, Consumer<UnsafeBuffer> change)
    {
    }

    protected ClientFixture()
    {
        network.makeHostsRemote();
        network.tap(this::onFrame);
    }

    static UnsafeBuffer bytes(final String text)
    {
        return new UnsafeBuffer(text.getBytes());
    }

    static String body(final RecordView message)
    {
        return message.buffer().getStringWithoutLengthAscii(message.bodyOffset(), message.bodyLength());
    }

    static PerigeeException assertCode(final ErrorCode code, final Executable call)
    {
        final PerigeeException failure = assertThrows(PerigeeException.class, call);
        assertEquals(code, failure.code());
        return failure;
    }

    protected final PerigeeClient client()
    {
        return PerigeeClient.connect(context);
    }

    protected final void passMs(final long durationMs)
    {
        final long endNs = simulation.nowNs() + MILLISECONDS.toNanos(durationMs);
        simulation.queue().scheduleAt(endNs, () -> {});
        simulation.runUntil(() -> simulation.nowNs() >= endNs, MILLISECONDS.toNanos(durationMs));
    }

    protected final void passMs(final long durationMs, final Runnable poll)
    {
        for (int i = 0; i < durationMs; i += 10)
        {
            passMs(10);
            poll.run();
        }
    }

    /** The client's end of its last link. */
    protected final SimulatedLink link(final Lane lane)
    {
        return lastLinks.get(lane);
    }

    /** End all links of the client. Unread frames are lost. */
    final void cutAll()
    {
        links.forEach((link) -> link.cut("cut by the test"));
        links.stream().map(SimulatedLink::peer).filter(Objects::nonNull).forEach((link) -> link.cut("cut"));
    }

    /** Change the next frames of a kind, to or from the client, on their way. The buffer starts after the header. */
    protected final void edit(final int templateId, final int count, final Consumer<UnsafeBuffer> change)
    {
        edits.addAll(Collections.nCopies(count, new Edit(templateId, change)));
    }

    /** The frames of these kinds that the client has sent. */
    protected final Stream<UnsafeBuffer> sent(final Integer... templateIds)
    {
        return sentFrames.stream()
            .filter((frame) -> List.of(templateIds).contains(new MessageHeaderDecoder().wrap(frame, 0).templateId()));
    }

    @Override
    public ClientLink connect(final BrokerAddress address, final Lane lane)
    {
        links.add((SimulatedLink)host.clientTransport().connect(address, lane));
        lastLinks.put(lane, links.get(links.size() - 1));
        return link(lane);
    }

    @Override
    public final void close()
    {
        cutAll();
    }

    @Override
    public final void idle(final int workCount)
    {
        passMs(workCount > 0 ? 0 : 1);
    }

    @Override
    public final void idle()
    {
        passMs(1);
    }

    @Override
    public final void reset()
    {
    }

    private ClientContext newContext(final String id, final SimulatedHost from)
    {
        return new ClientContext().nameServers(nameServer.address() + ":9876").clientId(id)
            .transport(from.clientTransport()).datagrams(from.datagramTransport())
            .nanoClock(clock).epochClock(clock).random(simulation.random(id)).idleStrategy(() -> this)
            .set(ClientContext.ADMIN_TOKEN, SimulatedServer.ADMIN_TOKEN);
    }

    private void onFrame(final int from, final int to, final DirectBuffer buffer, final int offset, final int length)
    {
        final int templateId = FrameGuard.check(buffer, offset, length);
        final UnsafeBuffer frame = new UnsafeBuffer(buffer, offset, length);
        if (CLIENT == from)
        {
            assertTrue(templateId > 0, "the client wrote a frame that is not valid");
            sentFrames.add(new UnsafeBuffer(Arrays.copyOfRange(buffer.byteArray(), offset, offset + length)));
        }
        else if (CloseSessionDecoder.TEMPLATE_ID == templateId)
        {
            final int status = frame.getInt(HEADER + CloseSessionDecoder.statusEncodingOffset(), LITTLE_ENDIAN);
            assertFalse(FRAME_INVALID.status() == status || SEQUENCE_GAP.status() == status, "protocol error");
        }
        edits.stream().filter((edit) -> templateId == edit.templateId && (CLIENT == from || CLIENT == to))
            .findFirst().filter(edits::remove)
            .ifPresent((edit) -> edit.change.accept(new UnsafeBuffer(frame, HEADER, length - HEADER)));
    }

    /** A running broker, with four queues of the topic "orders". */
    public final class Server extends SimulatedServer
    {
        /** Whether it hangs, and only stays registered. */
        public boolean isSilent;
        SimulatedStorageIo disk = SimulatedStorageIo.powered();
        private final String name;
        private Consumer<BrokerContext> settings = (ctx) -> {};

        public Server(final int number)
        {
            super(ClientFixture.this.simulation, network, number + 1, List.of(nameServer.socketAddress()));
            name = "b" + number;
            start();
            passMs(START_MS);
        }

        public void restart(final Consumer<BrokerContext> newSettings)
        {
            settings = newSettings;
            restartFrom(disk.copy());
        }

        void restartEmpty(final Consumer<BrokerContext> newSettings)
        {
            settings = newSettings;
            restartFrom(SimulatedStorageIo.powered());
        }

        void restartFrom(final SimulatedStorageIo newDisk)
        {
            cutAll();
            crash(false);
            disk = newDisk;
            start();
            passMs(START_MS);
        }

        public Admin admin()
        {
            return other.admin(name);
        }

        void store(final int queueId, final String... bodies)
        {
            store("orders", Stream.of(bodies)
                .map((body) -> new OutgoingMessage().queueId(queueId).body(bytes(body), 0, body.length()))
                .toArray(OutgoingMessage[]::new));
        }

        void store(final String topic, final OutgoingMessage... messages)
        {
            try (Publisher publisher = other.addPublisher(topic, name, 0))
            {
                publisher.awaitConnected(TIMEOUT);
                for (final OutgoingMessage message : messages)
                {
                    assertTrue(publisher.offer(message) > 0 && publisher.awaitAnswers(TIMEOUT));
                }
            }
        }

        /** All messages of a topic, in the order of the log. */
        List<StoredMessage> stored(final String topic)
        {
            final List<StoredMessage> messages = new ArrayList<>();
            try (Subscriber subscriber = other.addSubscriber(new Subscription().broker(name).topic(topic)))
            {
                subscriber.awaitConnected(TIMEOUT);
                passMs(50, () -> subscriber.poll((record) -> messages.add(new StoredMessage(topic, null, record)), 99));
            }
            messages.sort(Comparator.comparing((message) -> message.record().position()));
            return messages;
        }

        @Override
        protected int step()
        {
            return doWork();
        }

        @Override
        protected int invoke(final int agent)
        {
            return isSilent ? 0 : super.invoke(agent);
        }

        @Override
        protected void configure(final BrokerContext ctx)
        {
            ctx.journal().storageIo(disk)
                .set(JournalContext.SEGMENT_LENGTH, 2 * MAX_MESSAGE_LENGTH)
                .set(JournalContext.QUEUE_PAGE_POOL, 1L << 20)
                .set(JournalContext.QUEUE_FILE_ENTRIES, 2_000)
                .set(JournalContext.KEY_INDEX_MEMORY, 1L << 20);
            settings.accept(ctx.initialTopic("orders", 4).errorHandler(Assertions::fail)
                .set(BrokerContext.NAME, name)
                .set(BrokerContext.TRACE_INTERVAL, 0)
                .set(BrokerContext.MAX_MESSAGE_LENGTH, MAX_MESSAGE_LENGTH));
        }
    }
}
