package io.perigee.protocol;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One frame of every template, with something in every field of variable length, and decoders that visit all of it.
 */
final class FrameSamples
{
    static final int CAPACITY = 4096;

    private static final byte[] BODY = "a body of some bytes".getBytes(StandardCharsets.UTF_8);
    private static final Pattern MESSAGE = Pattern.compile("<sbe:message\\s[^>]*?\\bid=\"(\\d+)\"");

    private final Map<Integer, byte[]> frameByTemplate = new LinkedHashMap<>();
    private final Map<Integer, Object> decoderByTemplate = new LinkedHashMap<>();
    private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[CAPACITY]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final StringBuilder text = new StringBuilder();

    FrameSamples()
    {
        addSessionFrames();
        addRequestFrames();
        addTransactionFrames();
        addFeedFrames();
        addDeliveryFrames();
        addNameServerFrames();
        addReplicationFrames();
    }

    static Set<Integer> templateIdsInSchema()
    {
        try (InputStream in = FrameSamples.class.getResourceAsStream("/perigee-protocol.xml"))
        {
            final Matcher matcher = MESSAGE.matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            final Set<Integer> ids = new TreeSet<>();
            while (matcher.find())
            {
                ids.add(Integer.valueOf(matcher.group(1)));
            }

            return ids;
        }
        catch (final IOException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    Set<Integer> templateIds()
    {
        return new TreeSet<>(frameByTemplate.keySet());
    }

    int copyTo(final int templateId, final MutableDirectBuffer target, final int offset)
    {
        final byte[] frame = frameByTemplate.get(templateId);
        target.putBytes(offset, frame);
        return frame.length;
    }

    /**
     * Reads every field, group and text, as {@code toString()} of the generated decoders does. They have no interface
     * in common, hence reflection.
     */
    void decodeAll(final int templateId, final DirectBuffer frame)
    {
        headerDecoder.wrap(frame, 0);
        final Object decoder = decoderByTemplate.get(templateId);
        call(
            decoder,
            "wrap",
            new Class<?>[]{DirectBuffer.class, int.class, int.class, int.class},
            frame,
            MessageHeaderDecoder.ENCODED_LENGTH,
            headerDecoder.blockLength(),
            headerDecoder.version());
        text.setLength(0);
        call(decoder, "appendTo", new Class<?>[]{StringBuilder.class}, text);
        call(decoder, "sbeSkip", new Class<?>[0]);
        final int limit = (int)call(decoder, "limit", new Class<?>[0]);
        if (limit > frame.capacity())
        {
            throw new AssertionError("decoded to " + limit + " of " + frame.capacity() + " bytes");
        }
    }

    private void addSessionFrames()
    {
        final ConnectEncoder connect = begin(new ConnectEncoder());
        add(connect.clientId("client").clientVersion("0.1").hostName("host"), new ConnectDecoder());
        final ConnectReplyEncoder reply = begin(new ConnectReplyEncoder());
        add(reply.brokerName("broker-a").explanation("").ancestors("1,2"), new ConnectReplyDecoder());
        add(begin(new KeepAliveEncoder()), new KeepAliveDecoder());
        add(begin(new StaleNoticeEncoder()), new StaleNoticeDecoder());
        add(begin(new CloseSessionEncoder()).explanation("done"), new CloseSessionDecoder());
        add(begin(new ErrorReplyEncoder()).explanation("no"), new ErrorReplyDecoder());
    }

    private void addRequestFrames()
    {
        add(begin(new SendEncoder()).putPayload(BODY, 0, BODY.length), new SendDecoder());
        add(begin(new ShortSendEncoder()).putPayload(BODY, 0, BODY.length), new ShortSendDecoder());
        add(begin(new SendBatchEncoder()).putPayload(BODY, 0, BODY.length), new SendBatchDecoder());
        add(begin(new SendStepEncoder()).putPayload(BODY, 0, BODY.length), new SendStepDecoder());
        add(begin(new SendHalfEncoder()).putPayload(BODY, 0, BODY.length), new SendHalfDecoder());
        add(begin(new RecallEncoder()).putPayload(BODY, 0, 0), new RecallDecoder());
        add(begin(new SendDelayedEncoder()).putPayload(BODY, 0, BODY.length), new SendDelayedDecoder());
        add(begin(new SendPartEncoder()).putPayload(BODY, 0, BODY.length), new SendPartDecoder());
        final SendAckEncoder ack = begin(new SendAckEncoder());
        ack.resultsCount(2).next().position(1).next().position(2);
        add(ack, new SendAckDecoder());
        final RunAckEncoder run = begin(new RunAckEncoder());
        run.placesCount(2).next().runLength(1).next().runLength(2);
        add(run, new RunAckDecoder());
        add(begin(new TopicCreateEncoder()).topicName("topic"), new TopicCreateDecoder());
        add(begin(new AuthorizeEncoder()).token("secret"), new AuthorizeDecoder());
        add(begin(new TopicAlterEncoder()).topicName("topic"), new TopicAlterDecoder());
        add(begin(new TopicDeleteEncoder()).topicName("topic"), new TopicDeleteDecoder());
        add(begin(new BrokerAlterEncoder()), new BrokerAlterDecoder());
        add(begin(new BrokerRemoveEncoder()).brokerName("b1"), new BrokerRemoveDecoder());
        add(begin(new TopicDescribeEncoder()).topicName("topic"), new TopicDescribeDecoder());
        add(begin(new TopicReplyEncoder()).topicName("topic"), new TopicReplyDecoder());
        add(begin(new GroupJoinEncoder()).groupName("group").subscription("orders"), new GroupJoinDecoder());
        add(begin(new GroupReplyEncoder()), new GroupReplyDecoder());
        add(begin(new GroupPollEncoder()), new GroupPollDecoder());
        add(begin(new GroupStartEncoder()), new GroupStartDecoder());
        add(begin(new GroupStartReplyEncoder()), new GroupStartReplyDecoder());
        add(begin(new GroupDeleteEncoder()).groupName("group"), new GroupDeleteDecoder());
        add(begin(new GroupLeaveEncoder()).groupName("group"), new GroupLeaveDecoder());
        final GroupMembersEncoder members = begin(new GroupMembersEncoder());
        members.membersCount(2).next().clientId("one").next().clientId("two");
        add(members, new GroupMembersDecoder());
        add(begin(new GroupQueryEncoder()).groupName("group"), new GroupQueryDecoder());
        final GroupInfoEncoder group = begin(new GroupInfoEncoder());
        group.rowsCount(2).next().clientId("one").next().clientId("");
        add(group.groupName("group"), new GroupInfoDecoder());
        add(begin(new LeaseRequestEncoder()), new LeaseRequestDecoder());
        add(begin(new LeaseReplyEncoder()), new LeaseReplyDecoder());
        add(begin(new GroupDescribeEncoder()).groupName("group"), new GroupDescribeDecoder());
        add(begin(new OffsetCommitEncoder()), new OffsetCommitDecoder());
        add(begin(new OffsetQueryEncoder()), new OffsetQueryDecoder());
        add(begin(new OffsetReplyEncoder()), new OffsetReplyDecoder());
        add(begin(new OffsetResetEncoder()), new OffsetResetDecoder());
        add(begin(new SendBackEncoder()), new SendBackDecoder());
        add(begin(new MessageQueryEncoder()).key("order-1"), new MessageQueryDecoder());
        final MessageQueryReplyEncoder found = begin(new MessageQueryReplyEncoder());
        found.messagesCount(2).next().position(1).next().position(2);
        add(found, new MessageQueryReplyDecoder());
        add(begin(new RecordsReplyEncoder()).putPart(BODY, 0, BODY.length), new RecordsReplyDecoder());
    }

    private void addTransactionFrames()
    {
        add(begin(new TransactionEndEncoder()).groupName("shop"), new TransactionEndDecoder());
        add(begin(new TransactionReadEncoder()), new TransactionReadDecoder());
        add(begin(new TransactionReplyEncoder()).putPart(BODY, 0, BODY.length), new TransactionReplyDecoder());
        add(begin(new TransactionQueryEncoder()).groupName("shop"), new TransactionQueryDecoder());
        final TransactionInfoEncoder info = begin(new TransactionInfoEncoder());
        info.rowsCount(2).next().topicName("orders").groupName("shop").next().topicName("a").groupName("bank");
        add(info, new TransactionInfoDecoder());
    }

    private void addFeedFrames()
    {
        add(begin(new FeedRequestEncoder()).feedName("xnas").topicName("ticks"), new FeedRequestDecoder());
        add(begin(new FeedReplyEncoder()), new FeedReplyDecoder());
        add(begin(new FeedQueryEncoder()).afterName("xlon"), new FeedQueryDecoder());
        final FeedListEncoder list = begin(new FeedListEncoder());
        list.rowsCount(2).next().feedName("xnas").next().feedName("xnys");
        add(list, new FeedListDecoder());
    }

    private void addDeliveryFrames()
    {
        final PullEncoder pull = begin(new PullEncoder());
        pull.tagHashesCount(3).next().tagHash(1).next().tagHash(2).next().tagHash(3);
        add(pull, new PullDecoder());
        final PullLogEncoder pullLog = begin(new PullLogEncoder());
        pullLog.topicsCount(2).next().topicId(1).next().topicId(2);
        add(pullLog, new PullLogDecoder());
        add(begin(new LogMarkEncoder()), new LogMarkDecoder());
        add(begin(new CreditEncoder()), new CreditDecoder());
        add(begin(new PullStopEncoder()), new PullStopDecoder());
        add(begin(new RecordsEncoder()).putRecords(BODY, 0, BODY.length), new RecordsDecoder());
        add(begin(new RecordPartEncoder()).putSlice(BODY, 0, BODY.length), new RecordPartDecoder());
        add(begin(new PullEndEncoder()), new PullEndDecoder());
        add(begin(new SharedOfferEncoder()).channel("239.192.0.1:40123"), new SharedOfferDecoder());
        add(begin(new BlockPartEncoder()).putSlice(BODY, 0, BODY.length), new BlockPartDecoder());
        add(begin(new WindowReplyEncoder()).path("/data/window"), new WindowReplyDecoder());
        add(begin(new DirectStartEncoder()), new DirectStartDecoder());
        add(begin(new DirectReportEncoder()), new DirectReportDecoder());
        final PassRequestEncoder passRequest = begin(new PassRequestEncoder());
        passRequest.topicsCount(2).next().topicId(1).next().topicId(2);
        add(passRequest, new PassRequestDecoder());
        final PassMarkEncoder passMark = begin(new PassMarkEncoder());
        passMark.endsCount(2).next().pullId(1).maxQueueOffset(7).next().pullId(2).maxQueueOffset(9);
        add(passMark, new PassMarkDecoder());
        add(begin(new FilterPartEncoder()).putSlice(BODY, 0, BODY.length), new FilterPartDecoder());
        add(begin(new FilterReplyEncoder()).explanation("syntax error"), new FilterReplyDecoder());
        final WatchEncoder watch = begin(new WatchEncoder());
        watch.patternsCount(2).next().pattern("fx.EURUSD").next().pattern("eq.XNAS.>");
        add(watch, new WatchDecoder());
        add(begin(new WatchReplyEncoder()).explanation("the pattern is empty"), new WatchReplyDecoder());
        add(begin(new WatchMarkEncoder()), new WatchMarkDecoder());
    }

    private void addReplicationFrames()
    {
        add(begin(new LogFetchEncoder()), new LogFetchDecoder());
        add(begin(new LogBytesEncoder()).putBytes(BODY, 0, BODY.length), new LogBytesDecoder());
        add(begin(new LogAckEncoder()), new LogAckDecoder());
        add(begin(new LogRefusalEncoder()), new LogRefusalDecoder());
        add(begin(new SnapshotFetchEncoder()), new SnapshotFetchDecoder());
        add(begin(new SnapshotPartEncoder()).putBytes(BODY, 0, BODY.length), new SnapshotPartDecoder());
        add(begin(new ReplicaRequestEncoder()), new ReplicaRequestDecoder());
        add(begin(new ReplicaReplyEncoder()), new ReplicaReplyDecoder());
        add(begin(new PeerHelloEncoder()).sender("1=a:1").members("1=a:1,2=b:1"), new PeerHelloDecoder());
        add(begin(new PeerMessageEncoder()), new PeerMessageDecoder());
        add(begin(new LeaderNoticeEncoder()), new LeaderNoticeDecoder());
        add(begin(new MemberRequestEncoder()).address("a:1"), new MemberRequestDecoder());
        final MemberReplyEncoder member = begin(new MemberReplyEncoder());
        member.electionsCount(1).next();
        add(member.members("1=a:1").explanation("none"), new MemberReplyDecoder());
        add(begin(new TraceEncoder()), new TraceDecoder());
        add(begin(new LastValuesRequestEncoder()).topicName("prices"), new LastValuesRequestDecoder());
        add(begin(new LastValuesReplyEncoder()), new LastValuesReplyDecoder());
        add(begin(new SnapshotMarkEncoder()), new SnapshotMarkDecoder());
        add(begin(new GapReportEncoder()).groupName("risk"), new GapReportDecoder());
        add(begin(new WaitQueryEncoder()), new WaitQueryDecoder());
        final WaitListEncoder waits = begin(new WaitListEncoder());
        waits.rowsCount(1).next().topicName("orders").groupName("risk");
        add(waits, new WaitListDecoder());
        add(begin(new SettingsQueryEncoder()), new SettingsQueryDecoder());
        final SettingsReplyEncoder settings = begin(new SettingsReplyEncoder());
        settings.rowsCount(1).next().settingName("perigee.port").settingValue("9876");
        add(settings, new SettingsReplyDecoder());
        add(begin(new ClientQueryEncoder()).topicName("orders"), new ClientQueryDecoder());
        add(begin(new ClientDisconnectEncoder()).clientId("risk").hostName("h").user(""),
            new ClientDisconnectDecoder());
        final ClientRowsEncoder clients = begin(new ClientRowsEncoder());
        clients.rowsCount(1).next().clientId("risk").hostName("h").user("").address("10.0.0.1").clientVersion("1")
            .transport("udp").names("rorders");
        add(clients, new ClientRowsDecoder());
        add(begin(new LatencyQueryEncoder()), new LatencyQueryDecoder());
        final LatencyReplyEncoder latency = begin(new LatencyReplyEncoder());
        latency.bucketsCount(1).next();
        add(latency.stageName("sent"), new LatencyReplyDecoder());
        add(begin(new PolicyApplyEncoder()).putPart(new byte[9], 0, 9), new PolicyApplyDecoder());
        add(begin(new AccessQueryEncoder()), new AccessQueryDecoder());
        add(begin(new AccessReplyEncoder()).nextExpiryPrincipal("user a").explanation("no"), new AccessReplyDecoder());
        add(begin(new PolicyReadEncoder()), new PolicyReadDecoder());
        add(begin(new PolicyPartEncoder()).putPart(new byte[9], 0, 9), new PolicyPartDecoder());
    }

    private void addNameServerFrames()
    {
        add(begin(new RouteQueryEncoder()).topicName("topic"), new RouteQueryDecoder());
        final RouteReplyEncoder route = begin(new RouteReplyEncoder());
        final RouteReplyEncoder.BrokersEncoder brokers = route.brokersCount(2);
        brokers.next().brokerName("a").host("127.0.0.1").driverDirectory("/dev/shm/a");
        brokers.next().brokerName("b").host("127.0.0.1").driverDirectory("/dev/shm/b");
        add(route, new RouteReplyDecoder());
        final BrokerRegisterEncoder register = begin(new BrokerRegisterEncoder());
        register.topicsCount(2).next().topicName("one").next().topicName("two");
        add(register.brokerName("a").host("h").driverDirectory("d").putPlacements(new byte[0], 0, 0),
            new BrokerRegisterDecoder());
        add(begin(new BrokerUnregisterEncoder()).brokerName("a"), new BrokerUnregisterDecoder());
        add(begin(new RegisterReplyEncoder()).putPlacements(new byte[0], 0, 0), new RegisterReplyDecoder());
        add(begin(new IdentityQueryEncoder()), new IdentityQueryDecoder());
        add(begin(new IdentityReplyEncoder()), new IdentityReplyDecoder());
    }

    private <T> T begin(final T encoder)
    {
        final int blockLength = number(encoder, "sbeBlockLength");
        header.wrap(scratch, 0)
            .blockLength(blockLength)
            .templateId(number(encoder, "sbeTemplateId"))
            .schemaId(number(encoder, "sbeSchemaId"))
            .version(number(encoder, "sbeSchemaVersion"));
        scratch.setMemory(MessageHeaderEncoder.ENCODED_LENGTH, blockLength, (byte)0);
        call(
            encoder,
            "wrap",
            new Class<?>[]{MutableDirectBuffer.class, int.class},
            scratch,
            MessageHeaderEncoder.ENCODED_LENGTH);
        return encoder;
    }

    private void add(final Object encoder, final Object decoder)
    {
        final byte[] frame = new byte[MessageHeaderEncoder.ENCODED_LENGTH + number(encoder, "encodedLength")];
        scratch.getBytes(0, frame);
        frameByTemplate.put(number(encoder, "sbeTemplateId"), frame);
        decoderByTemplate.put(number(encoder, "sbeTemplateId"), decoder);
    }

    private static int number(final Object codec, final String method)
    {
        return (int)call(codec, method, new Class<?>[0]);
    }

    private static Object call(
        final Object codec, final String name, final Class<?>[] types, final Object... arguments)
    {
        try
        {
            final Method method = codec.getClass().getMethod(name, types);
            return method.invoke(codec, arguments);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new AssertionError(codec.getClass().getSimpleName() + "." + name, ex);
        }
    }
}
