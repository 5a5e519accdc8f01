package io.perigee.broker.simulation;

import io.perigee.broker.LogAccess;
import io.perigee.broker.config.FlushMode;
import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Step;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.Simulation;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A step of many records in a Raft group. */
class StepReplicaTest extends RaftFixture
{
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String TOPIC = "fills";
    private static final int COUNT = 600;
    private static final BrokerSwarm SWARM = new BrokerSwarm(NetworkSettings.calm(), FlushMode.SYNC, 256 * 1024, 64,
        16 * 1024, 32, 1, 2, 1, 1, false, 64 * 1024, 200, 0, 0, 0, 0, SECOND_NS / 10, 64 * 1024, 0, 1 << 20,
        SECOND_NS / 10);

    private final List<ErrorCode> answers = new ArrayList<>();
    private PerigeeClient client;
    private Publisher steps;

    StepReplicaTest()
    {
        set = new RaftSet(new Simulation(1), SWARM, 3, AckLevel.DURABLE);
        publisher = set.addPublisher();
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    void shouldStoreAllOrNothingIfTheLeaderDiesWithinAStep(final boolean isAppending, final boolean isIdempotent)
    {
        connect(isIdempotent);
        offer(0);
        assertTrue(steps.awaitAnswers(TIMEOUT));
        set.awaitEqualLogs();

        // One event of the simulation can have several duty cycles.
        final Runnable rules = leader.afterAgent;
        leader.afterAgent = () -> leader.heldAgents.set(RaftSet.SEQUENCER, isAppending && hasPart(leader));
        offer(COUNT / 2);
        for (int i = 0; !(isAppending ? hasPart(leader) : hasPart(first) || hasPart(second)); i++)
        {
            assertTrue(i < 100_000, "no member has a part of the step");
            steps.poll();
            set.simulation.queue().runNext();
        }
        leader.die(false, SECOND_NS);
        leader.afterAgent = rules;
        leader.heldAgents.clear();
        assertEquals(isIdempotent, steps.awaitAnswers(TIMEOUT));
        assertEquals(0, steps.inFlight());
        settle();

        assertEquals(List.of(ErrorCode.OK, isIdempotent ? ErrorCode.OK : ErrorCode.OUTCOME_UNKNOWN), answers);
        final List<Integer> ends = ends();
        assertTrue(List.of(COUNT, COUNT).equals(ends) || !isIdempotent && List.of(COUNT / 2, COUNT / 2).equals(ends),
            ends::toString);
    }

    private static boolean hasPart(final SimulatedReplica member)
    {
        return LogAccess.of(member.broker()).appendPosition() > member.context().positions().append().get();
    }

    private void connect(final boolean isIdempotent)
    {
        settle();
        client = set.client();
        try (Admin admin = client.admin())
        {
            admin.createTopic(TOPIC, 2);
        }
        steps = isIdempotent ? client.addIdempotentPublisher(TOPIC, "b0", 0) : client.addPublisher(TOPIC, "b0", 0);
        steps.ackHandler((sequence, count, status, queueId, offset, position, length) ->
            answers.add(ErrorCode.of(status))).awaitConnected(TIMEOUT);
    }

    private void offer(final long expectedEnd)
    {
        final Step step = new Step().expectEnd(steps.topic(), 0, expectedEnd);
        IntStream.range(0, COUNT).forEach((i) -> step.send(steps.topic(), i % 2, new UnsafeBuffer(new byte[8]), 0, 8));
        assertTrue(steps.offer(step) > 0);
    }

    private List<Integer> ends()
    {
        try (Admin admin = client.admin())
        {
            return IntStream.of(0, 1).mapToObj((queue) -> (int)admin.queueOffsets(TOPIC, queue).maxOffset()).toList();
        }
    }
}
