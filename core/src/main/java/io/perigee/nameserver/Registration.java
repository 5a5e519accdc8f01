package io.perigee.nameserver;

import io.perigee.platform.address.HostPort;
import io.perigee.protocol.BrokerRegisterEncoder;
import io.perigee.protocol.BrokerUnregisterEncoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.IdentityQueryDecoder;
import io.perigee.protocol.IdentityReplyEncoder;
import io.perigee.protocol.Limit;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.ProtocolVersion;
import io.perigee.protocol.RegisterReplyDecoder;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.DatagramHandler;
import io.perigee.transport.DatagramPort;
import io.perigee.transport.TransportException;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.UnsafeBuffer;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.perigee.nameserver.RegistrationContext.BEAT_INTERVAL;
import static io.perigee.nameserver.RegistrationContext.CLUSTER;
import static io.perigee.nameserver.RegistrationContext.RESEND_INTERVAL;
import static io.perigee.nameserver.ReplyEncoder.textLength;

/**
 * A broker's registration with one NameServer. One datagram is in flight at a time, and is repeated until the reply
 * arrives. Topics that have changed are sent in a round of pages, one after the other; later changes wait for the next
 * round. The reply to the last page, and to every heartbeat, contains the number of topics that the NameServer has; if
 * that is not the right one (after a restart), all are sent again. Placements fill the rest of each datagram.
 */
final class Registration implements AutoCloseable
{
    private static final int REPLY_LIMIT = 8;
    private static final int UNREGISTER_COUNT = 3;
    /** Unanswered datagrams after which a NameServer is reported as silent. */
    private static final int SILENT_COUNT = 15;
    /** A refusal rarely ends soon, and each attempt sends all topics or challenges the owner of the name. */
    private static final long REFUSED_PAUSE_NS = TimeUnit.SECONDS.toNanos(30);

    private final UnsafeBuffer buffer =
        new UnsafeBuffer(ByteBuffer.allocateDirect(DatagramPort.MAX_DATAGRAM_LENGTH));
    /** Separate, because the other buffer holds the page that may have to be repeated. */
    private final UnsafeBuffer identityBuffer = new UnsafeBuffer(
        ByteBuffer.allocateDirect(MessageHeaderEncoder.ENCODED_LENGTH + IdentityReplyEncoder.BLOCK_LENGTH));
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final BrokerRegisterEncoder register = new BrokerRegisterEncoder();
    private final RegisterReplyDecoder reply = new RegisterReplyDecoder();
    private final IdentityQueryDecoder identityQuery = new IdentityQueryDecoder();
    private final IdentityReplyEncoder identityReply = new IdentityReplyEncoder();
    private final DatagramHandler datagramHandler = this::onDatagram;
    private final RegistrationContext context;
    private final RegisteredTopics topics;
    private final InetSocketAddress nameServer;
    private final DatagramPort port;
    private final ErrorHandler errorHandler;
    private final int frameLengthWithoutTopics;
    private final PlacementExchange placements;
    /** The topics that the NameServer may have, by name. The broker keeps no list of deleted ones. */
    private final Map<String, RegisteredTopic> sent = new TreeMap<>();

    /** Version of the topics that the NameServer has acknowledged; 0 for none. */
    private long acknowledgedVersion;
    private long roundVersion;
    private long roundTerm;
    private long roundLeaderTerm;
    private int roundTopicCount;
    /** Topics that are sent in this round. */
    private List<RegisteredTopic> changes = List.of();
    /** The first ones of them. */
    private List<RegisteredTopic> deletions = List.of();
    private int acknowledgedChanges;
    private int pageEnd;
    private int frameLength;
    private long correlationId;
    private long sendAtNs;
    private long unansweredCount;
    private boolean isQueried;
    private boolean isAwaitingReply;
    private boolean isRegistered;
    /** The NameServer's table as of its last reply, for its {@link Completeness} after a restart. */
    private int lastBrokerCount;
    private int lastBeatIntervalMs;
    private ErrorCode lastRefusal = ErrorCode.OK;

    Registration(final RegistrationContext context, final InetSocketAddress nameServer, final DatagramPort port)
    {
        this.context = context;
        this.topics = context.topics();
        this.placements = new PlacementExchange(topics.placements());
        this.nameServer = nameServer;
        this.port = port;
        this.errorHandler = context.errorHandler();
        final BrokerAddress address = context.address();
        this.frameLengthWithoutTopics = MessageHeaderEncoder.ENCODED_LENGTH + BrokerRegisterEncoder.BLOCK_LENGTH +
            BrokerRegisterEncoder.TopicsEncoder.sbeHeaderSize() + textLength(context.brokerName()) +
            textLength(address.host()) + textLength(address.driverDirectory()) +
            BrokerRegisterEncoder.placementsHeaderLength();
    }

    int perform(final long nowNs)
    {
        int workCount = port.poll(datagramHandler, REPLY_LIMIT);
        if (isQueried)
        {
            // If the answer was too late, another process has the name now: register again to find out.
            isQueried = false;
            sendAtNs = isAwaitingReply ? sendAtNs : nowNs;
        }

        final long version = topics.version();
        final long term = context.term().getAsLong();
        if (0 == term)
        {
            // The topics may be incomplete, and clients would report the missing ones as unknown.
            return workCount;
        }
        final boolean isPausing = !isAwaitingReply && nowNs - sendAtNs < 0;
        if (term != roundTerm || context.leaderTerm().getAsLong() != roundLeaderTerm ||
            version != roundVersion && (isPausing || changes.size() == acknowledgedChanges))
        {
            beginRound(version, term, nowNs);
        }

        if (nowNs - sendAtNs >= 0 || !isAwaitingReply && isRegistered && placements.isDue())
        {
            if (!isAwaitingReply)
            {
                encodePage();
                isAwaitingReply = true;
            }
            port.send(nameServer, buffer, 0, frameLength);
            sendAtNs = nowNs + context.get(RESEND_INTERVAL);
            workCount++;
            unansweredCount++;
            reportSilence();
        }

        return workCount;
    }

    /**
     * Continue a registration with a NameServer that has moved to another address.
     *
     * @param delayNs by which other brokers may notice the move later.
     */
    void continueFrom(final Registration former, final long delayNs)
    {
        sent.putAll(former.sent);
        lastBrokerCount = former.lastBrokerCount;
        lastBeatIntervalMs = former.lastBeatIntervalMs + (int)TimeUnit.NANOSECONDS.toMillis(delayNs);
    }

    boolean isRegistered()
    {
        return isRegistered;
    }

    /** Whether a datagram had to be repeated, and is still unanswered. */
    boolean isSilent()
    {
        return unansweredCount > 1;
    }

    @Override
    public void close()
    {
        final BrokerUnregisterEncoder unregister = new BrokerUnregisterEncoder();
        unregister.wrapAndApplyHeader(buffer, 0, headerEncoder)
            .correlationId(++correlationId)
            .incarnation(context.incarnation())
            .brokerId(context.brokerId())
            .brokerName(context.brokerName());
        final int length = MessageHeaderEncoder.ENCODED_LENGTH + unregister.encodedLength();

        // Sent more than once, because no reply is awaited, and a lost one would cost clients the broker timeout.
        for (int i = 0; i < UNREGISTER_COUNT; i++)
        {
            port.send(nameServer, buffer, 0, length);
        }
        port.close();
    }

    private void reportSilence()
    {
        final TransportException fault = port.tlsFault();
        if (null != fault && ErrorCode.NAMESERVER_UNREACHABLE != fault.code())
        {
            isRegistered = false; // The port has reported this refusal.
        }
        else if (SILENT_COUNT == unansweredCount)
        {
            final ErrorCode code = ErrorCode.NAMESERVER_UNREACHABLE;
            context.warningHandler().accept(null == fault ? sentence(code, "does not answer") :
                sentence(code, "does not answer TLS on that TCP port", "Start it with --credentials, and open the " +
                "port for TCP. If a tunnel drops long packets, correct the MTU of this host's interface."));
        }
    }

    private void beginRound(final long version, final long term, final long nowNs)
    {
        isRegistered = false;
        isAwaitingReply = false;
        if (term != roundTerm || context.leaderTerm().getAsLong() != roundLeaderTerm)
        {
            placements.onNewTerm();
        }
        roundVersion = version;
        roundTerm = term;
        roundLeaderTerm = context.leaderTerm().getAsLong();
        roundTopicCount = topics.count();
        final Set<String> names = existingSince(0).map(RegisteredTopic::name).collect(Collectors.toSet());
        deletions = sent.values().stream().filter((topic) -> !names.contains(topic.name()))
            .map((topic) -> new RegisteredTopic(topic.topicId(), topic.name(), 0, 0, 0)).toList();
        listChanges();
        sendAtNs = nowNs;
    }

    private void listChanges()
    {
        changes = Stream.concat(deletions.stream(), existingSince(acknowledgedVersion)).toList();
        acknowledgedChanges = 0;
    }

    private Stream<RegisteredTopic> existingSince(final long version)
    {
        return topics.changedSince(version).stream()
            .filter((topic) -> topic.readQueueCount() > 0 || topic.writeQueueCount() > 0);
    }

    /** The page stays in the buffer until a reply to any of its repetitions arrives. */
    private void encodePage()
    {
        correlationId++;
        final BrokerAddress address = context.address();
        pageEnd = acknowledgedChanges;
        int length = frameLengthWithoutTopics;
        while (pageEnd < changes.size())
        {
            length += BrokerRegisterEncoder.TopicsEncoder.sbeBlockLength() + textLength(changes.get(pageEnd).name());
            if (length > (pageEnd == acknowledgedChanges ? DatagramPort.MAX_DATAGRAM_LENGTH : ReplyEncoder.PAGE_LENGTH))
            {
                break;
            }
            pageEnd++;
        }

        register.wrapAndApplyHeader(buffer, 0, headerEncoder)
            .correlationId(correlationId)
            .incarnation(context.incarnation())
            .bootIdHigh(address.bootIdHigh())
            .bootIdLow(address.bootIdLow())
            .term(roundTerm)
            .topicsVersion(roundVersion)
            .brokerId(context.brokerId())
            .requestPort(address.requestPort())
            .controlPort(address.controlPort())
            .topicCount(roundTopicCount)
            .logId(context.logId().getAsLong())
            .lineage(context.lineage().id())
            .epoch(context.lineage().epoch())
            .leaderTerm(roundLeaderTerm)
            .beatIntervalMs((int)TimeUnit.NANOSECONDS.toMillis(context.get(BEAT_INTERVAL)))
            .lastBrokerCount(lastBrokerCount)
            .lastBeatIntervalMs(lastBeatIntervalMs)
            .cluster(context.get(CLUSTER));
        encodeTopics();
        register
            .brokerName(context.brokerName())
            .host(address.host())
            .driverDirectory(address.driverDirectory());
        placements.encode(register, Math.min(FrameGuard.MAX_TEXT_LENGTH_BYTES,
            ReplyEncoder.PAGE_LENGTH - register.limit() - BrokerRegisterEncoder.placementsHeaderLength()));

        frameLength = MessageHeaderEncoder.ENCODED_LENGTH + register.encodedLength();
    }

    private void encodeTopics()
    {
        final BrokerRegisterEncoder.TopicsEncoder page = register.topicsCount(pageEnd - acknowledgedChanges);
        for (int i = acknowledgedChanges; i < pageEnd; i++)
        {
            final RegisteredTopic topic = changes.get(i);
            sent.put(topic.name(), topic);
            page.next()
                .topicId(topic.topicId())
                .readQueueCount(topic.readQueueCount())
                .writeQueueCount(topic.writeQueueCount())
                .permission(topic.permission())
                .topicName(topic.name());
        }
    }

    private void onDatagram(
        final InetSocketAddress sender, final DirectBuffer datagram, final int offset, final int length)
    {
        final int templateId = FrameGuard.check(datagram, offset, length);
        if (FrameGuard.UNSUPPORTED == templateId)
        {
            onOtherProtocol(datagram, offset);
        }
        else if (IdentityQueryDecoder.TEMPLATE_ID == templateId)
        {
            identityQuery.wrapAndApplyHeader(datagram, offset, headerDecoder);
            onIdentityQuery(identityQuery.correlationId());
        }
        else if (RegisterReplyDecoder.TEMPLATE_ID == templateId)
        {
            reply.wrapAndApplyHeader(datagram, offset, headerDecoder);
            if (ErrorCode.CREDENTIALS_REQUIRED.status() == reply.status() && null != port.tlsFault())
            {
                return; // The NameServer has restarted with TLS, which the port is about to use.
            }
            unansweredCount = 0;
            if (isAwaitingReply && correlationId == reply.correlationId())
            {
                isAwaitingReply = false;
                if (reply.brokerCount() > 0)
                {
                    lastBrokerCount = reply.brokerCount();
                    lastBeatIntervalMs = reply.beatIntervalMs();
                }
                onReply(ErrorCode.of(reply.status()), reply.topicsHeld());
            }
        }
    }

    /** The registration is repeated until a NameServer of this protocol has taken that address. */
    private void onOtherProtocol(final DirectBuffer datagram, final int offset)
    {
        unansweredCount = 0;
        isRegistered = false;
        if (ErrorCode.VERSION_UNSUPPORTED != lastRefusal)
        {
            lastRefusal = ErrorCode.VERSION_UNSUPPORTED;
            context.warningHandler().accept(lastRefusal.label() + ": " + ProtocolVersion.mismatch(
                "NameServer " + NameServer.text(nameServer), datagram, offset, "this broker"));
        }
    }

    /** The NameServer has a new registration, of this broker or of another process with its name. */
    private void onIdentityQuery(final long nonce)
    {
        identityReply.wrapAndApplyHeader(identityBuffer, 0, headerEncoder)
            .correlationId(nonce)
            .incarnation(context.incarnation())
            .logId(context.logId().getAsLong());
        port.send(nameServer, identityBuffer, 0, identityBuffer.capacity());
        isQueried = true;
    }

    private void onReply(final ErrorCode status, final int topicsHeld)
    {
        final long sentAtNs = sendAtNs - context.get(RESEND_INTERVAL);
        if (ErrorCode.OK != status)
        {
            sendAllAgain();
            sendAtNs = sentAtNs + refusedPauseNs();
            reportRefusal(status);
            return;
        }

        lastRefusal = ErrorCode.OK;
        placements.onReply(reply);
        for (int i = acknowledgedChanges; i < Math.min(pageEnd, deletions.size()); i++)
        {
            sent.remove(deletions.get(i).name(), deletions.get(i));
        }
        acknowledgedChanges = pageEnd;
        if (acknowledgedChanges < changes.size())
        {
            sendAtNs = sentAtNs;
        }
        else if (topicsHeld == roundTopicCount || topics.version() != roundVersion)
        {
            isRegistered = topicsHeld == roundTopicCount;
            acknowledgedVersion = roundVersion;
            sendAtNs = sentAtNs + context.get(BEAT_INTERVAL);
        }
        else
        {
            // Not at once, so that a persistent difference does not flood the network.
            sendAllAgain();
        }
    }

    /** An interval that the operator has chosen applies to refusals, too. */
    private long refusedPauseNs()
    {
        final long intervalNs = context.get(BEAT_INTERVAL);
        return intervalNs == BEAT_INTERVAL.parse(BEAT_INTERVAL.defaultText()) ? REFUSED_PAUSE_NS : intervalNs;
    }

    private void sendAllAgain()
    {
        isRegistered = false;
        acknowledgedVersion = 0;
        listChanges();
    }

    private void reportRefusal(final ErrorCode status)
    {
        if (ErrorCode.MASTER_REPLACED == status)
        {
            context.replacedHandler().run();
        }
        else if (status != lastRefusal)
        {
            lastRefusal = status;
            final String limit = Limit.describe(reply.reachedLimit());
            errorHandler.onError(new IllegalStateException(
                sentence(status, "rejects the broker: " + (limit.isEmpty() ? status.sentence() : limit))));
        }
    }

    private String sentence(final ErrorCode code, final String predicate)
    {
        return sentence(code, predicate, ErrorCode.CREDENTIALS_REQUIRED == code ?
            "Start the broker with --credentials and a file from 'access issue broker'." : code.hint());
    }

    private String sentence(final ErrorCode code, final String predicate, final String fix)
    {
        return code.label() + ": NameServer " + HostPort.text(nameServer.getHostString(), nameServer.getPort()) + ' ' +
            predicate + ". " + fix;
    }
}
