package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupDeleteEncoder;
import io.perigee.protocol.Permission;
import io.perigee.protocol.SendAckDecoder;
import io.perigee.protocol.TopicDeleteEncoder;
import io.perigee.protocol.access.Identity;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The limits of waiting messages, and the cures for a disk that they have filled. */
class WaitingSpaceTest extends AccessFixture
{
    private static final int RECORD_LENGTH = 1_000;
    private static final int SENDER_LENGTH = 16;
    private static final String BODY = "x".repeat(RECORD_LENGTH - RecordLayout.maxRecordLength(SENDER_LENGTH));
    private static final long DISK_LENGTH = 2_000_000;

    @Override
    BrokerContext configure(final BrokerContext ctx)
    {
        ctx.journal().set(JournalContext.RETENTION_INTERVAL, SECOND_NS / 200)
            .set(JournalContext.DISK_DELETE_PERCENT, 85);
        return ctx.set(BrokerContext.CHECKPOINT_INTERVAL, SECOND_NS / 50);
    }

    @Test
    void shouldLimitTheBrokerAndEachUserAcrossARestart()
    {
        limit(4 * RECORD_LENGTH);
        allow(ORDINARY);
        assertEquals(2, delayUntil(ErrorCode.TOO_MUCH_WAITING, TestIdentities.ANN).size());

        restart(false);
        assertEquals(0, delayUntil(ErrorCode.TOO_MUCH_WAITING, TestIdentities.ANN).size());
        assertEquals(2, delayUntil(ErrorCode.TOO_MUCH_WAITING, TestIdentities.ADMIN).size());
        assertEquals(ErrorCode.TOO_MUCH_WAITING, new TestTransactions(fixture, "shop").prepare("m", null));
        expect(ErrorCode.OK, TestIdentities.ANN, (ann) -> ann.send(1, 0, "m"));

        fixture.pause(70 * SECOND_NS);
        fixture.pass(SECOND_NS);
        assertEquals(2, delayUntil(ErrorCode.TOO_MUCH_WAITING, TestIdentities.ANN).size());
    }

    @Test
    void shouldAllowAQuarterOfTheDisk()
    {
        fixture.storage.capacityBytes(DISK_LENGTH);
        assertEquals(500, delayUntil(ErrorCode.TOO_MUCH_WAITING, TestIdentities.ADMIN).size());
    }

    @Test
    void shouldFreeAFullDiskByDeletingTheTopic()
    {
        fillDisk();
        expect(ErrorCode.OK, TestIdentities.ADMIN,
            (admin) -> admin.send(admin.begin(new TopicDeleteEncoder()).topicName("orders")));
        expectSpace();
    }

    @Test
    void shouldCountAWaitingMessageBesideTheRecallOfADeletedOne()
    {
        final AccessClient admin =
            expect(ErrorCode.OK, TestIdentities.ADMIN, (client) -> client.sendDelayed(1, "m", Delay.AFTER, 9_000));
        admin.recall(1, admin.field("queueOffset"), admin.field("position"));
        admin.sendDelayed(2, "m", Delay.AFTER, 9_000);
        admin.deleteTopic("orders");

        assertEquals(ErrorCode.OK, admin.status());
        assertEquals(1, fixture.broker().monitor().delayedMessages());
    }

    @Test
    void shouldFreeAFullDiskByRecalls()
    {
        final List<long[]> sent = fillDisk();
        final TestClient admin = TestClient.connected(fixture, Lane.REQUEST);
        for (final long[] message : sent.subList(1, sent.size()))
        {
            admin.recall(1, message[0], message[1]);
            assertEquals(ErrorCode.OK, ErrorCode.of(ack(admin).status()));
        }
        expectSpace();

        restart(false);
        fixture.pause(70 * SECOND_NS);
        fixture.pass(60 * SECOND_NS);
        assertEquals(1, messageCount(1));
        assertEquals(0, fixture.broker().monitor().delayedMessages());
    }

    @Test
    void shouldAlterDeleteAGroupAndDrainOnADiskWithoutAFreeByte()
    {
        expect(ErrorCode.OK, TestIdentities.ADMIN, (member) -> member.joinGroup("risk")).link().close();
        fillDisk();
        fixture.storage.capacityBytes(fixture.storage.usedSpaceBytes(Path.of("/data")));
        fixture.pass(SECOND_NS);
        expect(ErrorCode.STORAGE_FULL, TestIdentities.ADMIN, (admin) -> admin.send(2, 0, BODY));

        expect(ErrorCode.OK, TestIdentities.ADMIN, (admin) -> admin.alterTopic("orders", 0, 0, Permission.READ));
        expect(ErrorCode.TOPIC_NOT_WRITABLE, TestIdentities.ADMIN, (admin) -> admin.send(1, 0, "m"));
        expect(ErrorCode.OK, TestIdentities.ADMIN,
            (admin) -> admin.send(admin.begin(new GroupDeleteEncoder()).groupName("risk")));
        expect(ErrorCode.GROUP_NOT_FOUND, TestIdentities.ADMIN,
            (admin) -> admin.send(admin.begin(new GroupDeleteEncoder()).groupName("risk")));
        expect(ErrorCode.OK, TestIdentities.ADMIN, (admin) -> admin.alterBroker(Permission.READ));
        expect(ErrorCode.BROKER_DRAINED, TestIdentities.ADMIN, (admin) -> admin.send(2, 0, "m"));

        fixture.storage.capacityBytes(2 * DISK_LENGTH);
        fixture.errors.removeIf((error) -> JournalException.Kind.FULL == ((JournalException)error).kind());
    }

    private void limit(final long lengthBytes)
    {
        settings = (ctx) -> ctx.set(BrokerContext.MAX_WAITING_LENGTH, lengthBytes);
        restart(true);
    }

    private List<long[]> fillDisk()
    {
        limit(DISK_LENGTH);
        fixture.storage.capacityBytes(DISK_LENGTH);
        return delayUntil(ErrorCode.STORAGE_FULL, TestIdentities.ADMIN);
    }

    private void expectSpace()
    {
        fixture.pass(10 * SECOND_NS);
        expect(ErrorCode.OK, TestIdentities.ADMIN, (admin) -> admin.send(2, 0, "m"));
        fixture.errors.removeIf((error) -> JournalException.Kind.FULL == ((JournalException)error).kind());
    }

    /** Returns the due time and position of each message before the refusal. */
    private List<long[]> delayUntil(final ErrorCode refusal, final Identity identity)
    {
        use(identity);
        final TestClient client = TestClient.connected(fixture, Lane.REQUEST);
        final List<long[]> sent = new ArrayList<>();
        while (true)
        {
            client.sendDelayed(1, BODY, Delay.AFTER, 60_000);
            final SendAckDecoder.ResultsDecoder ack = ack(client);
            if (ErrorCode.OK.status() != ack.status())
            {
                assertEquals(refusal, ErrorCode.of(ack.status()));
                return sent;
            }
            sent.add(new long[] {ack.queueOffset(), ack.position()});
        }
    }

    private SendAckDecoder.ResultsDecoder ack(final TestClient client)
    {
        fixture.cycle(SECOND_NS / 1_000);
        return new SendAckDecoder().wrapAndApplyHeader(client.reply(), 0, client.replyHeader()).results().next();
    }
}
