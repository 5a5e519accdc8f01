package io.perigee.broker;

import com.sun.management.ThreadMXBean;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.broker.state.StoredPolicy;
import io.perigee.protocol.AccessQueryEncoder;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupQueryEncoder;
import io.perigee.protocol.LeaseRequestEncoder;
import io.perigee.protocol.PassFrames;
import io.perigee.protocol.PolicyApplyEncoder;
import io.perigee.protocol.PullEncoder;
import io.perigee.protocol.WatchEncoder;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.ReplyTags;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import static io.perigee.broker.TestIdentities.ADMIN;
import static io.perigee.broker.TestIdentities.ANN;
import static io.perigee.broker.TestIdentities.BOB;
import static io.perigee.broker.TestIdentities.BROKER;
import static io.perigee.broker.TestIdentities.policy;
import static io.perigee.protocol.ErrorCode.ACCESS_DENIED;
import static io.perigee.protocol.ErrorCode.CREDENTIALS_REVOKED;
import static io.perigee.protocol.ErrorCode.OK;
import static io.perigee.protocol.ErrorCode.POLICY_INVALID;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class AccessTest extends AccessFixture
{
    /** Two users whose names have the same range of reply tags. */
    private static final String FIRST_OF_RANGE = "user384";
    private static final String SECOND_OF_RANGE = "user8462";

    @Test
    void shouldAdmitOnlyAdminsPeersAndSharedMemoryWithoutPolicy()
    {
        assertEquals(ACCESS_DENIED, connect(ANN).connectStatus);
        assertEquals(OK, connect(ADMIN).connectStatus);
        assertEquals(OK, connect(BROKER, Lane.DELIVERY).connectStatus);
        fixture.network().shareMemory(CLIENTS);
        expect(OK, ANN, (local) -> local.deleteTopic("secret"));
    }

    @Test
    void shouldServeAndCountPlainSessionsWhileOptional()
    {
        allow(ORDINARY);
        settings = (ctx) -> ctx.securityMode(SecurityMode.OPTIONAL);
        restart(true);

        expect(OK, null, (plain) -> plain.send(2, 0, "m"));
        expect(ACCESS_DENIED, ANN, (ann) -> ann.send(2, 0, "m"));
        fixture.pass(SECOND_NS / 4);
        assertEquals(1, fixture.counter(BrokerCounters.TYPE_PLAIN_SESSIONS));
        final String answers = expect(OK, BOB, (bob) -> bob.send(bob.begin(new AccessQueryEncoder()))).answers;
        assertTrue(answers.contains("mode=1|plainSessions=1|secureSessions=1|autoQueues=1|"), answers);
        assertTrue(answers.contains("|nextExpiryPrincipal='user ann'"), answers);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStartWithItsLastPolicy(final boolean isClean)
    {
        allow("write:*");
        restart(true);
        final Policy large = policy(
            ORDINARY, Quotas.NONE, IntStream.range(1000, 7000).mapToObj(Integer::toString).toArray(String[]::new));
        apply(large);
        apply(large);
        for (int i = 0; i < 20; i++)
        {
            expect(OK, ANN, (ann) -> ann.sendInParts(new byte[10_000], 1000, 10));
        }

        if (isClean)
        {
            fixture.stop();
        }
        fixture.storage.kill();
        fixture.launch();

        assertEquals(large, fixture.broker().policy().decode());
        expect(ACCESS_DENIED, ANN, (ann) -> ann.send(2, 0, "m"));
        assertEquals(2, fixture.counter(BrokerCounters.TYPE_POLICY_VERSION));
    }

    @Test
    void shouldConfirmPolicyOnlyWhenItIsOnTheDisk()
    {
        allow("");
        settings = (ctx) -> ctx.set(BrokerContext.FLUSH_MODE, FlushMode.ASYNC);
        restart(true);
        fixture.pass(SECOND_NS);
        final AccessClient admin = expect(OK, ADMIN, (client) -> client.send(1, 0, "m"));

        admin.sendPolicy(Policy.EMPTY.encode());
        assertEquals(List.of(), admin.statuses());
        fixture.pass(SECOND_NS / 10);
        assertEquals(List.of(OK), admin.statuses());
    }

    @Test
    void shouldRefusePoliciesThatAreDamagedOrLockOut()
    {
        expect(POLICY_INVALID, ADMIN, (admin) -> admin.sendPolicy(policy("", Quotas.NONE, ADMIN.serial()).encode()));
        expect(POLICY_INVALID, ADMIN, (admin) -> admin.sendPolicy(policy("", Quotas.NONE, BROKER.serial()).encode()));
        expect(POLICY_INVALID, ADMIN, (admin) -> admin.sendPolicy(new byte[50]));
        expect(POLICY_INVALID, ADMIN, (admin) -> admin.sendPolicy(new byte[40_000]));
        expect(POLICY_INVALID, ADMIN,
            (admin) -> admin.send(admin.begin(new PolicyApplyEncoder()).lengthBytes(9).partOffset(3)));
        assertEquals(0, fixture.counter(BrokerCounters.TYPE_POLICY_VERSION));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRefuseOnlyTheForbiddenMessageOfRun(final boolean isFirst)
    {
        allow(ORDINARY);
        final AccessClient ann = connect(ANN);
        ann.send(isFirst ? 2 : 1, 0, "m");
        ann.send(isFirst ? 1 : 2, 0, "m");

        assertEquals(isFirst ? List.of(ACCESS_DENIED, OK) : List.of(OK, ACCESS_DENIED), ann.statuses());
        assertEquals(0, messageCount(2));
        assertEquals(1, fixture.counter(BrokerCounters.TYPE_ACCESS_REFUSALS));
    }

    @Test
    void shouldTakeRightsFromRunningSessions()
    {
        allow(ORDINARY);
        final AccessClient producer = expect(OK, ANN, (ann) -> ann.send(1, 0, "m"));
        final AccessClient member = expect(OK, ANN, (ann) -> ann.joinGroup("risk"));
        final AccessClient reader = connect(ANN, Lane.DELIVERY);
        reader.pullQueue(1, 0);
        assertEquals(OK, reader.status());

        allow("write:secret");
        producer.send(1, 0, "m");
        producer.send(2, 0, "m");
        fixture.pass(SECOND_NS / 2);

        assertEquals(List.of(ACCESS_DENIED, OK), producer.statuses());
        assertEquals(ACCESS_DENIED, reader.status());
        assertEquals(ACCESS_DENIED.status(), member.closeStatus());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEndSessionThatLosesTheTopicOfItsWatchList(final boolean isComplete)
    {
        allow("read:orders read:secret");
        final AccessClient kept = watch(1, isComplete);
        final AccessClient lost = watch(2, isComplete);
        assertEquals(OK, lost.status());

        allow("read:orders");
        fixture.pass(SECOND_NS / 2);

        assertEquals(OK, kept.status());
        assertEquals(ACCESS_DENIED.status(), lost.closeStatus());
    }

    @Test
    void shouldRefuseWatchListOfUserForTopicThatDoesNotExistYet()
    {
        allow(ORDINARY);

        assertEquals(ErrorCode.TOPIC_NOT_FOUND, watch(3, true).status());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEndSessionsThatAreRevokedOrExpire(final boolean isDelivery)
    {
        final Lane lane = isDelivery ? Lane.DELIVERY : Lane.REQUEST;
        allow(ORDINARY);
        final AccessClient revoked = connect(ANN, lane);
        final AccessClient expiring = connect(new Identity(ANN.principal(), "a2", fixture.epochMs() + 600), lane);

        allow(ORDINARY, ANN.serial());
        fixture.pass(SECOND_NS / 2);
        assertEquals(CREDENTIALS_REVOKED, revoked.status());
        assertEquals(OK, expiring.status());
        fixture.pass(SECOND_NS / 2);
        assertEquals(ErrorCode.CREDENTIALS_EXPIRED, expiring.status());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepProducerIdsOfPrincipalsApart(final boolean isClean)
    {
        allow(ORDINARY);
        expect(OK, ANN, (ann) -> ann.producer(5, 0, 0).send(1, 0, "m"));
        restart(isClean);

        expect(OK, BOB, (bob) -> bob.producer(5, 9, 0).send(1, 0, "m"));
        assertEquals(0, expect(OK, new Identity(ANN.principal(), "a2", Long.MAX_VALUE),
            (renewed) -> renewed.producer(5, 0, ~0L).send(1, 0, "m")).field("queueOffset"));
        assertEquals(2, messageCount(1));
    }

    @Test
    void shouldKeepLeaseFromAnotherPrincipalWithTheMemberId()
    {
        final Consumer<AccessClient> acquire = (member) ->
        {
            member.memberId = 7;
            member.joinGroup("risk");
            assertEquals(OK, member.status());
            member.send(member.begin(new LeaseRequestEncoder()).groupId(1).topicId(1));
        };
        allow(ORDINARY);

        expect(OK, ANN, acquire);
        expect(ErrorCode.QUEUE_TAKEN, BOB, acquire);
        restart(false);
        expect(ErrorCode.QUEUE_TAKEN, BOB, acquire);
        expect(OK, ANN, acquire);
    }

    @Test
    void shouldKeepChecksFromProducerWithoutTheTopic()
    {
        allow("write:secret groups:risk");
        use(BOB);
        new TestTransactions(fixture, "risk").open("m");
        fixture.pass(7 * SECOND_NS);

        use(ANN);
        assertEquals(List.of(), new TestTransactions(fixture, "risk").takeChecks());
        use(BOB);
        assertEquals(1, new TestTransactions(fixture, "risk").takeChecks().size());
    }

    @Test
    void shouldHideOtherNamesAndGroups()
    {
        allow(ORDINARY);
        expect(OK, BOB, (bob) -> bob.joinGroup("hidden"));
        new TestTransactions(fixture, "hidden").open("m");

        expect(OK, ANN, (ann) -> ann.describeTopic("", 1));
        assertFalse(expect(ErrorCode.TOPIC_NOT_FOUND, ANN, (ann) -> ann.describeTopic("", 2))
            .answers.contains("secret"));
        assertFalse(expect(ACCESS_DENIED, ANN, (ann) -> ann.describeTopic("other", 2)).answers.contains("secret"));
        expect(ErrorCode.GROUP_NOT_FOUND, ANN, (ann) -> ann.send(ann.begin(new GroupQueryEncoder()).groupId(1)));
        assertEquals(List.of(), new TestTransactions(fixture, "").list());
        assertEquals(ACCESS_DENIED, new TestTransactions(fixture, "hidden").prepare("m", null));
        assertEquals(OK, new TestTransactions(fixture, "risk").prepare("m", null));

        final AccessClient reader = connect(ANN, Lane.DELIVERY);
        reader.leaseGroupId = 1;
        reader.pull(1, 0, 0, 1000);
        reader.requestPass(PassFrames.Window.ASKED);
        assertEquals(ACCESS_DENIED, reader.status());
        assertEquals(0, reader.field("epoch"));
    }

    @Test
    void shouldHideQueuesOfGroupInOtherTopics()
    {
        allow(ORDINARY);
        final AccessClient member = expect(OK, BOB, (bob) -> bob.joinGroup("risk"));
        member.commitOffset(1, member.field("generation"), 0, true);
        assertEquals(OK, member.status());
        final Consumer<AccessClient> query = (ann) -> ann.send(ann.begin(new GroupQueryEncoder()).groupName("risk"));
        final long rowCount = expect(OK, ANN, query).field("rowCount");

        allow("groups:risk");

        assertEquals(rowCount - 1, expect(OK, ANN, query).field("rowCount"));
    }

    @Test
    void shouldGiveRequesterOnlyTheRepliesOfItsUser()
    {
        allow("read:%REPLY%");
        expect(OK, ANN, (ann) -> ann.createTopic("%REPLY%", 1));
        final int own = ReplyTags.tag(ANN, 1).hashCode();
        final int foreign = ReplyTags.tag(BOB, 1).hashCode();
        expect(OK, BOB,
            (bob) -> LongStream.of(1, foreign, own, 1).forEach((tag) -> bob.send(3, 0, new byte[8], tag)));
        final AccessClient reader = connect(ANN, Lane.DELIVERY);

        reader.pullQueue(3, 0);
        assertEquals(ACCESS_DENIED, reader.status());

        for (final long tag : new long[]{1, foreign, own})
        {
            final PullEncoder pull = reader.begin(new PullEncoder()).pullId(tag).topicId(3).creditLimitBytes(9000);
            pull.longPollMs(1000).tagHashesCount(1).next().tagHash(tag);
            reader.send(pull);
            assertEquals(own == tag ? OK : ACCESS_DENIED, reader.status());
        }
        assertEquals(1, reader.field("recordCount"));
    }

    @Test
    void shouldRefusePolicyWhoseRequestersShareARange()
    {
        expect(POLICY_INVALID, ADMIN, (admin) -> admin.sendPolicy(ofOneRange("read:%REPLY%").encode()));
        apply(ofOneRange("read:orders"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"read:%REPLY%", "read:%REPLY% manage:%REPLY%", "read:orders"})
    void shouldGiveNoRepliesOfASharedRangeUnderAStoredPolicy(final String rulesOfSecond)
    {
        final AtomicReference<BrokerContext> context = new AtomicReference<>();
        settings = context::set;
        restart(true);
        expect(OK, ADMIN, (admin) -> admin.createTopic("%REPLY%", 1));
        final int tag = ReplyTags.range(FIRST_OF_RANGE);
        expect(OK, ADMIN, (admin) -> admin.send(3, 0, new byte[8], tag));
        fixture.pass(SECOND_NS);
        context.get().access().policy(StoredPolicy.of(1, 0, ofOneRange(rulesOfSecond).encode()));

        assertEquals(rulesOfSecond.contains("%REPLY%") ? ACCESS_DENIED : OK, pullReplies(FIRST_OF_RANGE, tag));
        assertEquals(rulesOfSecond.contains("manage") ? OK : ACCESS_DENIED, pullReplies(SECOND_OF_RANGE, tag));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRecallOldMessageOnlyOfTheNamedTopic(final boolean isOwn)
    {
        final int topicId = isOwn ? 1 : 2;
        allow(ORDINARY);
        final AccessClient sent = expect(OK, BOB, (bob) -> bob.sendDelayed(topicId, "m", Delay.AFTER, 2000));
        for (int i = 0; i < 150; i++)
        {
            expect(OK, BOB, (bob) -> bob.send(1, 1, new byte[1000], 0));
        }

        expect(isOwn ? OK : ErrorCode.RECALL_INVALID, ANN,
            (ann) -> ann.recall(1, sent.field("queueOffset"), sent.field("position")));
        expect(OK, BOB, (bob) -> bob.sendDelayed(topicId, "later", Delay.AFTER, 2100));
        restart(false);
        fixture.pass(3 * SECOND_NS);
        assertEquals(isOwn ? 1 : 2, messageCount(topicId));
    }

    @Test
    void shouldRefuseSendsWithoutAllocation()
    {
        final int sequencer = 1;
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        allow(ORDINARY);
        final AccessClient ann = expect(ACCESS_DENIED, ANN, (client) -> client.send(2, 0, "m"));

        long leastBytes = Long.MAX_VALUE;
        for (int i = 2; i < 10; i++)
        {
            ann.send(2, 0, "m");
            fixture.step(0);
            final long before = threads.getCurrentThreadAllocatedBytes();
            fixture.step(sequencer);
            leastBytes = Math.min(leastBytes, threads.getCurrentThreadAllocatedBytes() - before);
            assertEquals(i, fixture.counter(BrokerCounters.TYPE_ACCESS_REFUSALS));
        }

        assertEquals(0, leastBytes);
    }

    @Test
    void shouldAuditChangesAndOtherUsersDuringFloodOfRefusals()
    {
        allow(ORDINARY);
        expect(ACCESS_DENIED, ANN, (ann) -> IntStream.range(0, 3000).forEach((i) -> ann.send(2, 0, "m")));
        expect(ACCESS_DENIED, BOB, (bob) -> bob.alterBroker(4));
        expect(OK, BOB, (bob) -> bob.createTopic("new", 2));
        expect(ErrorCode.TOPIC_NOT_FOUND, BOB, (bob) -> bob.deleteTopic("a b\n"));
        fixture.stop();

        assertTrue(audit.get(0).resource().startsWith("policy version 1 digest "));
        assertEquals(List.of(
            "user bob,b1,10.0.0.2,topic-create,topic new queues 2,OK,1",
            "user bob,b1,10.0.0.2,topic-delete,topic a?b?,TOPIC_NOT_FOUND,1",
            "user ann,a1,10.0.0.2,send,topic secret,ACCESS_DENIED,16",
            "user bob,b1,10.0.0.2,broker-alter,,ACCESS_DENIED,1",
            ",,,dropped,,ACCESS_DENIED,2984"),
            audit.stream().skip(1).map((event) -> String.join(",", event.principal(), event.serial(), event.source(),
            event.action(), event.resource(), event.result().name(), Long.toString(event.count()))).toList());
    }

    private AccessClient watch(final int topicId, final boolean isComplete)
    {
        final AccessClient client = connect(ANN, Lane.DELIVERY);
        final WatchEncoder watch =
            client.begin(new WatchEncoder()).listId(1).topicId(topicId).number(1).isLast(isComplete ? 1 : 0);
        watch.patternsCount(1).next().pattern(">");
        client.send(watch);
        return client;
    }

    private static Policy ofOneRange(final String rulesOfSecond)
    {
        return new Policy(Map.of(FIRST_OF_RANGE, TestIdentities.rules("read:%REPLY%"),
            SECOND_OF_RANGE, TestIdentities.rules(rulesOfSecond)), Quotas.NONE, Set.of());
    }

    private ErrorCode pullReplies(final String user, final int tag)
    {
        final AccessClient reader = connect(TestIdentities.of(Principal.Kind.USER, user, "c1"), Lane.DELIVERY);
        assertEquals(OK, reader.connectStatus);
        final PullEncoder pull = reader.begin(new PullEncoder()).pullId(1).topicId(3).creditLimitBytes(9000);
        pull.longPollMs(1000).tagHashesCount(1).next().tagHash(tag);
        reader.send(pull);
        return reader.status();
    }
}
