package io.perigee.broker.simulation;

import io.perigee.journal.replica.StoredRole;
import org.junit.jupiter.api.Test;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertTrue;

class PromotionTest extends ReplicationFixture
{
    @Test
    void shouldPreferTheLaterOfTwoPromotions()
    {
        final SimulatedReplica first = addSlave();
        final SimulatedReplica second = addSlave();
        stop(master);
        // The first promotion is stored, and completed only after the second one.
        first.isHeld = true;
        first.context().replica().isPromoted = true;
        set.pass(SECOND_NS);
        promote(second);
        send(10);
        first.isHeld = false;

        set.await(() -> first.isFollowing() && first.logId() == second.logId(), "there are two masters");
        assertTrue(second.isMaster());
    }

    @Test
    void shouldKeepAnOutdatedLogThatWasAheadOfAPromotedOne()
    {
        shortenRetention();
        final SimulatedReplica ahead = addSlave();
        final SimulatedReplica behind = addSlave();
        stop(behind);
        master.close();
        set.pass(SECOND_NS);
        stop(ahead);
        stop(master);
        promote(behind);
        send(3_000);
        set.pass(2 * SECOND_NS);
        ahead.isHeld = false;

        set.await(ahead::isFollowing, "the slave does not follow");
        assertTrue(ahead.notices.toString().contains("is kept in"), ahead.notices.toString());
    }

    @Test
    void shouldStartWithoutAMasterWhileItsLogIsComplete()
    {
        final SimulatedReplica slave = addSlave();
        stop(master);
        for (final StoredRole.State state : List.of(StoredRole.State.BRANCHED, StoredRole.State.OUTDATED))
        {
            slave.context().roleFile().store(state);
            slave.close();
            set.await(slave::isReady, "the slave waits for its master");
        }
    }

    @Test
    void shouldFindItsMasterAfterARestartWithoutNameServers()
    {
        final SimulatedReplica slave = addSlave();
        set.pass(SECOND_NS);
        set.nameServers.forEach((nameServer) -> nameServer.actor().pause(60 * SECOND_NS));
        slave.die(true, 0);

        set.await(slave::isFollowing, "the slave takes its master for lost");
    }

    @Test
    void shouldReplaceAnOldMasterWhileTheNewOneIsStopped()
    {
        final SimulatedReplica slave = addSlave();
        stop(master);
        promote(slave);
        set.pass(SECOND_NS);
        stop(slave);
        set.pass(SECOND_NS);
        master.isHeld = false;

        set.await(() -> !master.isMaster(), "the old master serves again");
    }

    private void promote(final SimulatedReplica slave)
    {
        slave.isHeld = false;
        set.await(slave::isReady, "the slave does not start");
        set.master = slave;
        slave.context().replica().isPromoted = true;
        set.await(() -> slave.isMaster() && slave.isReady(), "the promotion has failed");
    }
}
