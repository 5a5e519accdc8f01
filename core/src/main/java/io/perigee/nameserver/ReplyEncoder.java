package io.perigee.nameserver;

import io.perigee.protocol.BrokerRegisterDecoder;
import io.perigee.protocol.BrokerUnregisterDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyEncoder;
import io.perigee.protocol.IdentityQueryEncoder;
import io.perigee.protocol.Limit;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.Permission;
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
 * A route that does not fit a datagram is sent in pages, leaders first, and the brokers that are away last.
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
    private final List<Placement> namedAway = new ArrayList<>();
    private int brokerCount;
    private int pageLength;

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
        return !fitsName(brokerName) || encodedLength(address.host()) > MAX_TEXT_LENGTH ||
            encodedLength(address.driverDirectory()) > MAX_TEXT_LENGTH;
    }

    static boolean fitsName(final String name)
    {
        return encodedLength(name) <= MAX_NAME_LENGTH;
    }

    int route(
        final long correlationId,
        final String name,
        final int scope,
        final int firstBroker,
        final BrokerTable table,
        final PlacementTracker placements,
        final boolean isPartial)
    {
        final String topicName = RouteScope.NAMED_MASTER == scope ? "" : name;
        final Map<String, BrokerEntry> masters = table.masters();
        final Predicate<BrokerEntry> isInScope = (entry) -> entry == masters.get(entry.brokerName()) ?
            RouteScope.NAMED_MASTER != scope || name.equals(entry.brokerName()) :
            RouteScope.REPLICAS == scope && 0 != entry.brokerId();
        final List<Placement> away = RouteScope.NAMED_MASTER == scope ? List.of() : placements.away(topicName, masters);
        final ErrorCode status = select(topicName, isInScope, firstBroker, table, placements, away);
        routeReply.wrapAndApplyHeader(buffer, 0, header)
            .correlationId(correlationId)
            .status(status.status())
            .firstBroker(firstBroker)
            .tableVersion(placements.version())
            .brokerCount(brokerCount)
            .partial(isPartial ? 1 : 0);

        final RouteReplyEncoder.BrokersEncoder brokers = routeReply.brokersCount(named.size() + namedAway.size());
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
        namedAway.forEach((placement) ->
            putAway(brokers.next(), placement, placements.clusterOf(placement.brokerName())));
        named.clear();
        namedAway.clear();

        return MessageHeaderEncoder.ENCODED_LENGTH + routeReply.encodedLength();
    }

    /** A partial route without brokers. */
    int noRouteYet(final long correlationId)
    {
        routeReply.wrapAndApplyHeader(buffer, 0, header).correlationId(correlationId)
            .status(ErrorCode.NO_BROKER.status()).firstBroker(0).tableVersion(0).brokerCount(0).partial(1)
            .brokersCount(0);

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

        return withPlacements(0, new Placements.Page(List.of(), 0), false);
    }

    /** Put placements into the reply of {@link #registered}, and return its new length. */
    int withPlacements(final long nameServerId, final Placements.Page page, final boolean hasMore)
    {
        final byte[] bytes = Placement.encode(page.placements());
        registerReply.wrapAndApplyHeader(buffer, 0, header)
            .nameServerId(nameServerId)
            .fetchedVersion(page.version())
            .hasMorePlacements(hasMore ? 1 : 0)
            .putPlacements(bytes, 0, bytes.length);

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

    private static void putAway(
        final RouteReplyEncoder.BrokersEncoder broker, final Placement placement, final String cluster)
    {
        final boolean isOfTopic = !placement.isMembership();
        broker.bootIdHigh(0).bootIdLow(0).term(0).brokerId(RouteScope.AWAY).memberId(0)
            .readQueueCount(isOfTopic ? placement.readQueueCount() : 0)
            .writeQueueCount(isOfTopic ? placement.writeQueueCount() : 0)
            .permission(isOfTopic ? Permission.READ_WRITE : Permission.NONE)
            .requestPort(0).controlPort(0).cluster(cluster)
            .brokerName(placement.brokerName()).host("").driverDirectory("");
    }

    private ErrorCode select(
        final String topicName,
        final Predicate<BrokerEntry> isInScope,
        final int firstBroker,
        final BrokerTable table,
        final PlacementTracker placements,
        final List<Placement> away)
    {
        pageLength = ROUTE_HEADER_LENGTH;
        brokerCount = 0;
        for (final BrokerEntry entry : table.brokers())
        {
            if (isInScope.test(entry) && placements.isInRoute(entry, topicName) &&
                count(firstBroker, entry.brokerName(), entry.address().host(), entry.address().driverDirectory()))
            {
                named.add(entry);
            }
        }
        for (final Placement placement : away)
        {
            if (count(firstBroker, placement.brokerName(), "", ""))
            {
                namedAway.add(placement);
            }
        }

        if (brokerCount > 0)
        {
            return ErrorCode.OK;
        }

        final boolean isMasterMissing = topicName.isEmpty() || 0 == table.brokerCount() ||
            table.brokers().stream().anyMatch((slave) -> placements.isInRoute(slave, topicName));
        return isMasterMissing ? ErrorCode.NO_BROKER : ErrorCode.TOPIC_NOT_FOUND;
    }

    /** Count the next broker of the route, and return whether it belongs to the page. */
    private boolean count(final int firstBroker, final String name, final String host, final String directory)
    {
        final int index = brokerCount++;
        if (index < firstBroker || pageLength > PAGE_LENGTH)
        {
            return false;
        }

        pageLength += RouteReplyEncoder.BrokersEncoder.sbeBlockLength() + textLength(name) + textLength(host) +
            textLength(directory);
        return pageLength <= (index == firstBroker ? DatagramPort.MAX_DATAGRAM_LENGTH : PAGE_LENGTH);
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
