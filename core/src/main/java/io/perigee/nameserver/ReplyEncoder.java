package io.perigee.nameserver;

import io.perigee.protocol.BrokerRegisterDecoder;
import io.perigee.protocol.BrokerUnregisterDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyEncoder;
import io.perigee.protocol.IdentityQueryEncoder;
import io.perigee.protocol.Limit;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.ProtocolVersion;
import io.perigee.protocol.RegisterReplyEncoder;
import io.perigee.protocol.RouteQueryDecoder;
import io.perigee.protocol.RouteReplyEncoder;
import io.perigee.protocol.RouteScope;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.DatagramPort;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Writes a NameServer's replies and queries into one buffer, each from offset 0.
 * <p>
 * A route that does not fit a datagram is sent in pages, leaders first.
 */
final class ReplyEncoder
{
    /** Of a page of brokers or topics, unless its only entry is longer. Each path with an MTU of 1,280 carries it. */
    static final int PAGE_LENGTH = 1216;

    private static final int MAX_NAME_LENGTH = 127;
    private static final int MAX_TEXT_LENGTH = 255;
    private static final int TEXT_HEADER_LENGTH = 2;
    private static final int ROUTE_HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH +
        RouteReplyEncoder.BLOCK_LENGTH + RouteReplyEncoder.BrokersEncoder.sbeHeaderSize();

    private final UnsafeBuffer buffer =
        new UnsafeBuffer(ByteBuffer.allocateDirect(DatagramPort.MAX_DATAGRAM_LENGTH));
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RouteReplyEncoder routeReply = new RouteReplyEncoder();
    private final RegisterReplyEncoder registerReply = new RegisterReplyEncoder();
    private final IdentityQueryEncoder identityQuery = new IdentityQueryEncoder();
    private final ErrorReplyEncoder errorReply = new ErrorReplyEncoder();
    private final List<BrokerEntry> named = new ArrayList<>();
    private int brokerCount;

    DirectBuffer buffer()
    {
        return buffer;
    }

    /** Only invalid requests are answered, never replies: two programs could otherwise answer each other for ever. */
    static boolean isRequest(final int templateId)
    {
        return RouteQueryDecoder.TEMPLATE_ID == templateId || BrokerRegisterDecoder.TEMPLATE_ID == templateId ||
            BrokerUnregisterDecoder.TEMPLATE_ID == templateId;
    }

    static boolean isTooLong(final String brokerName, final BrokerAddress address)
    {
        return encodedLength(brokerName) > MAX_NAME_LENGTH || encodedLength(address.host()) > MAX_TEXT_LENGTH ||
            encodedLength(address.driverDirectory()) > MAX_TEXT_LENGTH;
    }

    int route(
        final long correlationId,
        final String name,
        final int scope,
        final int firstBroker,
        final BrokerTable table,
        final boolean isPartial)
    {
        final String topicName = RouteScope.NAMED_MASTER == scope ? "" : name;
        final Map<String, BrokerEntry> masters = table.masters();
        final Predicate<BrokerEntry> isInScope = (entry) -> entry == masters.get(entry.brokerName()) ?
            RouteScope.NAMED_MASTER != scope || name.equals(entry.brokerName()) :
            RouteScope.REPLICAS == scope && 0 != entry.brokerId();
        final ErrorCode status = select(topicName, isInScope, firstBroker, table);
        routeReply.wrapAndApplyHeader(buffer, 0, header)
            .correlationId(correlationId)
            .status(status.status())
            .firstBroker(firstBroker)
            .tableVersion(table.version())
            .brokerCount(brokerCount)
            .partial(isPartial ? 1 : 0);

        final RouteReplyEncoder.BrokersEncoder brokers = routeReply.brokersCount(named.size());
        for (int i = 0; i < named.size(); i++)
        {
            final BrokerEntry entry = named.get(i);
            final BrokerAddress address = entry.address();
            final TopicRoute route = topicName.isEmpty() ? TopicRoute.NONE : entry.topic(topicName);
            brokers.next()
                .bootIdHigh(address.bootIdHigh())
                .bootIdLow(address.bootIdLow())
                .term(entry.term())
                .brokerId(entry == masters.get(entry.brokerName()) ? 0 : entry.brokerId())
                .memberId(entry.leaderTerm() < 0 ? 0 : entry.brokerId())
                .readQueueCount(route.readQueueCount())
                .writeQueueCount(route.writeQueueCount())
                .permission(route.permission())
                .requestPort(address.requestPort())
                .controlPort(address.controlPort())
                .cluster(entry.cluster())
                .brokerName(entry.brokerName())
                .host(address.host())
                .driverDirectory(address.driverDirectory());
        }
        named.clear();

        return MessageHeaderEncoder.ENCODED_LENGTH + routeReply.encodedLength();
    }

    /** The reply to a broker that is not in the table. */
    int unregistered(final long correlationId, final ErrorCode status)
    {
        return registered(correlationId, status, Limit.NONE, 0, 0, 0);
    }

    int registered(
        final long correlationId,
        final ErrorCode status,
        final long reachedLimit,
        final int topicsHeld,
        final int tableSize,
        final int beatIntervalMs)
    {
        registerReply.wrapAndApplyHeader(buffer, 0, header)
            .correlationId(correlationId)
            .status(status.status())
            .reachedLimit(reachedLimit)
            .topicsHeld(topicsHeld)
            .brokerCount(tableSize)
            .beatIntervalMs(beatIntervalMs);

        return MessageHeaderEncoder.ENCODED_LENGTH + registerReply.encodedLength();
    }

    int identityQuery(final long nonce)
    {
        identityQuery.wrapAndApplyHeader(buffer, 0, header).correlationId(nonce);
        return MessageHeaderEncoder.ENCODED_LENGTH + identityQuery.encodedLength();
    }

    int error(final long correlationId, final ErrorCode status)
    {
        errorReply.wrapAndApplyHeader(buffer, 0, header)
            .sessionId(0)
            .sequence(0)
            .correlationId(correlationId)
            .status(status.status())
            .protocolVersion(ProtocolVersion.CURRENT)
            .explanation(status.sentence());

        return MessageHeaderEncoder.ENCODED_LENGTH + errorReply.encodedLength();
    }

    private ErrorCode select(
        final String topicName, final Predicate<BrokerEntry> isInScope, final int firstBroker, final BrokerTable table)
    {
        int length = ROUTE_HEADER_LENGTH;
        brokerCount = 0;
        for (final BrokerEntry entry : table.brokers())
        {
            if (isInScope.test(entry) && (topicName.isEmpty() || null != entry.topic(topicName)))
            {
                if (brokerCount >= firstBroker && length <= PAGE_LENGTH)
                {
                    length += routeLength(entry);
                    if (length <= (brokerCount == firstBroker ? DatagramPort.MAX_DATAGRAM_LENGTH : PAGE_LENGTH))
                    {
                        named.add(entry);
                    }
                }
                brokerCount++;
            }
        }

        if (brokerCount > 0)
        {
            return ErrorCode.OK;
        }

        final boolean isMasterMissing = topicName.isEmpty() || 0 == table.brokerCount() ||
            table.brokers().stream().anyMatch((slave) -> null != slave.topic(topicName));
        return isMasterMissing ? ErrorCode.NO_BROKER : ErrorCode.TOPIC_NOT_FOUND;
    }

    private static int routeLength(final BrokerEntry entry)
    {
        return RouteReplyEncoder.BrokersEncoder.sbeBlockLength() + textLength(entry.brokerName()) +
            textLength(entry.address().host()) + textLength(entry.address().driverDirectory());
    }

    /** Length of a text in a frame, with its header. */
    static int textLength(final String text)
    {
        return TEXT_HEADER_LENGTH + encodedLength(text);
    }

    private static int encodedLength(final String text)
    {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
