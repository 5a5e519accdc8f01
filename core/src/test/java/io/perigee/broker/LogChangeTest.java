package io.perigee.broker;

import io.perigee.broker.config.FlushMode;
import io.perigee.journal.inspect.InspectionListener;
import io.perigee.journal.inspect.JournalBackup;
import io.perigee.protocol.ConnectReplyDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.PullEndDecoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.transport.Lane;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.List;

import static io.perigee.journal.JournalContext.DIRECTORY;
import static io.perigee.journal.JournalContext.NEW_LOG_ID;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

/**
 * What consumers are answered whose positions belong to another log, or to a time before a reset.
 */
class LogChangeTest
{
    private static final Path DATA = Path.of("/data");
    private static final Path BACKUP = Path.of("/backup");
    private static final int COMMITTED = 1;
    private static final long MUCH_CREDIT = 1 << 20;
    private static final long EARLIEST = -1;
    private static final long LATEST = -2;

    private Path directory = DATA;
    private long newLogId = 1;
    private long positionTerm;
    private final BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC, (ctx) ->
        ctx.journal().set(DIRECTORY, directory).set(NEW_LOG_ID, newLogId));
    private TestClient client = TestClient.connected(fixture, Lane.REQUEST);

    @AfterEach
    void shouldHaveMetNoError()
    {
        fixture.close();
        assertEquals(0, fixture.errors.size(), fixture.errors::toString);
    }

    @Test
    void shouldNameItsLogOnBothLanes()
    {
        for (final Lane lane : List.of(Lane.REQUEST, Lane.DELIVERY))
        {
            final TestClient other = new TestClient(fixture, lane);
            other.connect(lane, 8);
            final ConnectReplyDecoder reply = new ConnectReplyDecoder();
            reply.wrapAndApplyHeader(other.reply(), 0, other.replyHeader());
            assertEquals(1, reply.logId());
        }
    }

    @Test
    void shouldSendReadersOfTheRestoredLogBackToItsBranch()
    {
        send(10);
        new JournalBackup(fixture.storage, DATA, BACKUP, InspectionListener.NONE).run();
        final long sharedTerm = fixture.broker().term();
        restart(DATA, 2);
        send(10);
        final long lostTerm = fixture.broker().term();
        restart(BACKUP, 3);
        assertEquals(3, fixture.broker().logId());
        assertEquals(lostTerm, fixture.broker().term(), "the number of the term does not tell the logs apart");
        send(15);

        assertEnd(ErrorCode.OFFSET_MOVED, 10, pullEnd(1, 20, lostTerm));
        assertEnd(ErrorCode.OFFSET_MOVED, 10, pullEnd(1, 12, sharedTerm));
        assertEnd(ErrorCode.OFFSET_MOVED, 10, pullEnd(1, 12, 0));
        assertGoesOn(1, 10, sharedTerm);
        assertGoesOn(1, 5, sharedTerm);
        assertGoesOn(1, 5, 0);
        assertGoesOn(3, 12, lostTerm);
    }

    @Test
    void shouldSendBackReaderThatPassedReplacedMessages()
    {
        send(10);
        final long term = fixture.broker().term();
        restart(DATA, 2);
        send(10);

        positionTerm = term;
        assertEnd(ErrorCode.OFFSET_MOVED, 10, pullEnd(1, 20, 0));
        assertGoesOn(1, 10, 0);
        assertGoesOn(1, 5, 0);
        positionTerm = fixture.broker().term();
        assertGoesOn(1, 15, 0);
    }

    @Test
    void shouldNotLetReadersOfAnUnrelatedLogGoOn()
    {
        send(10);
        final long term = fixture.broker().term();
        restart(Path.of("/other"), 2);
        send(20);

        assertEquals(term, fixture.broker().term());
        assertEnd(ErrorCode.LOG_CHANGED, 0, pullEnd(1, 10, term));
        assertEnd(ErrorCode.LOG_CHANGED, 0, pullEnd(1, 0, 0));
        assertGoesOn(1, EARLIEST, 0);
        assertGoesOn(0, 10, term);
    }

    @Test
    void shouldRefuseCommitsOfAnotherLogAndPastTheEnd()
    {
        send(10);
        final GroupReplyDecoder joined = join();
        client.logId = 5;
        assertCommit(ErrorCode.LOG_CHANGED, joined, 5);
        client.logId = 1;
        assertCommit(ErrorCode.OFFSET_TOO_LARGE, joined, 11);
        assertCommit(ErrorCode.OFFSET_TOO_SMALL, joined, -1);
        assertCommit(ErrorCode.OK, joined, 10);
        assertEquals(10, committed(joined.groupId()).queueOffset());
    }

    @Test
    void shouldResetAGroupForGood()
    {
        send(10);
        final int groupId = join().groupId();
        final TestClient member = client;
        client = TestClient.connected(fixture, Lane.REQUEST);

        client.resetOffset(groupId + 1, 3, true);
        assertEquals(ErrorCode.GROUP_NOT_FOUND.status(), offsetReply().status());
        assertEquals(10, reset(groupId, 11, false).queueOffset());
        assertEquals(10, reset(groupId, LATEST, false).queueOffset());
        assertEquals(0, reset(groupId, EARLIEST, false).queueOffset());
        final OffsetReplyDecoder last = reset(groupId, 4, true);
        assertEquals(4, last.queueOffset());
        assertEquals(4, last.resetEpoch());
        assertEquals(ErrorCode.OFFSETS_RESET.status(), member.closeStatus());

        client.resetEpoch = 3;
        final GroupReplyDecoder joined = join();
        assertCommit(ErrorCode.OFFSETS_RESET, joined, 9);
        client.resetEpoch = 4;
        assertCommit(ErrorCode.OK, joined, 5);
        restart(DATA, 2);
        assertEquals(5, committed(groupId).queueOffset());
        assertEquals(4, committed(groupId).resetEpoch());
        assertEquals(2, reset(groupId, 2, true).queueOffset());
        fixture.killAndStart();
        client = TestClient.connected(fixture, Lane.REQUEST);
        assertEquals(2, committed(groupId).queueOffset());
    }

    private void restart(final Path newDirectory, final long logId)
    {
        fixture.stop();
        directory = newDirectory;
        newLogId = logId;
        fixture.start();
        client = TestClient.connected(fixture, Lane.REQUEST);
    }

    private void send(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            client.send(1, 0, "message " + i);
            client.reply();
        }
    }

    private GroupReplyDecoder join()
    {
        client.joinGroup("desk");
        final GroupReplyDecoder reply = new GroupReplyDecoder();
        reply.wrapAndApplyHeader(client.reply(), 0, client.replyHeader());
        assertEquals(ErrorCode.OK.status(), reply.status());
        return reply;
    }

    private void assertCommit(final ErrorCode expected, final GroupReplyDecoder joined, final long queueOffset)
    {
        client.commitOffset(joined.groupId(), joined.generation(), queueOffset, true);
        assertEquals(expected.status(), offsetReply().status());
    }

    private OffsetReplyDecoder committed(final int groupId)
    {
        client.queryOffset(groupId, COMMITTED);
        return offsetReply();
    }

    private OffsetReplyDecoder reset(final int groupId, final long queueOffset, final boolean isLast)
    {
        client.resetOffset(groupId, queueOffset, isLast);
        final OffsetReplyDecoder reply = offsetReply();
        assertEquals(ErrorCode.OK.status(), reply.status());
        return reply;
    }

    private OffsetReplyDecoder offsetReply()
    {
        return new OffsetReplyDecoder().wrapAndApplyHeader(client.reply(), 0, client.replyHeader());
    }

    private PullEndDecoder pullEnd(final long logId, final long queueOffset, final long lastTerm)
    {
        final TestClient consumer = TestClient.connected(fixture, Lane.DELIVERY);
        final MutableDirectBuffer frame = pull(consumer, logId, queueOffset, lastTerm);
        assertEquals(PullEndDecoder.TEMPLATE_ID, consumer.templateId(frame));
        return new PullEndDecoder().wrapAndApplyHeader(frame, 0, consumer.replyHeader());
    }

    private static void assertEnd(final ErrorCode status, final long nextOffset, final PullEndDecoder end)
    {
        assertEquals(status.status(), end.status());
        assertEquals(nextOffset, end.nextQueueOffset());
    }

    private void assertGoesOn(final long logId, final long queueOffset, final long lastTerm)
    {
        final TestClient consumer = TestClient.connected(fixture, Lane.DELIVERY);
        final MutableDirectBuffer frame = pull(consumer, logId, queueOffset, lastTerm);
        assertEquals(RecordsDecoder.TEMPLATE_ID, consumer.templateId(frame));
        final RecordsDecoder records = new RecordsDecoder().wrapAndApplyHeader(frame, 0, consumer.replyHeader());
        assertNotEquals(0, records.recordCount());
        assertEquals(Math.max(0, queueOffset), records.nextQueueOffset() - records.recordCount());
    }

    private MutableDirectBuffer pull(
        final TestClient consumer, final long logId, final long queueOffset, final long lastTerm)
    {
        consumer.logId = logId;
        consumer.positionTerm = positionTerm;
        consumer.pull(1, queueOffset, lastTerm, MUCH_CREDIT);
        return consumer.reply();
    }
}
