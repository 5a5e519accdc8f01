package io.perigee.client;

import io.perigee.platform.address.HostNames;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.RouteQueryDecoder;
import io.perigee.protocol.RouteReplyEncoder;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.transport.DatagramHandler;
import io.perigee.transport.DatagramPort;
import io.perigee.transport.DatagramTransport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.NoOpIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

import static io.perigee.transport.DatagramPort.MAX_DATAGRAM_LENGTH;

/**
 * The datagram ports and the clock of a client that reaches no broker. A test sets how each NameServer port answers.
 */
public final class ScriptedNameServers implements DatagramTransport, NanoClock
{
    public enum Mode
    {
        ANSWERS, KNOWS_ONE_BROKER, KNOWS_NO_BROKER, HAS_JUST_STARTED, SILENT, REFUSES, BABBLES
    }

    public final ClientContext context = new ClientContext()
        .nameServers("127.0.0.1:9876").datagrams(this).nanoClock(this).random(new SplittableRandom(42))
        .transport(new SimulatedNetwork(new Simulation(0), NetworkSettings.instant())
            .host("10.0.0.1", 0, () -> {}).clientTransport())
        .idleStrategy(() -> NoOpIdleStrategy.INSTANCE);
    public final Map<Integer, Mode> modes = new HashMap<>(Map.of(9876, Mode.ANSWERS));
    public final List<Port> openPorts = new ArrayList<>();
    /** Port and first broker of each query. */
    public final List<Integer> asked = new ArrayList<>();
    public final List<Integer> pagesAsked = new ArrayList<>();
    /** Lookups of names, which answer when a test runs them. */
    public final List<Runnable> lookups = new ArrayList<>();
    public ErrorCode topicStatus = ErrorCode.OK;
    public int brokerCount = 1;
    public int pageLength = Integer.MAX_VALUE;
    public int pagesUntilChange = Integer.MAX_VALUE;
    public int pagesUntilSilence = Integer.MAX_VALUE;
    public boolean isReversed;
    private final HostNames names = new HostNames((host) -> InetAddress.getLoopbackAddress(), lookups::add, this);
    private long nowNs = Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(1);

    public void advanceMs(final long durationMs)
    {
        nowNs += TimeUnit.MILLISECONDS.toNanos(durationMs);
    }

    @Override
    public long nanoTime()
    {
        return nowNs;
    }

    @Override
    public InetSocketAddress resolve(final InetSocketAddress address)
    {
        return names.resolve(address.getHostString(), address.getPort());
    }

    @Override
    public DatagramPort bind(final InetSocketAddress local)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public DatagramPort connect(final InetSocketAddress remote)
    {
        final Port port = new Port(remote);
        openPorts.add(port);
        return port;
    }

    public final class Port implements DatagramPort
    {
        private final InetSocketAddress remote;
        private final Deque<UnsafeBuffer> answers = new ArrayDeque<>();
        private boolean isRefused;
        private long correlationId;
        private String topic;
        private int first;

        private Port(final InetSocketAddress remote)
        {
            this.remote = remote;
        }

        @Override
        public int poll(final DatagramHandler handler, final int limit)
        {
            int count = 0;
            for (; !answers.isEmpty() && count < limit; count++)
            {
                final UnsafeBuffer answer = answers.poll();
                handler.onDatagram(remote, answer, 0, answer.capacity());
            }
            return count;
        }

        @Override
        public boolean send(
            final InetSocketAddress target, final DirectBuffer buffer, final int offset, final int length)
        {
            final RouteQueryDecoder query = new RouteQueryDecoder();
            query.wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
            correlationId = query.correlationId();
            first = query.firstBroker();
            topic = query.topicName();
            asked.add(remote.getPort());
            pagesAsked.add(first);
            switch (0 == pagesUntilSilence-- ? Mode.SILENT : modes.getOrDefault(remote.getPort(), Mode.REFUSES))
            {
                case REFUSES -> isRefused = true;
                case BABBLES -> answers.add(new UnsafeBuffer(new byte[40]));
                case SILENT -> modes.put(remote.getPort(), Mode.SILENT);
                default -> answerLastQuery();
            }
            return true;
        }

        @Override
        public boolean wasRefused()
        {
            final boolean wasRefused = isRefused;
            isRefused = false;
            return wasRefused;
        }

        @Override
        public InetSocketAddress localAddress()
        {
            return remote;
        }

        @Override
        public void close()
        {
            openPorts.remove(this);
        }

        public void answerLastQuery()
        {
            final Mode mode = modes.get(remote.getPort());
            final ErrorCode status =
                Mode.KNOWS_NO_BROKER == mode ? ErrorCode.NO_BROKER : topic.isEmpty() ? ErrorCode.OK : topicStatus;
            final boolean isPartial = Mode.HAS_JUST_STARTED == mode;
            final int all = ErrorCode.OK != status ? 0 : isPartial || Mode.KNOWS_ONE_BROKER == mode ? 1 : brokerCount;
            final int count = Math.min(pageLength, all - first);
            final UnsafeBuffer buffer = new UnsafeBuffer(new byte[MAX_DATAGRAM_LENGTH]);
            final RouteReplyEncoder reply = new RouteReplyEncoder();
            final RouteReplyEncoder.BrokersEncoder brokers = reply
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .correlationId(correlationId).status(status.status()).partial(isPartial ? 1 : 0)
                .tableVersion(pagesUntilChange-- > 0 ? 1 : 2).brokerCount(all).firstBroker(first).brokersCount(count);
            for (int i = first; i < first + count; i++)
            {
                brokers.next().bootIdHigh(1).bootIdLow(2).term(3).brokerId(0)
                    .readQueueCount(4).writeQueueCount(4).permission(6)
                    .requestPort(remote.getPort() + 1).controlPort(remote.getPort() + 2)
                    .cluster(0 == i ? "" : "trading").brokerName("b" + (isReversed ? all - 1 - i : i))
                    .host("localhost").driverDirectory("/dev/shm/none");
            }
            answers.add(new UnsafeBuffer(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + reply.encodedLength()));
        }
    }
}
