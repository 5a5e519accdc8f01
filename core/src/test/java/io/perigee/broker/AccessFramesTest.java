package io.perigee.broker;

import io.perigee.broker.session.FrameRight;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.nameserver.Placement;
import io.perigee.protocol.AccessQueryEncoder;
import io.perigee.protocol.BrokerRemoveEncoder;
import io.perigee.protocol.ClientDisconnectEncoder;
import io.perigee.protocol.ClientQueryEncoder;
import io.perigee.protocol.CreditEncoder;
import io.perigee.protocol.Delay;
import io.perigee.protocol.DirectReportEncoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FeedQueryEncoder;
import io.perigee.protocol.FeedRequestEncoder;
import io.perigee.protocol.FilterPartEncoder;
import io.perigee.protocol.GapReportEncoder;
import io.perigee.protocol.GroupDeleteEncoder;
import io.perigee.protocol.GroupLeaveEncoder;
import io.perigee.protocol.GroupPollEncoder;
import io.perigee.protocol.GroupQueryEncoder;
import io.perigee.protocol.GroupStartEncoder;
import io.perigee.protocol.LastValuesRequestEncoder;
import io.perigee.protocol.LatencyQueryEncoder;
import io.perigee.protocol.LeaseRequestEncoder;
import io.perigee.protocol.LogAckEncoder;
import io.perigee.protocol.LogFetchEncoder;
import io.perigee.protocol.MemberRequestEncoder;
import io.perigee.protocol.MessageQueryEncoder;
import io.perigee.protocol.PassFrames;
import io.perigee.protocol.PolicyReadEncoder;
import io.perigee.protocol.PullLogEncoder;
import io.perigee.protocol.PullStopEncoder;
import io.perigee.protocol.ReplicaRequestEncoder;
import io.perigee.protocol.SendBackEncoder;
import io.perigee.protocol.SettingsQueryEncoder;
import io.perigee.protocol.ShortSendEncoder;
import io.perigee.protocol.SnapshotFetchEncoder;
import io.perigee.protocol.TransactionEndEncoder;
import io.perigee.protocol.TransactionQueryEncoder;
import io.perigee.protocol.TransactionReadEncoder;
import io.perigee.protocol.WaitQueryEncoder;
import io.perigee.protocol.WatchEncoder;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Principal;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static io.perigee.broker.TestIdentities.ADMIN;
import static io.perigee.broker.TestIdentities.ANN;
import static io.perigee.broker.TestIdentities.BROKER;
import static io.perigee.protocol.ErrorCode.ACCESS_DENIED;
import static io.perigee.protocol.ErrorCode.CREDENTIALS_REVOKED;
import static io.perigee.protocol.ErrorCode.OK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Sends every frame of the request and delivery lanes with each kind of identity that must be refused. */
class AccessFramesTest extends AccessFixture
{
    private static final boolean ONLY = true;
    private static final boolean ANY = false;
    private static final byte[] FILTER = {'a', '=', '1'};
    private static final String ALL = "read:* write:* groups:* manage:* monitor";
    /** Answers, and the datagrams of NameServers. */
    private static final Pattern NOT_FOR_BROKERS = Pattern.compile(".*Reply|SendAck|RunAck|GroupMembers|GroupInfo|" +
        "TransactionInfo|Records|RecordPart|PullEnd|DirectStart|.*Mark|LogBytes|LogRefusal|SnapshotPart|" +
        ".*Notice|.*List|PolicyPart|BlockPart|SharedOffer|RouteQuery|BrokerRegister|BrokerUnregister|IdentityQuery");

    private long message;
    private long timer;
    private long dueMs;
    private long transaction;
    private long generation;

    // The name starts with that of the frame. ONLY: no other kind of right can replace one of those that it needs.
    private record Case(String name, String needs, boolean isOnly, BiConsumer<AccessFramesTest, AccessClient> frame)
    {
        Lane lane()
        {
            return deliveries().anyMatch((other) -> name.equals(other.name)) ? Lane.DELIVERY : Lane.REQUEST;
        }

        ErrorCode allowedStatus()
        {
            if (name.startsWith("Member"))
            {
                return ErrorCode.MEMBER_CHANGE_INVALID;
            }
            return "ClientDisconnect".equals(name) ? ErrorCode.CLIENT_NOT_FOUND :
                "FeedRequest for a deletion".equals(name) ? ErrorCode.FEED_NOT_FOUND : OK;
        }

        @Override
        public String toString()
        {
            return name;
        }
    }

    @Test
    void shouldDeclareAndTestTheRightOfEveryFrame()
    {
        // PeerAccessTest has the peer lane, and GatewayRowsTest the reports of gateways.
        final Set<String> tested = new HashSet<>(Set.of("PeerHello", "PeerMessage", "ClientRows"));
        cases().forEach((one) -> tested.add(one.name.split(" ")[0]));

        AccessClient.FRAMES.forEach((templateId, name) ->
        {
            final FrameRight right = FrameRight.of(templateId);
            assertEquals(NOT_FOR_BROKERS.matcher(name).matches(), null == right, name + " needs a FrameRight");
            assertTrue(null == right || FrameRight.SESSION == right || tested.contains(name), name + " needs a case");
        });
    }

    @ParameterizedTest
    @MethodSource("cases")
    void shouldRefuseWithoutChangeUntilTheIdentitySuffices(final Case one)
    {
        fill();
        final Identity valid = "admin".equals(one.needs) ? ADMIN : "peer".equals(one.needs) ? BROKER : ANN;
        final Principal principal = valid.principal();
        allow(ALL, "dead");
        assertRefused(one, null, ErrorCode.CREDENTIALS_REQUIRED);
        assertRefused(one, new Identity(new Principal("test", principal.kind(), principal.name()), "1", Long.MAX_VALUE),
            ErrorCode.CREDENTIALS_FOREIGN);
        assertRefused(one, new Identity(principal, "1", fixture.epochMs() - 1), ErrorCode.CREDENTIALS_EXPIRED);
        assertRefused(one, new Identity(principal, "dead", Long.MAX_VALUE), CREDENTIALS_REVOKED);
        assertRefused(one, TestIdentities.of(Principal.Kind.USER, "b0", "2"), ACCESS_DENIED);
        assertRefused(one, TestIdentities.of(Principal.Kind.NAMESERVER, "ann", "2"), ACCESS_DENIED);
        assertRefused(one, TestIdentities.of(Principal.Kind.BROKER, "b1", "2"), ACCESS_DENIED);
        assertRefused(one, BROKER == valid ? ADMIN : BROKER, ACCESS_DENIED);

        for (final String lacking : "client".equals(one.needs) ? new String[0] : one.needs.split(" "))
        {
            final String right = lacking.split(":")[0];
            allow(one.isOnly ? ALL.replace("monitor".equals(right) ? right : right + ":*", "") + " read:secret" :
                one.needs.replace(lacking, ""));
            assertRefused(one, ANN, ACCESS_DENIED);
        }

        allow(one.needs);
        final AccessClient client = open(one, valid);
        one.frame.accept(this, client);
        assertEquals(OK, client.connectStatus);
        assertEquals(one.allowedStatus(), client.status());
    }

    @ParameterizedTest
    @MethodSource("cases")
    void shouldGiveGatewayTheRightsOfUsersAndThePolicyToRead(final Case one)
    {
        fill();
        allow("monitor");
        final Identity gateway = TestIdentities.of(Principal.Kind.GATEWAY, "g0", "2");
        if (one.needs.matches("admin|peer") && !one.name.startsWith("PolicyRead"))
        {
            assertRefused(one, gateway, ACCESS_DENIED);
            return;
        }

        final AccessClient client = open(one, gateway);
        one.frame.accept(this, client);
        assertEquals(OK, client.connectStatus);
        assertEquals(one.allowedStatus(), client.status());
    }

    private void assertRefused(final Case one, final Identity identity, final ErrorCode expected)
    {
        final long refusals = fixture.counter(BrokerCounters.TYPE_ACCESS_REFUSALS);
        final AccessClient client = open(one, identity);
        final long position = fixture.positions().append().get();

        one.frame.accept(this, client);
        final ErrorCode status = client.status();
        assertEquals(expected, OK == client.connectStatus ? status : client.connectStatus, String.valueOf(identity));
        assertTrue(client.answers.lines().count() <= (OK == client.connectStatus ? 1 : 0), client.answers);
        assertFalse(Pattern.compile("orders|risk|(appendPosition|maxQueueOffset|policyVersion|lengthBytes)=[1-9]")
            .matcher(client.answers).find(), client.answers);
        // The end of a session appends the offsets that have changed.
        client.link().close();

        assertEquals(0, expect(OK, ADMIN, (admin) -> admin.send(admin.begin(new ReplicaRequestEncoder())))
            .field("requiredSlaves"));
        assertEquals(position, fixture.positions().append().get());
        assertTrue(fixture.counter(BrokerCounters.TYPE_ACCESS_REFUSALS) > refusals);
    }

    private AccessClient open(final Case one, final Identity identity)
    {
        final AccessClient client = connect(identity, one.lane());
        client.authorize(TOKEN);
        if (one.name.endsWith("of a member") && OK == client.connectStatus)
        {
            client.memberId = one.name.startsWith("Lease") ? 7 : 0;
            client.joinGroup("risk");
            client.statuses();
            generation = client.field("generation");
        }

        return client;
    }

    private void fill()
    {
        message = expect(OK, ADMIN, (admin) -> admin.sendKeyed(0, "k", null, "m")).field("position");
        final AccessClient delayed = expect(OK, ADMIN, (admin) -> admin.sendDelayed(1, "m", Delay.AFTER, 60_000));
        timer = delayed.field("position");
        dueMs = delayed.field("queueOffset");
        transaction = new TestTransactions(fixture, "risk").open("m");
        fixture.broker().topics().placements().fetched().add(List.of(new Placement("b1", "", 0, 1, 1, 1, "test")));
        expect(OK, ADMIN, (admin) -> admin.joinGroup("risk")).link().close();
    }

    private static Stream<Case> cases()
    {
        return Stream.of(sends(), topics(), groups(), brokers(), deliveries()).flatMap((cases) -> cases);
    }

    private static Stream<Case> sends()
    {
        return Stream.of(
            new Case("Send", "write:orders", ONLY, (t, c) -> c.send(1, 0, "m")),
            new Case("ShortSend", "write:orders", ONLY, (t, c) ->
            {
                c.send(1, 0, "m");
                c.send(c.begin(new ShortSendEncoder()).sequence((int)c.nextSequence - 1).tagHash(0)
                    .topicId(1).queueId(0).putPayload(FILTER, 0, 1));
            }),
            new Case("SendBatch", "write:orders", ONLY, (t, c) -> c.sendBatch(1, 0, 0, 8)),
            new Case("SendStep", "write:orders write:secret", ANY, (t, c) ->
                new StepClient(c).messages(1, 1, 0, 8).messages(1, 2, 0, 8).send()),
            new Case("SendStep with a condition", "write:orders read:secret", ANY, (t, c) ->
                new StepClient(c).messages(1, 1, 0, 8).condition(2, 0, 0).send()),
            new Case("SendStep of a member", "groups:risk read:orders", ONLY, (t, c) ->
                new StepClient(c).member(1, t.generation).input(1, 0, -1, 1).send()),
            new Case("SendPart", "write:orders", ONLY, (t, c) -> c.sendInParts(new byte[3000], 1000, 3)),
            new Case("SendDelayed", "write:orders", ONLY, (t, c) -> c.sendDelayed(1, "m", Delay.AFTER, 9000)),
            new Case("Recall", "write:orders", ONLY, (t, c) -> c.recall(1, t.dueMs, t.timer)),
            new Case("SendHalf", "groups:risk write:orders", ONLY, (t, c) -> c.sendHalf("risk")),
            new Case("TransactionEnd", "groups:risk write:orders", ONLY, (t, c) ->
                c.send(c.begin(new TransactionEndEncoder()).transactionId(t.transaction).wanted(1).groupName("risk"))),
            new Case("TransactionEnd by force", "manage:risk read:orders", ANY, (t, c) ->
                c.send(c.begin(new TransactionEndEncoder()).transactionId(t.transaction).wanted(1))),
            new Case("TransactionRead of a reader", "manage:risk read:orders", ANY, (t, c) ->
                c.send(c.begin(new TransactionReadEncoder()).transactionId(t.transaction))),
            new Case("TransactionRead", "groups:risk write:orders", ANY, (t, c) ->
                c.send(c.begin(new TransactionReadEncoder()).transactionId(t.transaction))),
            new Case("TransactionQuery for checks", "groups:risk", ONLY, (t, c) ->
                c.send(c.begin(new TransactionQueryEncoder()).maxChecks(1).groupName("risk"))),
            new Case("TransactionQuery", "monitor", ANY, (t, c) ->
                c.send(c.begin(new TransactionQueryEncoder()).groupName("risk"))));
    }

    private static Stream<Case> topics()
    {
        return Stream.of(
            new Case("TopicCreate", "manage:new", ONLY, (t, c) -> c.createTopic("new", 1)),
            new Case("TopicCreate by use", "write:new", ANY, (t, c) -> c.createTopic("new", 0)),
            new Case("TopicCreate for replies", "read:%REPLY%", ANY, (t, c) -> c.createTopic("%REPLY%", 1)),
            new Case("TopicDescribe", "write:orders", ANY, (t, c) -> c.describeTopic("orders", 0)),
            new Case("TopicAlter", "manage:orders", ONLY, (t, c) -> c.alterTopic("orders", 3, 3, -1)),
            new Case("TopicDelete", "manage:orders", ONLY, (t, c) -> c.deleteTopic("orders")),
            new Case("LastValuesRequest", "read:orders", ANY, (t, c) ->
                c.send(c.begin(new LastValuesRequestEncoder()).maxKeys(-1).topicName("orders"))),
            new Case("LastValuesRequest with limits", "manage:orders", ONLY, (t, c) ->
                c.send(c.begin(new LastValuesRequestEncoder()).maxKeys(5).topicName("orders"))),
            new Case("MessageQuery by key", "read:orders", ONLY, (t, c) -> c.search(1, 0, "k", 0, 0)),
            new Case("MessageQuery by position", "read:orders", ONLY, (t, c) ->
                c.send(c.begin(new MessageQueryEncoder()).kind(3).topicId(2).position(t.message))),
            new Case("MessageQuery for records", "read:orders", ONLY, (t, c) -> c.search(8, 0, "", 0, 0)),
            new Case("MessageQuery by time", "monitor", ANY, (t, c) -> c.search(4, 0, "", 0, 0)));
    }

    private static Stream<Case> groups()
    {
        return Stream.of(
            new Case("GroupJoin", "groups:risk", ONLY, (t, c) -> c.joinGroup("risk")),
            new Case("GroupLeave", "groups:risk", ONLY, (t, c) ->
                c.send(c.begin(new GroupLeaveEncoder()).groupName("risk"))),
            new Case("GroupDescribe", "groups:risk", ANY, (t, c) -> c.describeGroup("risk")),
            new Case("GroupQuery", "manage:risk", ANY, (t, c) ->
                c.send(c.begin(new GroupQueryEncoder()).groupName("risk"))),
            new Case("GroupDelete", "manage:risk", ONLY, (t, c) ->
                c.send(c.begin(new GroupDeleteEncoder()).groupName("risk"))),
            new Case("GroupStart", "groups:risk read:orders", ANY, (t, c) ->
                c.send(c.begin(new GroupStartEncoder()).groupId(1).topicId(1))),
            new Case("OffsetQuery", "groups:risk read:orders", ANY, (t, c) -> c.queryOffset(1, 1)),
            new Case("OffsetReset", "manage:risk read:orders", ANY, (t, c) -> c.resetOffset(1, 1, true)),
            new Case("GroupPoll of a member", "groups:risk", ONLY, (t, c) ->
                c.send(c.begin(new GroupPollEncoder()).groupId(1).generation(t.generation))),
            new Case("GroupStart of a member", "groups:risk read:orders", ONLY, (t, c) ->
                c.send(c.begin(new GroupStartEncoder()).groupId(1).topicId(1).action(1).startId(5))),
            new Case("LeaseRequest of a member", "groups:risk read:orders", ONLY, (t, c) ->
                c.send(c.begin(new LeaseRequestEncoder()).groupId(1).topicId(1))),
            new Case("OffsetCommit of a member", "groups:risk read:orders", ONLY, (t, c) ->
                c.commitOffset(1, t.generation, 1, false)),
            new Case("OffsetCommit to the disk of a member", "groups:risk read:orders", ONLY, (t, c) ->
                c.commitOffset(1, t.generation, 1, true)),
            new Case("SendBack of a member", "groups:risk read:orders", ONLY, (t, c) ->
                c.send(c.begin(new SendBackEncoder()).groupId(1).topicId(1).position(t.message))));
    }

    private static Stream<Case> brokers()
    {
        return Stream.of(
            new Case("LatencyQuery", "monitor", ONLY, (t, c) -> c.send(c.begin(new LatencyQueryEncoder()))),
            new Case("SettingsQuery", "monitor", ONLY, (t, c) -> c.send(c.begin(new SettingsQueryEncoder()))),
            new Case("FeedQuery", "monitor", ONLY, (t, c) -> c.send(c.begin(new FeedQueryEncoder()).afterName(""))),
            new Case("FeedRequest", "write:orders", ONLY, (t, c) ->
                c.send(c.begin(new FeedRequestEncoder()).instanceId(1).feedName("xnas").topicName("orders"))),
            new Case("FeedRequest for a deletion", "admin", ONLY, (t, c) ->
                c.send(c.begin(new FeedRequestEncoder()).feedName("xnas").topicName(""))),
            new Case("WaitQuery", "client", ONLY, (t, c) -> c.send(c.begin(new WaitQueryEncoder()))),
            new Case("ClientQuery", "monitor", ONLY, (t, c) -> c.send(c.begin(new ClientQueryEncoder()))),
            new Case("ClientDisconnect", "admin", ONLY, (t, c) ->
                c.send(c.begin(new ClientDisconnectEncoder()).clientId("").hostName("").user(""))),
            new Case("AccessQuery", "monitor", ONLY, (t, c) -> c.send(c.begin(new AccessQueryEncoder()))),
            new Case("ReplicaRequest", "monitor", ONLY, (t, c) -> c.send(c.begin(new ReplicaRequestEncoder()))),
            new Case("MemberRequest", "monitor", ONLY, (t, c) -> c.send(c.begin(new MemberRequestEncoder()))),
            new Case("BrokerAlter", "admin", ONLY, (t, c) -> c.alterBroker(4)),
            new Case("BrokerRemove", "admin", ONLY, (t, c) ->
                c.send(c.begin(new BrokerRemoveEncoder()).brokerName("b1"))),
            new Case("ReplicaRequest with a change", "admin", ONLY, (t, c) ->
                c.send(c.begin(new ReplicaRequestEncoder()).action(2).requiredSlaves(1))),
            new Case("MemberRequest with a change", "admin", ONLY, (t, c) ->
                c.send(c.begin(new MemberRequestEncoder()).action(4))),
            new Case("PolicyApply", "admin", ONLY, (t, c) -> c.sendPolicy(Policy.EMPTY.encode())),
            new Case("PolicyRead", "admin", ONLY, (t, c) -> c.send(c.begin(new PolicyReadEncoder()))));
    }

    private static Stream<Case> deliveries()
    {
        return Stream.of(
            new Case("Pull", "read:orders", ONLY, (t, c) -> c.pullQueue(1, 0)),
            new Case("PullLog", "read:orders", ONLY, (t, c) ->
            {
                final PullLogEncoder pull = c.begin(new PullLogEncoder()).pullId(1).position(-1);
                pull.topicsCount(1).next().topicId(1);
                c.send(pull);
            }),
            new Case("FilterPart", "read:orders", ANY, (t, c) ->
                c.send(c.begin(new FilterPartEncoder()).filterId(1).lengthBytes(3).putSlice(FILTER, 0, 3))),
            new Case("Watch", "read:orders", ONLY, (t, c) ->
            {
                final WatchEncoder watch = c.begin(new WatchEncoder()).listId(1).topicId(1).number(1).isLast(1);
                watch.patternsCount(0);
                c.send(watch);
            }),
            new Case("Credit", "client", ONLY, (t, c) -> c.send(c.begin(new CreditEncoder()))),
            new Case("PullStop", "client", ONLY, (t, c) -> c.send(c.begin(new PullStopEncoder()))),
            new Case("PassRequest", "client", ONLY, (t, c) -> c.requestPass(PassFrames.Window.NONE)),
            new Case("GapReport", "client", ONLY, (t, c) -> c.send(c.begin(new GapReportEncoder()).groupName(""))),
            new Case("DirectReport", "client", ONLY, (t, c) -> c.send(c.begin(new DirectReportEncoder()))),
            new Case("SnapshotFetch", "peer", ONLY, (t, c) ->
                c.send(c.begin(new SnapshotFetchEncoder()))),
            new Case("LogFetch", "peer", ONLY, (t, c) ->
                c.sendSealed(c.begin(new LogFetchEncoder())
                .logId(t.fixture.broker().logId()), LogFetchEncoder.checksumEncodingOffset())),
            new Case("LogAck", "peer", ONLY, (t, c) ->
                c.sendSealed(c.begin(new LogAckEncoder()), LogAckEncoder.checksumEncodingOffset())));
    }
}
