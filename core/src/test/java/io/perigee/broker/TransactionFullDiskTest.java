package io.perigee.broker;

import io.perigee.broker.config.FlushMode;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.transport.Lane;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The disk is full, and the open transactions are longer than all space that the log has left. */
class TransactionFullDiskTest
{
    private final BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC);
    private final TestTransactions shop = new TestTransactions(fixture, "shop");
    private final TestTransactions bank = new TestTransactions(fixture, "bank");
    private final TestClient member = TestClient.connected(fixture, Lane.REQUEST);
    private final GroupReplyDecoder joined = new GroupReplyDecoder();

    @BeforeEach
    void commitUntilTheDiskIsFull()
    {
        member.joinGroup("desk");
        joined.wrapAndApplyHeader(new UnsafeBuffer(member.reply()), 0, member.replyHeader());
        bank.open("x".repeat(1_200));
        final List<Long> ids = new ArrayList<>();
        for (int i = 0; i < 300; i++)
        {
            ids.add(shop.open("x".repeat(i < 250 ? 1_100 : 1)));
        }
        fixture.storage.capacityBytes(fixture.storage.usedSpaceBytes(Path.of("/data")));
        assertTrue(ids.stream().map(shop::commit).toList().contains(ErrorCode.STORAGE_FULL));
    }

    @AfterEach
    void close()
    {
        fixture.close();
        assertEquals(List.of(), fixture.terminations);
    }

    @Test
    void shouldLeaveRoomForOffsets()
    {
        for (int offset = 1; offset < 50; offset++)
        {
            member.commitOffset(joined.groupId(), joined.generation(), offset, true);
            assertEquals(ErrorCode.OK.status(),
                new OffsetReplyDecoder().wrapAndApplyHeader(member.reply(), 0, member.replyHeader()).status());
        }
    }

    @Test
    void shouldCheckAgainIfTheAnswerToTheLastCheckIsRefused()
    {
        for (int i = 0; i < 15; i++)
        {
            fixture.pause(SECONDS.toNanos(31));
            assertEquals(List.of(bank.id), bank.takeChecks());
        }
        assertEquals(ErrorCode.STORAGE_FULL, bank.commit(bank.id));
        fixture.storage.capacityBytes(Long.MAX_VALUE);
        fixture.pass(SECONDS.toNanos(31));

        assertEquals(List.of(bank.id), bank.takeChecks());
    }
}
