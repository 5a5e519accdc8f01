package io.perigee.broker.simulation;

import io.perigee.journal.JournalContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** Only the writer of the log can move the waiting messages that keep the segments of the other replicas. */
class UnequalDisksTest extends WaitingFixture
{
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldMoveADelayedMessageForSmallerDisks(final boolean isRaft)
    {
        start(isRaft);
        set.replicas.stream().filter((replica) -> writer != replica)
            .forEach((replica) -> replica.storage.capacityBytes(24L * SEGMENT_LENGTH));
        send("delayed", 12_000);

        fill(40);
        assertEquals(writer.endPosition(), other.endPosition());
        expect("delayed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldTakeTheMovedMessagesIntoTheReserveOfADisk(final boolean isRaft)
    {
        start(isRaft);
        send("delayed", 60_000);
        fill(12);
        other.storage.capacityBytes(other.storage.usedSpaceBytes(SimulatedReplica.DIRECTORY) * 100 / 91);
        set.pass(SECOND_NS);

        fill(4);
        assertEquals(writer.endPosition(), other.endPosition());
        assertFalse(other.storage.exists(other.log().segment(0)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldMoveWaitingMessagesForAShorterRetention(final boolean isRaft)
    {
        start(isRaft);
        send("delayed", 60_000);
        prepare("half");
        set.settings = set.settings.andThen(
            (ctx) -> ctx.journal().set(JournalContext.RETENTION_LENGTH, 3L * SEGMENT_LENGTH));
        other.close();

        fill(8);
        assertFalse(other.storage.exists(other.log().segment(SEGMENT_LENGTH)));
    }
}
