package io.perigee.broker.simulation;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.Publisher;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A replica with an empty directory copies the log over a link that carries less than a segment in a session. */
class InterruptedCopyTest extends WaitingFixture
{
    private static final long BYTES_PER_SECOND = SEGMENT_LENGTH;
    private static final long SESSION_BYTES = SEGMENT_LENGTH / 2;
    private static final int VALUE_COUNT = 40;
    private static final int VALUE_LENGTH = 2_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldContinueTheLogAndASnapshotThatWasDeletedMeanwhile(final boolean isRaft)
    {
        start(isRaft);
        client.admin().keepLastValues(TOPIC, 2 * VALUE_COUNT, 2 * VALUE_LENGTH);
        storeValues(VALUE_COUNT);
        set.pass(SECOND_NS);
        emptyTheOther();

        for (int outage = 0; !hasCopied(); outage++)
        {
            assertTrue(outage < 120, other::toString);
            // Each message causes a new snapshot.
            send("tick", 0);
            set.pass(SECOND_NS * SESSION_BYTES / BYTES_PER_SECOND);
            set.network.loseLinks(other.address());
        }

        set.network.limitRate(other.address(), 0);
        set.awaitEqualLogs();
        assertEquals(List.of(), errors);
    }

    /** The master continues from a copy of its files, which has the same identity. */
    @ParameterizedTest
    @CsvSource({"0, false", "3, false", "0, true", "3, true"})
    void shouldKeepNothingThatItsMasterHasLost(final int laterSegments, final boolean isLossCopied)
    {
        start(false);
        fill(2);
        final long lostPosition = writer.endPosition();
        final SimulatedStorageIo earlier = writer.storage.copy();
        fill(2);
        // The snapshot then lies within a segment, where a record of the other log can cross its position.
        storeValues(5);
        set.pass(SECOND_NS);
        emptyTheOther();
        final long position = lostPosition + (isLossCopied ? SESSION_BYTES / 2 : -SEGMENT_LENGTH);
        set.await(() -> other.notices.toString().contains("copying") && other.endPosition() > position, "no copy");

        set.network.partition(other.address(), writer.address(), 60 * SECOND_NS);
        writer.close();
        writer.storage = earlier;
        set.await(writer::isReady, "the master does not start");
        client.admin().createTopic("branch", 1);
        fill(laterSegments);
        set.network.heal();

        if (isLossCopied)
        {
            set.await(() -> null != other.refusal, "the slave does not stop");
            assertEquals(ErrorCode.LOG_DIVERGED, other.refusal.code());
        }
        else
        {
            assertTrue(set.simulation.runUntil(this::hasCopied, 20 * SECOND_NS));
            final SnapshotStore copied = new SnapshotStore(other.storage, SimulatedReplica.DIRECTORY);
            assertTrue(writer.storage.exists(copied.file(copied.positions()[0])), "the snapshot is of the lost log");
            set.awaitEqualLogs();
            assertEquals(List.of(), errors);
        }
    }

    private void storeValues(final int count)
    {
        try (Publisher values = client.addPublisher(TOPIC, 0))
        {
            values.awaitConnected(TIMEOUT);
            for (int i = 0; i < count; i++)
            {
                final UnsafeBuffer bytes = new UnsafeBuffer((i + "x".repeat(VALUE_LENGTH)).getBytes());
                final OutgoingMessage value = new OutgoingMessage().keys(bytes, 0, 2).body(bytes, 0, VALUE_LENGTH);
                assertTrue(values.offer(value) > 0 && values.awaitAnswers(TIMEOUT));
            }
        }
    }

    private void emptyTheOther()
    {
        if (set instanceof RaftSet group)
        {
            group.replaceDisk(other);
        }
        else
        {
            other.die(false, 0);
            other.storage = new SimulatedStorageIo();
        }
        other.notices.clear();
        set.network.limitRate(other.address(), BYTES_PER_SECOND);
    }

    private boolean hasCopied()
    {
        return other.notices.toString().contains("copied the log");
    }
}
