package io.perigee.transport.session;

import io.perigee.platform.address.HostNames;
import io.perigee.platform.address.HostPort;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.ProtocolVersion;
import io.perigee.protocol.RouteQueryEncoder;
import io.perigee.protocol.RouteReplyDecoder;
import io.perigee.protocol.RouteScope;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.DatagramHandler;
import io.perigee.transport.DatagramPort;
import io.perigee.transport.DatagramTransport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Queries the NameServers for a route, one after the other, until one of them has it: the next one after a short
 * silence, or at once when nothing listens at the last one's port or it has no route; late answers still count. All
 * pages of a route come from one NameServer and one version of its table. A route with a broker that is away
 * counts only if no NameServer has one with fewer, and a partial route only if none has a complete one.
 * One query at a time; stepped by its owner.
 *
 * @param <B> the owner's description of a broker.
 */
public final class NameServerQuery<B>
{
    private static final int DATAGRAM_LIMIT = 8;

    /**
     * Describes a broker of a route.
     *
     * @param <B> the description.
     */
    public interface BrokerReader<B>
    {
        /** The texts of the broker have been read; its other fields can be. */
        B read(RouteReplyDecoder.BrokersDecoder broker, String name, BrokerAddress address);
    }

    private final DatagramTransport datagrams;
    private final LongSupplier ids;
    private final long timeoutNs;
    private final long resendNs;
    private final int scope;
    private final BrokerReader<B> reader;
    private final List<Server> servers;
    private final DatagramHandler onDatagram = this::onDatagram;
    private final UnsafeBuffer queryBuffer = new UnsafeBuffer(new byte[DatagramPort.MAX_DATAGRAM_LENGTH]);
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final RouteQueryEncoder queryEncoder = new RouteQueryEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final RouteReplyDecoder replyDecoder = new RouteReplyDecoder();
    private final List<B> brokers = new ArrayList<>();
    /** The best route so far that is partial, or has a broker that is away. */
    private List<B> fallback = List.of();
    private boolean isFallbackPartial;
    private int fallbackPresentCount;
    /** Those among the brokers that are not away. */
    private int presentCount;
    private String topicName = "";
    private int next;
    private Server current;
    private Server polled;
    /** Has sent the pages that were gathered. */
    private Server source;
    private long tableVersion;
    private boolean isPageDue;
    private long correlationId;
    private long deadlineNs;
    private long nextSendNs;
    private long pollTimeNs;
    private boolean isPending;
    private boolean isPartial;
    /** Why a NameServer has no route, while others are queried; OK if none has answered that. */
    private ErrorCode denial = ErrorCode.OK;
    /** The result if no NameServer of this protocol answers. */
    private ErrorCode silence;
    private ErrorCode result = ErrorCode.OK;

    /**
     * @param ids       gives another number for each query.
     * @param timeoutNs of a query.
     * @param resendNs  silence after which the next NameServer is queried.
     * @param scope     a {@link RouteScope}.
     */
    public NameServerQuery(
        final DatagramTransport datagrams,
        final List<InetSocketAddress> addresses,
        final LongSupplier ids,
        final long timeoutNs,
        final long resendNs,
        final int scope,
        final BrokerReader<B> reader)
    {
        this.datagrams = datagrams;
        this.servers = addresses.stream().map(Server::new).toList();
        this.ids = ids;
        this.timeoutNs = timeoutNs;
        this.resendNs = resendNs;
        this.scope = scope;
        this.reader = reader;
    }

    /** Whether a result says that no NameServer of this protocol has answered; {@link #servers()} has the reasons. */
    public static boolean isUnanswered(final ErrorCode result)
    {
        return ErrorCode.NAMESERVER_UNREACHABLE == result || ErrorCode.VERSION_UNSUPPORTED == result;
    }

    /** Start the next query at another NameServer than the one that has answered. */
    public void skipServer()
    {
        next = (next + 1) % servers.size();
    }

    /**
     * @param topic empty for all brokers.
     */
    public void begin(final String topic, final long nowNs)
    {
        close();
        brokers.clear();
        source = null;
        isPageDue = false;
        topicName = topic;
        correlationId = ids.getAsLong();
        deadlineNs = nowNs + timeoutNs;
        nextSendNs = nowNs;
        isPending = true;
        isPartial = false;
        fallback = List.of();
        denial = ErrorCode.OK;
        silence = ErrorCode.NAMESERVER_UNREACHABLE;
        result = ErrorCode.OK;
    }

    public int poll(final long nowNs)
    {
        if (!isPending)
        {
            return 0;
        }

        pollTimeNs = nowNs;
        final int workCount = pollServers(nowNs);
        if (isPending && nowNs - deadlineNs >= 0)
        {
            giveUp();
        }
        else if (isPending && isPageDue)
        {
            isPageDue = false;
            current = source;
            current.send();
            nextSendNs = nowNs + resendNs;
        }
        else if (isPending && nowNs - nextSendNs >= 0)
        {
            sendToNext(nowNs);
        }

        if (!isPending)
        {
            close();
            return workCount + 1;
        }

        return workCount;
    }

    public boolean isPending()
    {
        return isPending;
    }

    /** Result of the last query: OK with brokers, or the error. */
    public ErrorCode result()
    {
        return result;
    }

    /** Whether the result is OK, but brokers may be missing. */
    public boolean isPartial()
    {
        return isPartial;
    }

    public List<B> brokers()
    {
        return brokers;
    }

    /** The NameServers, each with the reason why it did not answer, for error texts. */
    public String servers()
    {
        return servers.stream().map(Server::toString).collect(Collectors.joining(", "));
    }

    public void close()
    {
        isPending = false;
        servers.forEach(Server::close);
    }

    private int pollServers(final long nowNs)
    {
        int workCount = 0;
        for (int i = 0; i < servers.size() && isPending; i++)
        {
            polled = servers.get(i);
            if (polled.isResolving)
            {
                workCount += polled.send() ? 1 : 0;
                nextSendNs = polled.isRefused && polled == current ? nowNs : nextSendNs;
            }
            else if (null != polled.port)
            {
                workCount += polled.port.poll(onDatagram, DATAGRAM_LIMIT);
                if (isPending && polled.port.wasRefused())
                {
                    polled.refuse("nothing listens there");
                    nextSendNs = polled == current ? nowNs : nextSendNs;
                }
            }
        }

        return workCount;
    }

    private void sendToNext(final long nowNs)
    {
        for (int attempts = 0; attempts < servers.size(); attempts++)
        {
            current = servers.get(next);
            next = (next + 1) % servers.size();
            final boolean isSkipped = current.isRefused || ErrorCode.OK != denial && current.isAsked;
            if (!isSkipped && (current.send() || current.isResolving))
            {
                current.isAsked = true;
                nextSendNs = nowNs + resendNs;
                return;
            }
        }

        if (ErrorCode.OK != denial)
        {
            giveUp();
        }
        else if (servers.stream().allMatch((server) -> server.isRefused))
        {
            finish(silence);
        }
    }

    private void onDatagram(
        final InetSocketAddress sender, final DirectBuffer buffer, final int offset, final int length)
    {
        final int templateId = FrameGuard.check(buffer, offset, length);
        if (isPending && FrameGuard.UNSUPPORTED == templateId)
        {
            polled.refuse(ProtocolVersion.mismatch("this NameServer", buffer, offset, "this program"));
            silence = ErrorCode.VERSION_UNSUPPORTED;
            nextSendNs = polled == current ? pollTimeNs : nextSendNs;
        }
        else if (isPending && RouteReplyDecoder.TEMPLATE_ID == templateId)
        {
            replyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
            if (replyDecoder.correlationId() == correlationId)
            {
                onReply();
            }
        }
    }

    private void onReply()
    {
        final ErrorCode status = ErrorCode.of(replyDecoder.status());
        final boolean isPartialReply = replyDecoder.partial() > 0;
        if (ErrorCode.OK != status)
        {
            onDenial(isPartialReply ? ErrorCode.ROUTE_INCOMPLETE : status);
        }
        else if (isExpectedPage())
        {
            final int brokerCount = replyDecoder.brokerCount();
            final int countBefore = brokers.size();
            presentCount = 0 == countBefore ? 0 : presentCount;
            for (final RouteReplyDecoder.BrokersDecoder broker : replyDecoder.brokers())
            {
                presentCount += RouteScope.AWAY == broker.brokerId() ? 0 : 1;
                brokers.add(decode(broker));
            }
            if (brokers.size() >= brokerCount && (isPartialReply || presentCount < brokers.size()))
            {
                keepFallback(isPartialReply);
                onDenial(ErrorCode.ROUTE_INCOMPLETE);
            }
            else if (brokers.size() >= brokerCount)
            {
                finish(brokers.isEmpty() ? ErrorCode.NO_BROKER : ErrorCode.OK);
            }
            isPageDue = brokers.size() > countBefore;
        }
    }

    private void keepFallback(final boolean isPartialReply)
    {
        if (fallback.isEmpty() ||
            (isPartialReply == isFallbackPartial ? presentCount > fallbackPresentCount : isFallbackPartial))
        {
            fallback = List.copyOf(brokers);
            isFallbackPartial = isPartialReply;
            fallbackPresentCount = presentCount;
        }
    }

    /** A NameServer that was just started does not have all brokers yet, so the others are queried, too. */
    private void onDenial(final ErrorCode status)
    {
        polled.reason = ErrorCode.ROUTE_INCOMPLETE == status ? "its route is incomplete" : "it has no route";
        if (null == source || polled == source)
        {
            source = null;
            brokers.clear();
            isPageDue = false;
            final boolean isWeaker = ErrorCode.TOPIC_NOT_FOUND == denial ||
                ErrorCode.ROUTE_INCOMPLETE == denial && ErrorCode.TOPIC_NOT_FOUND != status;
            denial = isWeaker ? denial : status;
            nextSendNs = polled == current ? pollTimeNs : nextSendNs;
        }
    }

    /** Whether the page follows those that came before. A change of the table between two pages makes them all void. */
    private boolean isExpectedPage()
    {
        final int firstBroker = replyDecoder.firstBroker();
        if (polled != source && 0 == firstBroker)
        {
            source = polled;
            brokers.clear();
        }
        if (polled != source || firstBroker != brokers.size())
        {
            return false;
        }
        if (firstBroker > 0 && replyDecoder.tableVersion() != tableVersion)
        {
            brokers.clear();
            isPageDue = true;
            return false;
        }

        tableVersion = replyDecoder.tableVersion();
        return true;
    }

    private B decode(final RouteReplyDecoder.BrokersDecoder broker)
    {
        // Texts are read in the order of the schema.
        final String name = broker.brokerName();
        final String host = broker.host();
        return reader.read(broker, name, new BrokerAddress(broker.bootIdHigh(), broker.bootIdLow(),
            broker.driverDirectory(), host, broker.requestPort(), broker.controlPort()));
    }

    /** No NameServer has a complete route without a broker that is away. */
    private void giveUp()
    {
        isPartial = !fallback.isEmpty() && isFallbackPartial;
        brokers.clear();
        brokers.addAll(fallback);
        finish(!fallback.isEmpty() ? ErrorCode.OK : ErrorCode.OK == denial ? silence : denial);
    }

    private void finish(final ErrorCode code)
    {
        isPending = false;
        result = code;
        // The next query starts with the NameServer that answered.
        next = silence == code ? 0 : servers.indexOf(polled);
    }

    /** A NameServer during a query. */
    private final class Server
    {
        private final InetSocketAddress unresolvedAddress;
        private DatagramPort port;
        private InetSocketAddress address;
        private boolean isRefused;
        private boolean isAsked;
        private boolean isResolving;
        private String reason = "no answer";

        private Server(final InetSocketAddress unresolvedAddress)
        {
            this.unresolvedAddress = unresolvedAddress;
        }

        private boolean send()
        {
            if (null == port && !connect())
            {
                return false;
            }

            queryEncoder.wrapAndApplyHeader(queryBuffer, 0, headerEncoder)
                .correlationId(correlationId)
                .firstBroker(this == source ? brokers.size() : 0)
                .scope(scope)
                .topicName(topicName);
            return port.send(
                address, queryBuffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + queryEncoder.encodedLength());
        }

        /** The name is resolved for each query, because the NameServer may have moved. */
        private boolean connect()
        {
            reason = "no answer";
            address = datagrams.resolve(unresolvedAddress);
            isResolving = null != address && address.isUnresolved();
            if (isResolving)
            {
                reason = HostNames.NO_ANSWER;
                return false;
            }
            if (null == address)
            {
                refuse("unknown host");
                return false;
            }
            try
            {
                port = datagrams.connect(address);
                return true;
            }
            catch (final UncheckedIOException ignored)
            {
                refuse("no network route");
                return false;
            }
        }

        private void refuse(final String why)
        {
            isRefused = true;
            reason = why;
        }

        private void close()
        {
            isRefused = false;
            isAsked = false;
            isResolving = false;
            if (null != port)
            {
                port.close();
                port = null;
            }
        }

        @Override
        public String toString()
        {
            return HostPort.text(unresolvedAddress.getHostString(), unresolvedAddress.getPort()) + " (" + reason + ")";
        }
    }
}
