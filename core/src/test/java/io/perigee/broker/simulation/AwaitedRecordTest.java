package io.perigee.broker.simulation;

import io.perigee.broker.LogAccess;
import io.perigee.client.PerigeeException;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Obstacle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Records that are damaged at every replica, and that wait for the restore of their file. */
class AwaitedRecordTest extends WaitingFixture
{
    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    void shouldDeliverADelayedMessageAfterARestore(final boolean isRaft, final boolean isIndexLost)
    {
        start(isRaft);
        send("second", 4_100);
        final long position = send("first", 4_000);
        fill(3);
        flipEverywhere(position + 97);
        if (isIndexLost)
        {
            restartWithout(DirectoryLayout.TIMERS);
        }

        expect("second");
        awaitWait();
        send("third", 100);
        expect("second", "third");

        flipEverywhere(position + 97);
        expect("second", "third", "first");
        assertNoWait();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDropADelayedMessageOnlyWhenItIsGivenUp(final boolean isRaft)
    {
        start(isRaft);
        send("kept", 3_600_000);
        final long position = send("lost", 4_000);
        send("next", 4_100);
        fill(3);
        flipEverywhere(position + 97);
        expect("next");
        awaitWait();
        assertEquals(List.of(), errors);
        if (isRaft)
        {
            // A member gives up only the records that it has met, and any member may lead after the next start.
            restartWithout(DirectoryLayout.TIMERS);
            set.pass(5 * SECOND_NS);
        }

        giveUp();
        assertTrue(errors.toString().contains("lost: the record at position " + position), errors::toString);
        restartWithout(DirectoryLayout.TIMERS);
        send("last", 100);
        expect("next", "last");
        assertNoWait();
    }

    @Test
    void shouldAwaitLaterDamageBetweenManyRecordsThatWereGivenUp()
    {
        start(false);
        final List<Long> lost = new ArrayList<>(List.of(send("lost", 30_000)));
        final long between = send("between", 90_000);
        IntStream.range(0, 300).forEach((i) -> lost.add(send("lost", 30_000)));
        send("next", 30_100);
        fill(3);
        lost.forEach((position) -> flipEverywhere(position + 97));
        set.replicas.forEach((replica) -> lost.forEach(LogAccess.of(replica.broker()).repairs()::awaitRestore));
        giveUp();
        set.pass(30 * SECOND_NS);
        expect("next");

        flipEverywhere(between + 97);
        set.pass(60 * SECOND_NS);
        assertEquals(List.of(Obstacle.REPAIRING), client.admin().describeReplica().obstacles());
        flipEverywhere(between + 97);
        expect("next", "between");
    }

    /** One bit separates the type of a timer from that of a message. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAwaitOnlyDamageThatMayBeATimer(final boolean isTimer)
    {
        start(false);
        send("first", 4_000);
        final long position = send("damaged", isTimer ? 4_000 : 0);
        send("last", 4_000);
        fill(3);
        set.replicas.forEach((replica) ->
            replica.storage.flipBit(replica.log().segment(0), position + (isTimer ? RecordLayout.TYPE_OFFSET : 97), 4));
        restartWithout(DirectoryLayout.TIMERS);

        expectAfterLost("first", "last");
        set.pass(3 * SECOND_NS);
        assertEquals(isTimer, client.admin().describeReplica().obstacles().contains(Obstacle.REPAIRING));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepATransactionOpenUntilARestoreOrARollback(final boolean isRaft)
    {
        start(isRaft);
        final long restored = prepare("restored");
        final long restoredId = transactionId;
        final long rolledBack = prepare("rolled back");
        fill(3);
        flipEverywhere(restored + 97);
        flipEverywhere(rolledBack + 97);
        assertAwaited(() -> client.admin().endTransaction(restoredId, true));
        awaitWait();

        flipEverywhere(restored + 97);
        set.pass(3 * SECOND_NS);
        client.admin().endTransaction(restoredId, true);
        expect("restored");

        assertAwaited(() -> client.admin().endTransaction(transactionId, true));
        client.admin().endTransaction(transactionId, false);
        assertNoWait();
    }

    @Test
    void shouldRepairEveryLostRecordOfAFileThatOneMemberHasRestored()
    {
        start(true);
        final long awaited = prepare("awaited");
        final long awaitedId = transactionId;
        prepare("between");
        final long lost = prepare("lost");
        fill(3);
        flipEverywhere(awaited + 97);
        flipEverywhere(lost + 97);
        set.replicas.forEach((replica) -> LogAccess.of(replica.broker()).repairs().request(lost));
        assertAwaited(() -> client.admin().endTransaction(awaitedId, true));
        awaitWait();

        final SimulatedReplica follower = set.replicas.stream()
            .filter((replica) -> !replica.notices.toString().contains("restore that file")).findFirst().orElseThrow();
        flip(follower, awaited + 97);
        flip(follower, lost + 97);
        set.await(() -> set.replicas.stream().anyMatch((replica) ->
            replica.notices.toString().contains("repaired the log from position " + lost)), "there is no repair");
        client.admin().endTransaction(transactionId, true);
        expect("lost");
    }

    @Test
    void shouldFailASearchInAnIndexThatWasRebuiltOverDamage()
    {
        start(false);
        final long position = send("lost", 0);
        fill(3);
        final long laterMs = 1_800_000_000_000L + TimeUnit.NANOSECONDS.toMillis(set.simulation.nowNs());
        send("later", 0);
        flipEverywhere(position + 97);
        restartWithout(DirectoryLayout.KEY_INDEX);
        set.pass(5 * SECOND_NS);

        assertAwaited(() -> count("lost", 0));
        assertEquals(1, count("later", laterMs));
        giveUp();
        assertEquals(0, count("lost", 0));
    }

    private int count(final String key, final long fromMs)
    {
        return client.admin().queryMessage(TOPIC, key, 8, fromMs, Long.MAX_VALUE).messages().size();
    }

    /** A second flip restores the files. */
    private void flipEverywhere(final long position)
    {
        set.replicas.forEach((replica) -> flip(replica, position));
    }

    private void restartWithout(final String directory)
    {
        set.replicas.forEach(ReplicationFixture::stop);
        for (final SimulatedReplica replica : set.replicas)
        {
            lose(replica, directory);
            replica.isHeld = false;
        }
        set.await(() -> set.replicas.stream().allMatch(SimulatedReplica::isReady), "a replica does not start");
    }

    private void awaitWait()
    {
        set.await(() -> set.replicas.stream().anyMatch((replica) ->
            replica.notices.toString().contains("restore that file from a backup")), "there is no report");
        assertEquals(List.of(Obstacle.REPAIRING), client.admin().describeReplica().obstacles());
    }

    private void assertNoWait()
    {
        set.pass(5 * SECOND_NS);
        assertEquals(List.of(), client.admin().describeReplica().obstacles());
    }

    private static void assertAwaited(final Executable call)
    {
        assertEquals(ErrorCode.RECORD_AWAITED, assertThrows(PerigeeException.class, call).code());
    }
}
