package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.MasterAccess;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.RouteQueryEncoder;
import io.perigee.protocol.RouteReplyDecoder;
import io.perigee.protocol.RouteScope;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.DatagramPort;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Queries one NameServer after the other for the address of the master. Without an answer the last address stays.
 */
final class MasterLookup implements SourceLookup
{
    private static final Pattern ADDRESS = Pattern.compile("([!-~]{1,255}) ([0-9]{1,5}) ([0-9]{1,5})");

    private final UnsafeBuffer query = new UnsafeBuffer(new byte[DatagramPort.MAX_DATAGRAM_LENGTH]);
    private final MasterAccess access;
    private final String brokerName;
    private final long timeoutNs;
    private DatagramPort port;
    private BrokerAddress address;
    private long queryCount;
    private long deadlineNs;
    private boolean isAnswered;

    MasterLookup(final BrokerContext ctx)
    {
        access = ctx.masterAccess();
        brokerName = ctx.get(BrokerContext.NAME);
        timeoutNs = ctx.get(BrokerContext.KEEP_ALIVE_INTERVAL);
        // A restarted NameServer lacks a live master until its next heartbeat.
        final Matcher stored = ADDRESS.matcher(ctx.storedMaster());
        address = !stored.matches() ? null : new BrokerAddress(
            0, 0, "", stored.group(1), Integer.parseInt(stored.group(2)), Integer.parseInt(stored.group(3)));
    }

    @Override
    public boolean poll(final long nowNs)
    {
        if (null == port)
        {
            deadlineNs = nowNs + timeoutNs;
            return !send();
        }

        port.poll(this::onDatagram, 1);
        final boolean isOver = isAnswered || port.wasRefused() || nowNs - deadlineNs >= 0;
        if (isOver)
        {
            close();
        }
        return isOver;
    }

    @Override
    public BrokerAddress address()
    {
        return address;
    }

    /** The address as it is stored. */
    static String text(final BrokerAddress address)
    {
        final String text = address.host() + ' ' + address.requestPort() + ' ' + address.controlPort();
        return ADDRESS.matcher(text).matches() ? text : "";
    }

    @Override
    public void close()
    {
        CloseHelper.close(port);
        port = null;
        isAnswered = false;
    }

    private boolean send()
    {
        final InetSocketAddress nameServer =
            access.datagrams().resolve(access.nameServers().get((int)(queryCount++ % access.nameServers().size())));
        try
        {
            port = null == nameServer ? null : access.datagrams().connect(nameServer);
        }
        catch (final UncheckedIOException ignore)
        {
            // There is no network route to this one.
        }

        if (null != port)
        {
            final RouteQueryEncoder encoder = new RouteQueryEncoder()
                .wrapAndApplyHeader(query, 0, new MessageHeaderEncoder())
                .correlationId(deadlineNs).firstBroker(0).scope(RouteScope.NAMED_MASTER).topicName(brokerName);
            port.send(nameServer, query, 0, encoder.limit());
        }
        return null != port;
    }

    private void onDatagram(
        final InetSocketAddress sender, final DirectBuffer buffer, final int offset, final int length)
    {
        if (RouteReplyDecoder.TEMPLATE_ID != FrameGuard.check(buffer, offset, length))
        {
            return;
        }

        final RouteReplyDecoder reply =
            new RouteReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        final RouteReplyDecoder.BrokersDecoder broker = reply.brokers();
        isAnswered = deadlineNs == reply.correlationId();
        if (isAnswered && broker.hasNext() && brokerName.equals(broker.next().brokerName()))
        {
            final String host = broker.host();
            address = new BrokerAddress(broker.bootIdHigh(), broker.bootIdLow(), broker.driverDirectory(), host,
                broker.requestPort(), broker.controlPort());
        }
    }
}
