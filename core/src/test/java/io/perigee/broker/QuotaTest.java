package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterPartEncoder;
import io.perigee.protocol.SendBackEncoder;
import io.perigee.protocol.WatchEncoder;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Quotas;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.mux.MuxClientTransport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static io.perigee.broker.TestIdentities.ADMIN;
import static io.perigee.broker.TestIdentities.ANN;
import static io.perigee.broker.TestIdentities.BOB;
import static io.perigee.broker.TestIdentities.policy;
import static io.perigee.protocol.ErrorCode.OK;
import static io.perigee.protocol.ErrorCode.QUOTA_EXCEEDED;
import static org.junit.jupiter.api.Assertions.assertEquals;

class QuotaTest extends AccessFixture
{
    private static final long RATE = 20_000;

    @Test
    void shouldLimitSessionsAndEndTheNewestAboveLowerQuota()
    {
        apply(policy(ORDINARY, new Quotas(2, Quotas.UNSET, Quotas.UNSET)));
        final AccessClient older = connect(ANN);
        final AccessClient newer = connect(ANN);
        assertEquals(QUOTA_EXCEEDED, connect(ANN).connectStatus);
        assertEquals(OK, connect(BOB).connectStatus);

        apply(policy(ORDINARY, new Quotas(1, Quotas.UNSET, Quotas.UNSET)));
        fixture.pass(SECOND_NS / 4);
        assertEquals(List.of(OK, QUOTA_EXCEEDED), List.of(older.status(), newer.status()));
        older.link().close();
        fixture.runUntilIdle();
        assertEquals(OK, connect(ANN).connectStatus);
    }

    @Test
    void shouldLeaveSessionsToOthersBesideLinksThatNeverConnect()
    {
        allow(ORDINARY, "dead");
        openLinks(new Identity(BOB.principal(), "dead", Long.MAX_VALUE));
        openLinks(ANN);
        assertEquals(OK, connect(BOB).connectStatus);
    }

    @Test
    void shouldLimitBranchesThatNeverConnect()
    {
        apply(policy(ORDINARY, new Quotas(2, Quotas.UNSET, Quotas.UNSET)));
        restart(true);
        use(ANN);
        final MuxClientTransport trunks = new MuxClientTransport(fixture.clientTransport(), () -> 0);
        final List<ClientLink> branches =
            Stream.generate(() -> trunks.connect(fixture.address(), Lane.REQUEST)).limit(1100).toList();
        for (int round = 0; round < 5; round++)
        {
            trunks.poll();
            branches.forEach((branch) -> branch.poll((link, buffer, offset, length) -> FrameAction.CONTINUE, 1));
            fixture.runUntilIdle();
        }

        // Beyond the quota, 63 links may get the reason of their refusal.
        assertEquals(2 + 63, branches.stream().filter(ClientLink::isConnected).count());
        assertEquals(OK, connect(BOB).connectStatus);
    }

    @Test
    void shouldAdmitAdminWhenUsersHaveAllSessions()
    {
        allow(ORDINARY);
        openLinks(ANN);
        openLinks(BOB);
        assertEquals(OK, connect(ADMIN).connectStatus);
    }

    @Test
    void shouldShareTheRateAmongSessionsWithoutEndingThem()
    {
        apply(policy("write:*", new Quotas(Quotas.UNSET, RATE, Quotas.UNSET)));
        final AccessClient small = connect(ANN);
        final AccessClient large = connect(ANN);
        IntStream.range(0, 300).forEach((i) -> small.send(1, 0, new byte[900], 0));
        IntStream.range(0, 100).forEach((i) -> large.sendInParts(new byte[1900], 1000, 2));

        fixture.pass(12 * SECOND_NS);
        assertEquals(80, messageCount(1) / 2.0, 8);
        assertEquals(80, large.statuses().stream().filter(OK::equals).count(), 8);
        assertEquals(OK, small.status());
        expect(OK, BOB, (bob) -> bob.send(2, 0, "m"));

        allow("write:*");
        assertEquals(400, messageCount(1));
    }

    @Test
    void shouldPaceStepsLikeOtherSends()
    {
        apply(policy("write:*", new Quotas(Quotas.UNSET, RATE, Quotas.UNSET)));
        final StepClient steps = new StepClient(connect(ANN));
        IntStream.range(0, 300).forEach((i) -> steps.messages(1, 1, 0, 420).messages(1, 2, 0, 420).send());

        fixture.pass(4 * SECOND_NS);
        assertEquals(85, messageCount(1), 15);
        assertEquals(messageCount(1), messageCount(2));
    }

    @Test
    void shouldShareTheRateAmongPulls()
    {
        apply(policy(ORDINARY, new Quotas(Quotas.UNSET, RATE, Quotas.UNSET)));
        expect(OK, ADMIN, (admin) -> IntStream.range(0, 90).forEach((i) -> admin.send(1, 0, new byte[870], 0)));
        final AccessClient reader = connect(ANN, Lane.DELIVERY);
        reader.pullQueue(1, 0);
        reader.pullQueue(1, 0);

        fixture.pass(4 * SECOND_NS);
        assertEquals(OK, reader.status());
        for (final String pull : List.of("pullId=1|", "pullId=2|"))
        {
            assertEquals(43, reader.answers.lines().filter((frame) -> frame.contains(pull)).count(), 4);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCountWaitingMessagesAcrossRestart(final boolean isClean)
    {
        apply(policy(ORDINARY, new Quotas(Quotas.UNSET, Quotas.UNSET, 2)));
        final long position = expect(OK, ANN, (ann) -> ann.send(1, 0, "m")).field("position");
        final long other = expect(OK, ANN, (ann) -> ann.send(1, 0, "m")).field("position");
        final Consumer<AccessClient> delay = (client) -> client.sendDelayed(1, "m", Delay.AFTER, 1500);
        expect(OK, ANN, delay);
        expect(OK, ANN, (ann) -> retry(ann, position));
        expect(QUOTA_EXCEEDED, ANN, delay);
        restart(isClean);

        expect(QUOTA_EXCEEDED, ANN, delay);
        expect(QUOTA_EXCEEDED, ANN, (ann) -> retry(ann, other));
        expect(OK, BOB, delay);
        fixture.pass(2 * SECOND_NS);
        expect(OK, ANN, delay);
        expect(QUOTA_EXCEEDED, ANN, delay);
        assertEquals(3, fixture.counter(BrokerCounters.TYPE_QUOTA_HITS));
    }

    @Test
    void shouldLeaveMemoryForPartsToOtherUsersAndOtherProcesses()
    {
        allow(ORDINARY);
        settings = (ctx) -> ctx.set(BrokerContext.LARGE_MESSAGES, 8);
        restart(true);
        use(ANN);
        for (int i = 0; i < 20; i++)
        {
            final TestClient silent = new TestClient(fixture, Lane.REQUEST);
            silent.processId = 1 + i;
            silent.open(Lane.REQUEST);
            silent.sendInParts(new byte[16_000], 1000, 15);
        }

        expect(OK, BOB, (bob) -> bob.sendInParts(new byte[16_000], 1000, 16));
        expect(OK, ANN, (ann) -> ann.sendInParts(new byte[3000], 1000, 3));
    }

    @Test
    void shouldLeaveMemoryForPartsBesideTheSlowProcessesOfTheSameUser()
    {
        allow(ORDINARY);
        settings = (ctx) -> ctx.set(BrokerContext.LARGE_MESSAGES, 12);
        restart(true);
        use(ANN);
        for (int i = 0; i < 20; i++)
        {
            final TestClient slow = new TestClient(fixture, Lane.REQUEST);
            slow.processId = 1 + i % 2;
            slow.open(Lane.REQUEST);
            slow.sendInParts(new byte[16_000], 1000, 15);
        }

        expect(OK, ANN, (ann) -> ann.sendInParts(new byte[16_000], 1000, 16));
    }

    @Test
    void shouldLeaveSearchesAndFiltersToOthers()
    {
        allow(ORDINARY);
        expect(ErrorCode.SEARCH_BUSY, ANN, (ann) -> IntStream.range(0, 9).forEach((i) -> ann.search(4, 0, "", 0, 0)));

        settings = (ctx) -> ctx.set(BrokerContext.MAX_FILTERS_LENGTH, 512);
        restart(true);
        assertEquals(List.of(OK, ErrorCode.TOO_MANY_FILTERS, OK), Stream.of(ANN, ANN, BOB).map(this::filter).toList());
    }

    @Test
    void shouldLeaveMemoryForTheWatchListsOfOtherUsers()
    {
        allow(ORDINARY);
        settings = (ctx) -> ctx.set(BrokerContext.MAX_WATCH_MEMORY, 2048);
        restart(true);

        assertEquals(List.of(OK, ErrorCode.TOO_MANY_PATTERNS, OK), Stream.of(ANN, ANN, BOB).map(this::watch).toList());
    }

    private ErrorCode watch(final Identity identity)
    {
        final AccessClient client = connect(identity, Lane.DELIVERY);
        final WatchEncoder watch = client.begin(new WatchEncoder()).listId(1).topicId(1).number(1).isLast(1);
        watch.patternsCount(0);
        client.send(watch);
        return client.status();
    }

    private ErrorCode filter(final Identity identity)
    {
        final AccessClient client = connect(identity, Lane.DELIVERY);
        client.send(client.begin(new FilterPartEncoder()).filterId(1).lengthBytes(3).putSlice("a=1".getBytes(), 0, 3));
        return client.status();
    }

    private void openLinks(final Identity identity)
    {
        use(identity);
        IntStream.range(0, 1100).forEach((i) -> fixture.connect(Lane.REQUEST));
    }

    private static void retry(final AccessClient member, final long position)
    {
        member.joinGroup("risk");
        assertEquals(OK, member.status());
        member.send(member.begin(new SendBackEncoder()).groupId(1).topicId(1).position(position).maxReconsumeCount(9));
    }
}
