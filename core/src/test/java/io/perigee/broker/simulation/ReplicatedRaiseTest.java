package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordFormat;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ReplicaRole;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

import java.util.function.Consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Replicas of the next record version take over a log of this one. */
class ReplicatedRaiseTest
{
    private static final int CURRENT = RecordFormat.CURRENT.version();
    private static final int NEXT = CURRENT + 1;
    private static final Consumer<BrokerContext> UPGRADED =
        (ctx) -> ctx.journal().set(JournalContext.RECORD_FORMAT, RecordFormat.CURRENT.next());

    private static int version(final SimulatedReplica replica)
    {
        return replica.context().versions().committed();
    }

    @Nested
    class WithSlave extends ReplicationFixture
    {
        @Test
        void shouldRaiseASlaveOnlyByTheRecordOfItsMaster()
        {
            send(10);
            final SimulatedReplica slave = set.add(ReplicaRole.SLAVE, UPGRADED);
            set.awaitEqualLogs();
            assertEquals(CURRENT, version(slave));

            set.settings = UPGRADED;
            master.close();
            send(10);
            set.awaitEqualLogs();

            assertEquals(NEXT, version(slave));
        }

        @Test
        void shouldCopyNoRaiseToANewerVersion()
        {
            final SimulatedReplica slave = addSlave();
            set.settings = UPGRADED;
            master.close();

            set.await(() -> null != slave.refusal, "the slave does not refuse");

            assertTrue(slave.refusal.getMessage().contains("too new for this slave"), slave.refusal::getMessage);
            assertEquals(CURRENT, version(slave));
        }
    }

    @Nested
    class InRaftGroup extends RaftFixture
    {
        private SimulatedReplica deposed;

        @Test
        void shouldRaiseAgainAfterTheRaiseWasCutOff()
        {
            start(AckLevel.DURABLE);
            set.settings = UPGRADED;
            set.members.forEach(SimulatedReplica::close);
            set.members.forEach(this::isolateAtFirstElection);

            set.await(() -> null != deposed && deposed.context().positions().term().hasBegun(), "no term begins");
            assertEquals(CURRENT, version(deposed));
            awaitNotice(deposed, "cutting");
            settle();

            set.verify();
            set.members.forEach((member) -> assertEquals(NEXT, version(member)));
        }

        @Test
        void shouldRefuseToStartAMemberOnANewerLog()
        {
            create(3, AckLevel.DURABLE);
            set.settings = UPGRADED;
            settle();

            set.settings = (ctx) -> {};
            first.die(false, 0);

            final Throwable refusal = assertThrows(AssertionError.class, () -> set.pass(SECOND_NS)).getCause();
            assertTrue(refusal.getMessage().endsWith(RecordFormat.CURRENT.refusal(NEXT)), refusal::toString);
        }

        private void isolateAtFirstElection(final SimulatedReplica member)
        {
            final Runnable rules = member.afterAgent;
            member.afterAgent = () ->
            {
                rules.run();
                if (null == deposed && !member.context().positions().term().isFollowing())
                {
                    deposed = member;
                    set.isolate(member, 2 * SECOND_NS);
                }
            };
        }
    }
}
