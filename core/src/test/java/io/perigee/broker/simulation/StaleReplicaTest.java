package io.perigee.broker.simulation;

import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Staleness;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import static io.perigee.protocol.ErrorCode.OK;
import static io.perigee.protocol.ErrorCode.REPLICA_STALE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Slaves and followers that lack their source or stand still, and what their readers do. */
class StaleReplicaTest
{
    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long FOREVER_NS = TimeUnit.DAYS.toNanos(1);

    @Nested
    class Slaves extends ReplicationFixture
    {
        @Test
        void shouldReportASlaveWithoutItsMasterAlsoInDirectReadsAndGroups()
        {
            final SimulatedReplica slave = addSlave();
            for (int i = 0; i < 8; i++)
            {
                set.addReader(0 == i);
            }
            set.await(() -> haveFault(set, OK), "a reader has not connected");
            send(20);
            set.await(() -> set.readers.stream().anyMatch((reader) -> reader.subscriber().directMessages() > 0),
                "no reader reads directly");
            set.awaitEqualLogs();

            master.isHeld = true;
            master.die(false, 0);
            assertSoon(set, () -> haveFault(set, REPLICA_STALE));
            assertEquals(Staleness.NO_MASTER, staleness(slave));

            master.isHeld = false;
            set.await(() -> haveFault(set, OK) && Staleness.NONE == staleness(slave), "a reader has not recovered");
        }

        @Test
        void shouldMoveToACurrentSlaveAndStayThere()
        {
            final SimulatedReplica first = addSlave();
            final SimulatedReplica second = addSlave();
            final ReplicaReader reader = addReaderWithout(set, master);
            set.await(() -> isAt(reader, first), "the reader has not reached the first slave");

            set.network.partition(master.address(), first.address(), FOREVER_NS);
            send(20);
            assertSoon(set, () -> isAt(reader, second) && reader.isAtEnd());
            assertFalse(set.simulation.runUntil(() -> !isAt(reader, second) || !haveFault(set, OK), REPORT_NS));
        }

        @Test
        void shouldReturnToTheFirstSlaveWithoutWaitingForTheMaster()
        {
            final SimulatedReplica first = addSlave();
            final SimulatedReplica second = addSlave();
            final ReplicaReader reader = addReaderWithout(set, master);
            set.await(() -> isAt(reader, first), "the reader has not reached the first slave");
            set.network.partition(master.address(), first.address(), REPORT_NS);
            set.await(() -> isAt(reader, second), "the reader has not left the stale slave");

            set.await(() -> !isAt(reader, second), "the reader has not found the first slave again");
            // An attempt at the master would take 400 ms.
            assertTrue(set.simulation.runUntil(() -> isAt(reader, first), TimeUnit.MILLISECONDS.toNanos(300)));
        }

        @Test
        void shouldReportNothingAtAQuietSlave()
        {
            assertQuiet(set, master, addSlave());
        }
    }

    @Nested
    class Members extends RaftFixture
    {
        @ParameterizedTest
        @ValueSource(ints = {RaftSet.DISPATCHER, RaftSet.FLUSHER, RaftSet.SEQUENCER})
        void shouldLeaveAFollowerThatDoesNotAdvance(final int agent)
        {
            start(AckLevel.DURABLE);
            final ReplicaReader reader = addReaderWithout(set, leader);
            set.await(() -> isAt(reader, first) || isAt(reader, second), "the reader has not reached a follower");
            final SimulatedReplica stuck = isAt(reader, first) ? first : second;

            stuck.heldAgents.set(agent);
            send(RaftSet.FLUSHER == agent ? 500 : 20);
            assertSoon(set, () -> haveFault(set, REPLICA_STALE));
            assertEquals(RaftSet.SEQUENCER == agent ? Staleness.NO_LEADER : Staleness.BEHIND, staleness(stuck));
            assertSoon(set, () -> !isAt(reader, stuck) && reader.isAtEnd() && haveFault(set, OK));

            stuck.heldAgents.clear();
            assertSoon(set, () -> Staleness.NONE == staleness(stuck));
        }

        @Test
        void shouldReportAFollowerWhoseLeaderIsInTheMinority()
        {
            create(5, AckLevel.DURABLE);
            settle();
            set.others(leader).stream().filter((member) -> first != member).forEach(this::kill);

            assertSoon(set, () -> Staleness.NO_LEADER == staleness(first) && Staleness.NO_LEADER == staleness(leader));
        }

        @Test
        void shouldReportNothingAtAQuietFollower()
        {
            start(AckLevel.DURABLE);
            assertQuiet(set, leader, first);
        }
    }

    /** One reader is at the source, and one at a copy. */
    private static void assertQuiet(final SimulatedSet set, final SimulatedReplica source, final SimulatedReplica copy)
    {
        set.addReader(false);
        addReaderWithout(set, source);
        set.await(() -> haveFault(set, OK), "a reader has not connected");
        set.pass(Staleness.LIMIT_NS);

        assertFalse(set.simulation.runUntil(() ->
            !haveFault(set, OK) || Staleness.NONE != staleness(source) || Staleness.NONE != staleness(copy),
            2 * REPORT_NS));
    }

    private static ReplicaReader addReaderWithout(final SimulatedSet set, final SimulatedReplica unreachable)
    {
        final ReplicaReader reader = set.addReader(false);
        set.network.partition(reader.process().address(), unreachable.address(), FOREVER_NS);
        return reader;
    }

    private static void assertSoon(final SimulatedSet set, final BooleanSupplier condition)
    {
        assertTrue(set.simulation.runUntil(condition, REPORT_NS), () -> set.replicas + " " + set.readers);
    }

    private static boolean haveFault(final SimulatedSet set, final ErrorCode code)
    {
        return set.readers.stream().map(ReplicaReader::subscriber)
            .allMatch((subscriber) -> null != subscriber && subscriber.isConnected() && code == subscriber.fault());
    }

    private static boolean isAt(final ReplicaReader reader, final SimulatedReplica replica)
    {
        return null != reader.subscriber() && reader.subscriber().isConnected() &&
            replica.address().equals(reader.subscriber().broker().address().host());
    }

    private static Staleness staleness(final SimulatedReplica replica)
    {
        return replica.context().replica().staleness(replica.context().nanoClock().nanoTime());
    }
}
