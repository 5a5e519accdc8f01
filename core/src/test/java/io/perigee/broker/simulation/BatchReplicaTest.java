package io.perigee.broker.simulation;

import io.perigee.broker.config.FlushMode;
import io.perigee.client.Admin;
import io.perigee.client.MessageBatch;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.journal.record.BatchBuilder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.Simulation;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The batch of an idempotent producer in a Raft group. */
class BatchReplicaTest extends RaftFixture
{
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String TOPIC = "fills";
    private static final int ACK_AGENT = 4;
    private static final int BODY_LENGTH = 8;
    private static final int ENTRY_LENGTH = 16;
    private static final int MAX_ENTRIES = BatchBuilder.MAX_LENGTH / ENTRY_LENGTH;
    private static final BrokerSwarm SWARM = new BrokerSwarm(NetworkSettings.calm(), FlushMode.SYNC, 1024 * 1024, 64,
        16 * 1024, 32, 1, 2, 1, 1, false, 64 * 1024, 200, 0, 0, 0, 0, SECOND_NS / 10, 64 * 1024, 0, 1 << 20,
        SECOND_NS / 10);

    private record Answer(ErrorCode code, long queueOffset, long position, int lengthBytes)
    {
    }

    /** The longer batches come in parts, and the last one is too long for a batch record. */
    @ParameterizedTest
    @ValueSource(ints = {2, MAX_ENTRIES, MAX_ENTRIES + 1})
    void shouldAnswerARepeatAtTheNextLeaderAsTheOriginal(final int count)
    {
        set = new RaftSet(new Simulation(1), SWARM, 3, AckLevel.DURABLE);
        publisher = set.addPublisher();
        settle();
        final PerigeeClient client = set.client();
        try (Admin admin = client.admin())
        {
            admin.createTopic(TOPIC, 1);
        }
        final List<Answer> answers = new ArrayList<>();
        final Publisher batches = client.addIdempotentPublisher(TOPIC, "b0", 0);
        batches.ackHandler((sequence, sends, status, queueId, offset, position, length) ->
            answers.add(new Answer(ErrorCode.of(status), offset, position, length))).awaitConnected(TIMEOUT);
        final MessageBatch batch = new MessageBatch(64 * 1024);
        IntStream.range(0, count).forEach((i) -> batch.add(new UnsafeBuffer(new byte[BODY_LENGTH]), 0, BODY_LENGTH));
        final long startPosition = set.awaitEqualLogs().endPosition();

        leader.heldAgents.set(ACK_AGENT);
        assertTrue(batches.offerBatch(0, batch) > 0);
        set.await(() -> batches.poll() >= 0 && first.durablePosition() > startPosition &&
            second.durablePosition() > startPosition, "the batch is not replicated");
        assertEquals(List.of(), answers);
        leader.die(false, SECOND_NS);
        leader.heldAgents.clear();
        assertTrue(batches.awaitAnswers(TIMEOUT));
        settle();

        assertEquals(List.of(count > MAX_ENTRIES ?
            new Answer(ErrorCode.OK, 0, startPosition, RecordLayout.maxRecordLength(BODY_LENGTH)) :
            new Answer(ErrorCode.OK, 0, startPosition + RecordLayout.HEADER_LENGTH + RecordLayout.maxRecordLength(0),
            ENTRY_LENGTH)), answers);
        try (Admin admin = client.admin())
        {
            assertEquals(count, admin.queueOffsets(TOPIC, 0).maxOffset());
        }
    }
}
