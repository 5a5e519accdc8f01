package io.perigee.nameserver;

import io.perigee.platform.address.HostPort;
import io.perigee.protocol.BrokerRegisterDecoder;
import io.perigee.protocol.BrokerUnregisterDecoder;
import io.perigee.protocol.ClusterName;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.IdentityReplyDecoder;
import io.perigee.protocol.Limit;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.ProtocolVersion;
import io.perigee.protocol.RouteQueryDecoder;
import io.perigee.protocol.RouteScope;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.DatagramHandler;
import io.perigee.transport.DatagramPort;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.net.InetSocketAddress;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

import static io.perigee.nameserver.NameServerContext.BROKER_TIMEOUT;
import static io.perigee.nameserver.NameServerContext.MAX_BROKERS;
import static io.perigee.nameserver.NameServerContext.MAX_TOPICS;
import static io.perigee.nameserver.NameServerContext.SCAN_INTERVAL;

/**
 * Stores the routes of all topics and answers queries for them. Brokers register, send heartbeats and unregister;
 * silent ones are removed, and routes then name them as away. Nothing is on disk: after a restart the heartbeats of the
 * brokers restore the routes and the {@link Placements}, and routes are marked as partial until then.
 * <p>
 * Single-threaded. Invalid datagrams are counted, and answered with an error if they are requests of this protocol; no
 * datagram ends the agent.
 */
public final class NameServer implements Agent
{
    private static final int DATAGRAM_LIMIT = 64;
    /** What is longer between two duty cycles was a pause of the process, in which it heard no broker. */
    private static final long MAX_CYCLE_NS = TimeUnit.SECONDS.toNanos(1);
    /** Of each kind of warning, because any host can cause them. */
    private static final long WARNING_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long REVOCATION_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final RouteQueryDecoder routeQuery = new RouteQueryDecoder();
    private final BrokerRegisterDecoder brokerRegister = new BrokerRegisterDecoder();
    private final BrokerUnregisterDecoder brokerUnregister = new BrokerUnregisterDecoder();
    private final IdentityReplyDecoder identityReply = new IdentityReplyDecoder();
    private final DatagramHandler datagramHandler = this::onDatagram;
    private final ReplyEncoder reply = new ReplyEncoder();
    private final BrokerTable table;
    private final Completeness completeness;
    private final PlacementTracker placements;
    private final long id;
    private final RegistrationRules rules;
    private final Predicate<String> revocation;
    private final boolean hasTls;
    private final DatagramPort port;
    private final NanoClock nanoClock;
    private final NameServerCounters counters;
    private final ErrorHandler errorHandler;
    private final Consumer<String> warningHandler;
    private final RandomGenerator random;
    private final long brokerTimeoutNs;
    private final long scanIntervalNs;
    private final long brokerLimit;
    private final long topicLimit;
    /** What was reported last about each broker that is away, from the cluster or from a topic. */
    private Map<String, String> absences = Map.of();
    private long nextScanNs;
    private long nextRevocationNs;
    private long nextRefusalWarningNs;
    private long nextReplacementWarningNs;
    private long nextProtocolWarningNs;
    private long lastCycleNs;
    /** The monotonic clock without pauses of the process. */
    private long nowNs;

    /**
     * A NameServer that serves the port of the context.
     *
     * @param context with all settings; it is concluded here.
     */
    public NameServer(final NameServerContext context)
    {
        context.conclude();
        port = context.port();
        nanoClock = context.nanoClock();
        counters = context.counters();
        errorHandler = context.errorHandler();
        warningHandler = context.warningHandler();
        hasTls = SecurityMode.OFF != context.securityMode();
        revocation = context.revocation();
        random = context.random();
        brokerTimeoutNs = context.get(BROKER_TIMEOUT);
        scanIntervalNs = context.get(SCAN_INTERVAL);
        brokerLimit = Limit.REGISTERED_BROKERS.field(context.get(MAX_BROKERS));
        topicLimit = Limit.REGISTERED_TOPICS.field(context.get(MAX_TOPICS));
        final long startNs = nanoClock.nanoTime();
        table = new BrokerTable(context.get(MAX_BROKERS), context.get(MAX_TOPICS), startNs);
        completeness = new Completeness(table, startNs, brokerTimeoutNs, hasTls);
        // Ended placements are cleared out once they outnumber the others.
        placements = new PlacementTracker(table, 3L * context.get(MAX_TOPICS) + context.get(MAX_BROKERS));
        id = random.nextLong() ^ startNs | 1;
        rules = new RegistrationRules(context, table);
        nextRevocationNs = startNs;
        lastCycleNs = startNs;
        nowNs = startNs;
        nextScanNs = startNs + scanIntervalNs;
        nextRefusalWarningNs = startNs;
        nextReplacementWarningNs = startNs;
        nextProtocolWarningNs = startNs;
    }

    @Override
    public int doWork()
    {
        final long cycleNs = nanoClock.nanoTime();
        nowNs += Math.min(cycleNs - lastCycleNs, MAX_CYCLE_NS);
        lastCycleNs = cycleNs;
        int workCount = port.poll(datagramHandler, DATAGRAM_LIMIT);

        if (nowNs - nextScanNs >= 0)
        {
            nextScanNs = nowNs + scanIntervalNs;
            final int removed = table.removeIf((entry) -> entry.isSilent(nowNs, brokerTimeoutNs));
            counters.onExpired(removed);
            counters.onTableChanged(table);
            reportAway();
            workCount += removed;
        }
        if (hasTls && nowNs - nextRevocationNs >= 0)
        {
            nextRevocationNs = nowNs + REVOCATION_INTERVAL_NS;
            if (table.removeIf(this::isRevoked) > 0)
            {
                counters.onTableChanged(table);
            }
        }

        return workCount;
    }

    @Override
    public void onClose()
    {
        port.close();
    }

    @Override
    public String roleName()
    {
        return "perigee-nameserver";
    }

    static String text(final InetSocketAddress sender)
    {
        return HostPort.text(sender.getHostString(), sender.getPort());
    }

    /** Once for each absence. */
    private void reportAway()
    {
        final Map<String, String> before = absences;
        absences = new TreeMap<>();
        for (final Placement membership : placements.away("", Map.of()))
        {
            final String name = BrokerEntry.printable(membership.brokerName());
            absences.put(name, "is away, so its readers and the sends for its keys wait. Start it. If it never " +
                "returns, run 'perigee cluster remove " + name + "', which moves its keys to other queues.");
        }
        table.masters().values().stream().filter((master) -> null != master.lostTopic()).forEach((master) ->
            absences.put(master.printableName(), "has a new log that lacks its former topics, so the sends for its " +
            "keys fail. Create each again, first 'perigee topics create " + BrokerEntry.printable(master.lostTopic()) +
            "'."));
        counters.onAway(absences.size());
        absences.entrySet().stream().filter((absence) -> !absence.getValue().equals(before.get(absence.getKey())))
            .forEach((absence) -> warningHandler.accept(
            ErrorCode.BROKER_AWAY.label() + ": broker " + absence.getKey() + " " + absence.getValue()));
    }

    private boolean isRevoked(final BrokerEntry entry)
    {
        return null != entry.peer() && revocation.test(entry.peer().identity().serial());
    }

    private void onDatagram(
        final InetSocketAddress sender, final DirectBuffer buffer, final int offset, final int length)
    {
        try
        {
            final int templateId = FrameGuard.check(buffer, offset, length);
            switch (templateId)
            {
                case RouteQueryDecoder.TEMPLATE_ID -> onRouteQuery(sender, buffer, offset);
                case BrokerRegisterDecoder.TEMPLATE_ID -> onRegister(sender, buffer, offset);
                case BrokerUnregisterDecoder.TEMPLATE_ID -> onUnregister(sender, buffer, offset);
                case IdentityReplyDecoder.TEMPLATE_ID -> onIdentityReply(sender, buffer, offset);
                case FrameGuard.UNSUPPORTED -> onOtherProtocol(sender, buffer, offset, length);
                default -> onInvalid(sender, buffer, offset, length, ErrorCode.FRAME_INVALID);
            }
        }
        catch (final RuntimeException ex)
        {
            counters.onInvalidDatagram();
            errorHandler.onError(ex);
        }
    }

    private void onRouteQuery(final InetSocketAddress sender, final DirectBuffer buffer, final int offset)
    {
        routeQuery.wrapAndApplyHeader(buffer, offset, header);
        final long correlationId = routeQuery.correlationId();
        final int firstBroker = Math.max(0, routeQuery.firstBroker());
        final String topicName = routeQuery.topicName();
        counters.onQuery();
        if (completeness.isAwaitingPlacements(nowNs))
        {
            // Even a partial route must name the first broker of its topic, to which publishers send keys.
            send(sender, reply.noRouteYet(correlationId));
            return;
        }

        final int scope = routeQuery.scope();
        final boolean isPartial = completeness.isPartial(RouteScope.NAMED_MASTER == scope ? "" : topicName, nowNs);
        send(sender, reply.route(correlationId, topicName, scope, firstBroker, table, placements, isPartial));
    }

    private void onRegister(final InetSocketAddress sender, final DirectBuffer buffer, final int offset)
    {
        brokerRegister.wrapAndApplyHeader(buffer, offset, header);
        final BrokerRegisterDecoder.TopicsDecoder topics = brokerRegister.topics();
        while (topics.hasNext())
        {
            topics.next().skipTopicName();
        }
        final String brokerName = brokerRegister.brokerName();
        final String host = brokerRegister.host();
        final String driverDirectory = brokerRegister.driverDirectory();
        final byte[] placementBytes = new byte[brokerRegister.placementsLength()];
        brokerRegister.getPlacements(placementBytes, 0, placementBytes.length);
        final List<Placement> stored = Placement.decode(placementBytes);
        final BrokerAddress address = new BrokerAddress(
            brokerRegister.bootIdHigh(), brokerRegister.bootIdLow(), driverDirectory,
            host, brokerRegister.requestPort(), brokerRegister.controlPort());

        final long correlationId = brokerRegister.correlationId();
        if (!isValid(brokerName, address) || null == stored)
        {
            counters.onInvalidDatagram();
            send(sender, reply.unregistered(correlationId, ErrorCode.REQUEST_INVALID));
            return;
        }

        if (!admitSender(brokerName, sender, correlationId))
        {
            return;
        }

        if (0 == brokerRegister.brokerId() && table.isReplaced(brokerName, lineage()))
        {
            send(sender, reply.unregistered(correlationId, ErrorCode.MASTER_REPLACED));
            return;
        }

        if (!admitToGroup(brokerName, sender, correlationId))
        {
            return;
        }

        final BrokerEntry entry = table.findOrAdd(brokerName, brokerRegister.brokerId());
        if (null == entry)
        {
            send(sender, reply.registered(correlationId, ErrorCode.LIMIT_REACHED, brokerLimit, 0, 0, 0));
            return;
        }

        if (entry.isRival(brokerRegister.incarnation()) && !admitRival(entry, sender, correlationId))
        {
            return;
        }

        brokerRegister.sbeRewind();
        answer(entry, register(entry, sender, address, brokerRegister.topics()), stored, sender);
    }

    private void answer(
        final BrokerEntry entry, final ErrorCode status, final List<Placement> stored, final InetSocketAddress sender)
    {
        if (ErrorCode.LIMIT_REACHED == status)
        {
            // The broker pauses now, and the routes of the others must not wait for it.
            entry.onAllPlacements();
        }
        final long reachedLimit = ErrorCode.LIMIT_REACHED == status ? topicLimit : Limit.NONE;
        final int length = reply.registered(brokerRegister.correlationId(), status, reachedLimit, entry.topicCount(),
            completeness.brokerCount(nowNs), completeness.beatIntervalMs(nowNs));
        send(sender, ErrorCode.OK == status ? exchangePlacements(entry, stored) : length);
        counters.onTableChanged(table);
        if (!entry.hasAnswered())
        {
            checkIdentity(entry);
        }
    }

    private boolean isValid(final String brokerName, final BrokerAddress address)
    {
        return !brokerName.isEmpty() && !address.host().isEmpty() && !ReplyEncoder.isTooLong(brokerName, address) &&
            ClusterName.isValid(cluster());
    }

    /** Take the placements of a registration, and return the length of the reply with those that a master lacks. */
    private int exchangePlacements(final BrokerEntry entry, final List<Placement> stored)
    {
        final boolean isContinued = id == brokerRegister.nameServerId();
        placements.onStored(stored);
        if ((isContinued || 0 == brokerRegister.sentVersion()) && 0 == brokerRegister.hasMorePlacements())
        {
            entry.onAllPlacements();
        }
        placements.onBeat(entry);

        final Placements all = placements.placements();
        final long fetchedVersion = isContinued ? brokerRegister.fetchedVersion() : 0;
        final boolean canStore = 0 == entry.brokerId() || entry.leaderTerm() == entry.term();
        final Placements.Page page = all.pageAfter(fetchedVersion, canStore ? FrameGuard.MAX_TEXT_LENGTH_BYTES : 0);
        return reply.withPlacements(id, page, canStore && page.version() < all.version());
    }

    /** Plain datagrams must neither keep a broker that requires TLS from its name, nor report it as replaced. */
    private boolean admitSender(final String brokerName, final InetSocketAddress sender, final long correlationId)
    {
        final ErrorCode status = rules.check(sender, brokerName, cluster());
        if (ErrorCode.OK != status)
        {
            send(sender, reply.unregistered(correlationId, status));
        }
        else if (null != port.peer() && port.peer().isTlsRequired())
        {
            table.removePlain(brokerName);
        }

        return ErrorCode.OK == status;
    }

    /** The name of a Raft group passes to another log only when none of its members answers any more. */
    private boolean admitToGroup(final String brokerName, final InetSocketAddress sender, final long correlationId)
    {
        final BrokerEntry other = table.findOtherGroup(brokerName, lineage(), brokerRegister.leaderTerm() >= 0);
        if (null != other && admitRival(other, sender, correlationId))
        {
            table.remove(brokerName, other.brokerId(), other.incarnation());
        }

        return null == other;
    }

    /**
     * Another process registers with the name of this broker, which keeps the name as long as it answers.
     *
     * @return false if the process was refused, or must wait for the check of the broker.
     */
    private boolean admitRival(final BrokerEntry entry, final InetSocketAddress rival, final long correlationId)
    {
        final IdentityCheck.Verdict verdict = checkIdentity(entry);
        if (lineage().replaces(entry.lineage()))
        {
            // The query makes a live old master register again; the reply reports its replacement.
            return true;
        }
        if (IdentityCheck.Verdict.REFUSE == verdict)
        {
            send(rival, reply.unregistered(correlationId, ErrorCode.BROKER_NAME_TAKEN));
            if (nowNs - nextRefusalWarningNs >= 0)
            {
                nextRefusalWarningNs = nowNs + WARNING_INTERVAL_NS;
                warningHandler.accept(ErrorCode.BROKER_NAME_TAKEN.label() + ": a process at " + text(rival) +
                    " registers as broker " + entry.printableName() + ", which is alive at " + text(entry.sender()) +
                    " and stays");
            }
        }
        else if (IdentityCheck.Verdict.ACCEPT == verdict && nowNs - nextReplacementWarningNs >= 0)
        {
            nextReplacementWarningNs = nowNs + WARNING_INTERVAL_NS;
            warningHandler.accept("broker " + entry.printableName() + " with log " + Long.toHexString(entry.logId()) +
                " no longer answers at " + text(entry.sender()) + " and is replaced by the process at " + text(rival) +
                " with log " + Long.toHexString(brokerRegister.logId()));
        }

        return IdentityCheck.Verdict.ACCEPT == verdict;
    }

    private IdentityCheck.Verdict checkIdentity(final BrokerEntry entry)
    {
        final IdentityCheck check = entry.identityCheck();
        final IdentityCheck.Verdict verdict = check.next(nowNs, random, brokerRegister.incarnation());
        if (IdentityCheck.Verdict.QUERY == verdict)
        {
            send(entry.sender(), reply.identityQuery(check.nonce()));
        }

        return verdict;
    }

    private void onIdentityReply(final InetSocketAddress sender, final DirectBuffer buffer, final int offset)
    {
        identityReply.wrapAndApplyHeader(buffer, offset, header);
        final BrokerEntry entry = table.findQueried(identityReply.correlationId());
        if (null != entry && ErrorCode.OK == rules.check(sender, entry.brokerName(), null))
        {
            entry.onIdentity(identityReply.incarnation());
            table.onChanged(entry.topicCount(), entry);
        }
    }

    private ErrorCode register(
        final BrokerEntry entry,
        final InetSocketAddress sender,
        final BrokerAddress address,
        final BrokerRegisterDecoder.TopicsDecoder topics)
    {
        final long incarnation = brokerRegister.incarnation();
        final long term = brokerRegister.term();
        if (entry.isStale(incarnation, term))
        {
            return ErrorCode.REQUEST_INVALID;
        }

        counters.onRegistration();
        final int topicCountBefore = entry.topicCount();
        if (entry.isFirstBeat(incarnation))
        {
            completeness.onBroker(
                brokerRegister.topicCount(), brokerRegister.lastBrokerCount(), brokerRegister.lastBeatIntervalMs());
        }
        entry.onBeat(sender, incarnation, brokerRegister.logId(), term, cluster(), address, nowNs);

        entry.beatIntervalMs(brokerRegister.beatIntervalMs());
        entry.peer(port.peer());
        entry.lineage(lineage());
        entry.onLeaderTerm(brokerRegister.leaderTerm());
        ErrorCode status = ErrorCode.OK;
        if (entry.onVersion(brokerRegister.topicsVersion()))
        {
            while (topics.hasNext())
            {
                topics.next();
                final TopicRoute route =
                    new TopicRoute(topics.readQueueCount(), topics.writeQueueCount(), topics.permission());
                final String topicName = topics.topicName();
                if (topicName.isEmpty())
                {
                    status = ErrorCode.TOPIC_NAME_INVALID;
                }
                else if (!route.isDeleted() &&
                    !table.hasRoomFor(entry, topicName, entry.topicCount() - topicCountBefore))
                {
                    status = ErrorCode.LIMIT_REACHED;
                }
                else
                {
                    if (entry.isLoaded() && !route.isDeleted() && null == entry.topic(topicName))
                    {
                        completeness.onTopicCreated(topicName, nowNs);
                    }
                    entry.topic(topicName, route);
                }
            }
            entry.onPage(brokerRegister.topicCount());
        }
        table.onChanged(topicCountBefore, entry);

        return status;
    }

    private Lineage lineage()
    {
        return new Lineage(brokerRegister.lineage(), brokerRegister.epoch());
    }

    private String cluster()
    {
        return ClusterName.orDefault(brokerRegister.cluster());
    }

    private void onUnregister(final InetSocketAddress sender, final DirectBuffer buffer, final int offset)
    {
        brokerUnregister.wrapAndApplyHeader(buffer, offset, header);
        final long correlationId = brokerUnregister.correlationId();
        final String brokerName = brokerUnregister.brokerName();
        final ErrorCode status = rules.check(sender, brokerName, null);
        if (ErrorCode.OK == status)
        {
            table.remove(brokerName, brokerUnregister.brokerId(), brokerUnregister.incarnation());
            counters.onTableChanged(table);
        }
        send(sender, reply.unregistered(correlationId, status));
    }

    /** A client gets its route, because only a broker's refusal has a text that every protocol prints. */
    private void onOtherProtocol(
        final InetSocketAddress sender, final DirectBuffer buffer, final int offset, final int length)
    {
        if (FrameGuard.hasLayoutOf(RouteQueryDecoder.TEMPLATE_ID, buffer, offset, length))
        {
            onRouteQuery(sender, buffer, offset);
            return;
        }

        if (BrokerRegisterDecoder.TEMPLATE_ID == header.wrap(buffer, offset).templateId())
        {
            send(sender, reply.unregistered(correlationId(buffer, offset, length), ErrorCode.VERSION_UNSUPPORTED));
        }
        else
        {
            onInvalid(sender, buffer, offset, length, ErrorCode.VERSION_UNSUPPORTED);
        }
        if (nowNs - nextProtocolWarningNs >= 0)
        {
            nextProtocolWarningNs = nowNs + WARNING_INTERVAL_NS;
            warningHandler.accept(ErrorCode.VERSION_UNSUPPORTED.label() + ": " +
                ProtocolVersion.mismatch("the program at " + text(sender), buffer, offset, "this NameServer"));
        }
    }

    private void onInvalid(
        final InetSocketAddress sender,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final ErrorCode status)
    {
        counters.onInvalidDatagram();
        if (length < MessageHeaderDecoder.ENCODED_LENGTH)
        {
            return;
        }

        header.wrap(buffer, offset);
        if (RouteQueryDecoder.SCHEMA_ID == header.schemaId() && ReplyEncoder.isRequest(header.templateId()))
        {
            send(sender, reply.error(correlationId(buffer, offset, length), status));
        }
    }

    /** The first field of each request; 0 if the datagram is too short for it. */
    private static long correlationId(final DirectBuffer buffer, final int offset, final int length)
    {
        return length < MessageHeaderDecoder.ENCODED_LENGTH + Long.BYTES ?
            0 : buffer.getLong(offset + MessageHeaderDecoder.ENCODED_LENGTH, ByteOrder.LITTLE_ENDIAN);
    }

    private void send(final InetSocketAddress target, final int length)
    {
        if (!port.send(target, reply.buffer(), 0, length))
        {
            counters.onUnsentReply();
        }
    }
}
