package io.perigee.broker.simulation;

import com.sun.management.ThreadMXBean;
import io.perigee.broker.TestIdentities;
import io.perigee.broker.config.BrokerContext;
import io.perigee.client.TransactionDecision;
import io.perigee.client.TransactionHandler;
import io.perigee.client.TransactionInfo;
import io.perigee.client.TransactionPublisher;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.BlockLayout;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PassFrames.Source;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.Quotas;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.Reader;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static java.util.function.UnaryOperator.identity;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

/** The promises that hold for a pass, whatever its source is. */
class StreamSourcesTest extends StreamFixture
{
    private static final String READ_TOPIC = "read:" + TOPIC;

    @Test
    void shouldStreamASingleQueue()
    {
        startBroker(Source.OWN_STREAM);
        final Host host = new Host();
        final Reader reader = host.subscribe((subscription) -> subscription.queue(2));
        flow(SETTLE_MS, 8, (i) -> own(2, "m" + i));
        host.resetCounts();

        flow(100, 8, (i) -> own(2, "m" + i));

        reader.assertReceived(sent);
        assertEquals(List.of(0, 800), List.of(host.pulledMessages, host.ownMessages));
    }

    @Test
    void shouldStreamFewMessagesIfTheyAreLong()
    {
        clientSettings = clientSettings.andThen((ctx) -> ctx.maxMessageLengthBytes(4_096));
        startBroker(Source.OWN_STREAM, (ctx) -> ctx.set(BrokerContext.MAX_MESSAGE_LENGTH, 4_096)
            .journal().set(JournalContext.SEGMENT_LENGTH, 1024 * 1024));
        final Host host = new Host();
        final Reader reader = host.subscribe();
        flow(SETTLE_MS, 1, (i) -> own(2, i + "x".repeat(2_048)));
        host.resetCounts();

        flow(100, 1, (i) -> own(2, i + "x".repeat(2_048)));

        reader.assertReceived(sent);
        assertEquals(List.of(0, 100), List.of(host.pulledMessages, host.ownMessages));
    }

    @Test
    void shouldSendAMemberOnlyExcerptsWithItsQueues()
    {
        startBroker(Source.OWN_STREAM);
        final List<Host> members = List.of(new Host(), new Host());
        members.forEach((host) -> host.subscribe((subscription) -> subscription.group("g")));
        flow(3 * SETTLE_MS, 8, this::keyed);
        members.forEach(Host::resetCounts);
        final long position = node.broker().commitPosition();

        flow(100, 16, (i) -> own(i / 4 % QUEUES, i + "x".repeat(200)));

        final long logBytes = node.broker().commitPosition() - position;
        for (final Host host : members)
        {
            assertEquals(List.of(0, 800), List.of(host.pulledMessages, host.ownMessages));
            assertTrue(host.blockBytes < logBytes * 0.6, host.blockBytes + " of " + logBytes);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "WINDOW")
    void shouldCarryNoByteOfAnotherTopicOrOfMetadata(final Source source)
    {
        startBroker(source);
        allow(READ_TOPIC, Quotas.NONE);
        listen();
        final Host host = new Host().as(TestIdentities.ANN);
        final Reader reader = host.subscribe(source, identity());
        final TransactionPublisher transactions =
            node.client.addTransactionPublisher(TOPIC, node.name, "shop", new Undecided());
        transactions.awaitConnected(TIMEOUT);
        settle(source, host);
        blockObserver = (block) ->
        {
            assertFalse(block.getStringWithoutLengthAscii(0, block.capacity()).contains("secret"));
            for (int record = 0; record < block.capacity(); record += RecordLayout.length(block, record))
            {
                final int type = RecordLayout.type(block, record);
                assertTrue(RecordType.MESSAGE == type || RecordType.isBatch(type), "type " + type);
            }
        };

        for (int round = 0; round < 8; round++)
        {
            final int period = 3 + round;
            allow(READ_TOPIC + " write:secret" + round, Quotas.NONE);
            node.send(message(0, "secret timer").delayMs(3_600_000));
            assertTrue(transactions.prepare(message(0, "secret half")) > 0 && transactions.awaitAnswers(TIMEOUT));
            // Messages of equal length and other attributes are packed.
            flow(10, 12, (i) -> 0 == i % period ? foreign(i) : keyed(i));
            flow(10, 12, (i) -> 0 == i % period ? message(0, "secret").topic(other) : own(0, "%06d".formatted(i)));
            flow(2, 12, this::foreign);
        }

        reader.assertReceived(sent);
        assertEquals(0, host.pulledMessages);
    }

    @ParameterizedTest
    @EnumSource
    void shouldBringARecordThatIsLongerThanABlock(final Source source)
    {
        final int length = BlockLayout.MAX_LENGTH + 1_000;
        clientSettings = clientSettings.andThen((ctx) -> ctx.maxMessageLengthBytes(2 * length));
        startBroker(source, (ctx) -> ctx.set(BrokerContext.MAX_MESSAGE_LENGTH, 2 * length)
            .journal().set(JournalContext.SEGMENT_LENGTH, 1024 * 1024));
        final Host host = new Host();
        host.subscribe(source, identity());
        settle(source, host);

        // The last one has no successor that would show the gap.
        for (final int bodyLength : new int[]{length - 1_120, length - 1_096, length - 1_088, length, length + 1})
        {
            flow(2, 8, this::keyed);
            flow(1, 1, (_) -> own(1, "x".repeat(bodyLength)));
            passMs(20);
            host.readers.forEach((reader) -> assertEquals(sent.size(), reader.bodies.size()));
            settle(source, host);
        }

        host.readers.forEach((reader) -> reader.assertReceived(sent));
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheOtherQueuesInTheirSourceAtALongRecord(final Source source)
    {
        final int length = BlockLayout.MAX_LENGTH + 1_000;
        clientSettings = clientSettings.andThen((ctx) -> ctx.maxMessageLengthBytes(2 * length));
        startBroker(source, (ctx) -> ctx.set(BrokerContext.MAX_MESSAGE_LENGTH, 2 * length)
            .journal().set(JournalContext.SEGMENT_LENGTH, 1024 * 1024));
        final Host host = new Host();
        host.subscribe(source, identity());
        settle(source, host);

        flow(1, 1, (_) -> own(1, "x".repeat(length)));
        flow(20, 8, (i) -> own(0, "m" + i));

        assertTrue(host.readsOnly(source));
        assertTrue(host.pulledMessages <= host.readers.size(), "pulled: " + host.pulledMessages);
        host.readers.forEach((reader) -> reader.assertReceived(sent));
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeliverNothingThatFollowsTheLossOfThePermission(final Source source)
    {
        startBroker(source);
        final Host host = new Host();
        host.subscribe(source, identity());
        settle(source, host);
        final List<String> before = List.copyOf(sent);

        overtake(host, () -> node.administer((admin) -> admin.alterTopic(TOPIC, QUEUES, QUEUES, Permission.WRITE)));

        host.readers.forEach((reader) -> reader.assertReceived(before));
        node.administer((admin) -> admin.alterTopic(TOPIC, QUEUES, QUEUES, Permission.READ_WRITE));
        host.readers.forEach((reader) -> reader.assertReceived(sent));
    }

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "WINDOW")
    void shouldDeliverNothingThatFollowsTheLossOfTheRight(final Source source)
    {
        startBroker(source);
        allow(READ_TOPIC, Quotas.NONE);
        final Host host = new Host().as(TestIdentities.ANN);
        host.subscribe(source, identity());
        settle(source, host);
        final List<String> before = List.copyOf(sent);
        host.resetCounts();

        overtake(host, () -> allow("read:" + OTHER, Quotas.NONE));

        host.readers.forEach((reader) -> reader.assertReceived(before));
        assertEquals(0, host.pulledMessages + host.ownMessages + host.processMessages);
        host.readers.forEach((reader) -> assertEquals(ErrorCode.ACCESS_DENIED, reader.subscriber.fault()));
    }

    /** A reset removes the members, so that the group and its leases can be deleted. */
    @ParameterizedTest
    @EnumSource
    void shouldDeliverNothingThatFollowsTheLossOfTheLease(final Source source)
    {
        startBroker(source);
        final Host host = new Host();
        final Reader reader = host.subscribe(source, (subscription) -> subscription.group("g"));
        settle(source, host);
        final int pullCount = host.pullCount;
        final List<Boolean> followsNewPull = new ArrayList<>();
        reader.handler = (_) -> followsNewPull.add(host.pullCount > pullCount);

        overtake(host, () -> node.administer((admin) ->
        {
            admin.resetOffsets("g", TOPIC, 0);
            admin.deleteGroup("g");
        }));

        await(() -> !followsNewPull.isEmpty());
        assertTrue(followsNewPull.getFirst());
    }

    @ParameterizedTest
    @EnumSource
    void shouldShowTheLagOfAReaderThatTakesNoMessages(final Source source)
    {
        startBroker(source);
        final Host host = new Host();
        final Reader reader = host.subscribe(source, identity());
        settle(source, host);
        passMs(300);

        reader.limit = 0;
        flow(50, 8, this::keyed);
        passMs(2_500);

        assertEquals(400, lagAtBroker(host));
        assertTrue(reader.lag() > 0);
        reader.limit = 100;
        reader.assertReceived(sent);
        passMs(2_500);
        assertEquals(List.of(0L, 0L), List.of(reader.lag(), lagAtBroker(host)));
    }

    @ParameterizedTest
    @EnumSource
    void shouldShowTheLagOfAFrozenReader(final Source source)
    {
        sessionTimeoutMs = 10_000;
        startBroker(source, (ctx) -> ctx.set(BrokerContext.SESSION_TIMEOUT, TimeUnit.SECONDS.toNanos(10))
            .set(BrokerContext.SLOW_CLIENT_TIMEOUT, TimeUnit.SECONDS.toNanos(10)));
        final Host host = new Host();
        final Reader reader = host.subscribe(source, identity());
        settle(source, host);
        passMs(1_200);

        reader.isFrozen = true;
        flow(50, 8, this::keyed);
        passMs(2_500);

        // The broker's samples may take the first burst for handled.
        assertEquals(400, lagAtBroker(host), 8);
    }

    @ParameterizedTest
    @EnumSource(names = {"OWN_STREAM", "PROCESS_STREAM"})
    void shouldBoundTheBytesInFlightByTheCredit(final Source source)
    {
        final int creditBytes = 4_096;
        startBroker(source);
        final Host host = new Host();
        host.subscribe((subscription) -> subscription.creditBytes(creditBytes));
        if (Source.PROCESS_STREAM == source)
        {
            host.subscribe((subscription) -> subscription.creditBytes(creditBytes));
        }
        settle(source, host);
        host.resetCounts();

        host.readers.forEach((reader) -> reader.limit = 0);
        flow(100, 8, (i) -> own(i % QUEUES, i + "x".repeat(100)));

        // The last record, here a batch of eight messages, may exceed the credit.
        assertTrue(host.blockBytes > 0 && host.blockBytes < QUEUES * creditBytes + 2_048, "sent " + host.blockBytes);
        host.readers.forEach((reader) -> reader.limit = 100);
        host.readers.forEach((reader) -> reader.assertReceived(sent));
    }

    /** The marks of a stream that is behind are rare. Each duration leaves the last one at another time. */
    @ParameterizedTest
    @ValueSource(ints = {600, 610, 620, 630, 640})
    void shouldWakeAReaderThatHasJustMovedToTheWindow(final int durationMs)
    {
        startBroker(Source.WINDOW);
        final Host host = new Host();
        final Reader reader = host.subscribe(Source.WINDOW, (subscription) -> subscription.creditBytes(4_096));
        reader.limit = 1_000;
        host.member.intervalMs = 12;
        flow(durationMs, 8, (i) -> own(i % QUEUES, i + "x".repeat(200)));
        assertEquals(0, host.count(Source.WINDOW));
        host.member.intervalMs = 0;
        await(() -> host.readsOnly(Source.WINDOW) && sent.size() == reader.bodies.size());

        reader.limit = 0;
        flow(1, 1, this::keyed);

        assertEquals(1, reader.lag());
    }

    @Test
    void shouldKeepTheRestOfABlockForAFullLink()
    {
        startBroker(Source.OWN_STREAM);
        final Host[] hosts = {new Host(), new Host()};
        final Reader stopped = hosts[0].subscribe((subscription) -> subscription.creditBytes(1 << 20));
        hosts[1].subscribe();
        settle(Source.OWN_STREAM, hosts);

        stopped.limit = 0;
        flow(60, 4, (i) -> own(i % QUEUES, "%5d".formatted(i).repeat(300)));
        assertTrue(hosts[0].ownMessages < hosts[1].ownMessages);
        stopped.limit = 100;

        stopped.assertReceived(sent);
        assertEquals(0, hosts[0].pulledMessages);
    }

    /** A simulated link allocates for each frame that the client sends, so the count is not 0. */
    @ParameterizedTest
    @EnumSource
    void shouldAllocateNothingForAMessage(final Source source)
    {
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        startBroker(source);
        final Host host = new Host();
        host.subscribe(source, identity());
        settle(source, host);
        final long[] countAndBytes = new long[2];
        host.readers.forEach((reader) -> reader.handler = (_) -> countAndBytes[0]++);
        host.member.duties.replaceAll((duty) -> () ->
        {
            final long before = threads.getCurrentThreadAllocatedBytes();
            final int workCount = duty.getAsInt();
            countAndBytes[1] += threads.getCurrentThreadAllocatedBytes() - before;
            return workCount;
        });

        flow(500, 30, this::keyed);

        assertEquals(15_000L * host.readers.size(), countAndBytes[0]);
        assertTrue(countAndBytes[1] < 8 * countAndBytes[0], "allocated " + countAndBytes[1]);
    }

    /** The messages after a change reach a host in the window or the shared stream before its frames do. */
    private void overtake(final Host host, final Runnable change)
    {
        network.limitRate(host.member.address, 1_000);
        change.run();
        passMs(25);
        flow(2, 4, this::keyed);
        network.limitRate(host.member.address, 0);
    }

    private static final class Undecided implements TransactionHandler
    {
        @Override
        public TransactionDecision onPrepared(final long sequence, final long transactionId)
        {
            return TransactionDecision.UNKNOWN;
        }

        @Override
        public void onFailure(final long sequence, final ErrorCode status)
        {
            fail(status.label());
        }

        @Override
        public TransactionDecision onCheck(final TransactionInfo transaction, final RecordView message)
        {
            return TransactionDecision.UNKNOWN;
        }
    }
}
