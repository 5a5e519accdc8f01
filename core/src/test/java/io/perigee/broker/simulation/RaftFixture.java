package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.Simulation;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Three members and an idempotent publisher, whose sends must all succeed, on a network without faults. */
abstract class RaftFixture
{
    static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    RaftSet set;
    SimulatedPublisher publisher;
    SimulatedReplica leader;
    SimulatedReplica first;
    SimulatedReplica second;

    void create(final int count, final AckLevel level)
    {
        set = new RaftSet(new Simulation(1), ReplicationFixture.CALM, count, level);
        publisher = set.addPublisher();
    }

    void start(final AckLevel level)
    {
        create(3, level);
        settle();
    }

    /** Send, wait for equal logs, and name the members by their roles. */
    void settle()
    {
        send(20);
        leader = set.awaitEqualLogs();
        first = set.others(leader).get(0);
        second = set.others(leader).get(1);
    }

    void send(final int count)
    {
        publisher.finish(count);
        set.await(publisher::isDone, "the publisher still waits");
    }

    void kill(final SimulatedReplica member)
    {
        member.isHeld = true;
        member.die(false, 0);
    }

    void awaitNotice(final SimulatedReplica member, final String words)
    {
        set.await(() -> member.notices.toString().contains(words), "no notice has '" + words + "'");
    }

    void change(final int action, final SimulatedReplica member)
    {
        set.await(() -> ErrorCode.OK == set.request(action, member), "the change is refused");
    }

    /** Change the settings of one member, from its next start on. */
    void configure(final int memberId, final Consumer<BrokerContext> settings)
    {
        set.settings = (ctx) ->
        {
            if (memberId == ctx.get(BrokerContext.MEMBER_ID))
            {
                settings.accept(ctx);
            }
        };
    }
}
