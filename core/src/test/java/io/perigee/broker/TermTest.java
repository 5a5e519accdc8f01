package io.perigee.broker;

import io.perigee.broker.config.FlushMode;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.BrokerAlterDecoder;
import io.perigee.protocol.BrokerRemoveDecoder;
import io.perigee.protocol.ConnectReplyDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.GroupDeleteDecoder;
import io.perigee.protocol.GroupDescribeDecoder;
import io.perigee.protocol.GroupJoinDecoder;
import io.perigee.protocol.GroupPollDecoder;
import io.perigee.protocol.GroupQueryDecoder;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.GroupStartDecoder;
import io.perigee.protocol.LatencyQueryDecoder;
import io.perigee.protocol.LeaseRequestDecoder;
import io.perigee.protocol.MemberRequestDecoder;
import io.perigee.protocol.MessageQueryDecoder;
import io.perigee.protocol.OffsetCommitDecoder;
import io.perigee.protocol.OffsetQueryDecoder;
import io.perigee.protocol.OffsetResetDecoder;
import io.perigee.protocol.ReplicaRequestDecoder;
import io.perigee.protocol.SendBackDecoder;
import io.perigee.protocol.SettingsQueryDecoder;
import io.perigee.protocol.TopicAlterDecoder;
import io.perigee.protocol.TopicCreateDecoder;
import io.perigee.protocol.TopicDeleteDecoder;
import io.perigee.protocol.TopicDescribeDecoder;
import io.perigee.transport.Lane;
import io.perigee.transport.TransportResult;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TermTest
{
    private static final int SEQUENCER = 1;
    private static final int ACK = 4;
    private static final int FLUSHER = 5;
    private static final int CYCLES = 20;

    @ParameterizedTest
    @CsvSource({"SYNC, REQUEST", "SYNC, DELIVERY", "ASYNC, REQUEST", "ASYNC, DELIVERY"})
    void shouldNameNoTermBeforeItsFirstRecordIsDurable(final FlushMode flushMode, final Lane lane)
    {
        try (BrokerFixture fixture = new BrokerFixture(flushMode))
        {
            fixture.stop();
            fixture.launch();
            final TestClient client = new TestClient(fixture, lane);
            client.sendConnect(lane, 8);
            stepAllButFlusher(fixture);

            assertNull(client.take());
            fixture.runUntilIdle();
            assertNotNull(client.take());
        }
    }

    @Test
    void shouldIgnoreAClockBeyondTheTermsOfRecords()
    {
        final long nowNs = TimeUnit.DAYS.toNanos(200 * 365);
        try (BrokerFixture fixture = new BrokerFixture(
            FlushMode.SYNC, (ctx) -> ctx.journal().storageIo(new SimulatedStorageIo()), nowNs))
        {
            assertEquals(1, fixture.broker().term());
        }
    }

    @Test
    void shouldAnswerOutcomeUnknownToWhatIsCutOff()
    {
        try (BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC))
        {
            final TestClient producer = TestClient.connected(fixture, Lane.REQUEST);
            final TestClient consumer = TestClient.connected(fixture, Lane.DELIVERY);
            final long term = fixture.broker().term();
            producer.send(1, 0, "kept");
            assertEquals(0, producer.offsetOfStored());
            producer.send(1, 0, "cut off");
            producer.createTopic("new", 1);
            stepAllButFlusher(fixture);
            assertNull(producer.take());

            fixture.broker().endTerm();
            fixture.runUntilIdle();
            assertEquals(ErrorCode.OUTCOME_UNKNOWN, ErrorCode.of(producer.ackStatus()));
            assertEquals(ErrorCode.TERM_ENDED, ErrorCode.of(producer.closeStatus()));
            assertEquals(ErrorCode.TERM_ENDED, ErrorCode.of(consumer.closeStatus()));
            assertEquals(term + 1, fixture.broker().term());
            assertEquals(1, fixture.broker().topics().count());

            final TestClient next = TestClient.connected(fixture, Lane.REQUEST);
            next.send(1, 0, "stored in its place");
            assertEquals(1, next.offsetOfStored());
            assertEquals(List.of(), fixture.errors);
        }
    }

    @Test
    void shouldNotAcknowledgeWhatTheNextTermHasReplaced()
    {
        try (BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC))
        {
            final TestClient producer = TestClient.connected(fixture, Lane.REQUEST);
            producer.send(1, 0, "");
            stepAllButFlusher(fixture);
            final long cutPosition = fixture.counter(BrokerCounters.TYPE_APPEND);

            fixture.broker().endTerm();
            stepAllBut(ACK, fixture);
            assertTrue(fixture.broker().commitPosition() >= cutPosition, "the place is committed again");
            fixture.runUntilIdle();
            assertEquals(ErrorCode.OUTCOME_UNKNOWN, ErrorCode.of(producer.ackStatus()));
        }
    }

    @Test
    void shouldLoseNothingThatIsCommittedWhenATermEnds()
    {
        try (BrokerFixture fixture = new BrokerFixture(FlushMode.ASYNC))
        {
            final TestClient producer = TestClient.connected(fixture, Lane.REQUEST);
            producer.send(1, 0, "committed");
            stepAllButFlusher(fixture);
            fixture.broker().endTerm();
            fixture.runUntilIdle();
            assertEquals(0, producer.offsetOfStored());

            final TestClient next = TestClient.connected(fixture, Lane.REQUEST);
            next.send(1, 0, "next");
            assertEquals(1, next.offsetOfStored());
        }
    }

    @Test
    void shouldRefuseWhatASessionOfAnEndedTermAsks()
    {
        try (BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC))
        {
            final TestClient ended = TestClient.connected(fixture, Lane.REQUEST);
            fixture.broker().endTerm();
            fixture.step(SEQUENCER);
            ended.joinGroup("g");
            fixture.runUntilIdle();
            assertEquals(ErrorCode.TERM_ENDED, ErrorCode.of(ended.closeStatus()));

            final TestClient next = TestClient.connected(fixture, Lane.REQUEST);
            next.joinGroup("g");
            assertEquals(ErrorCode.OK, ErrorCode.of(new GroupReplyDecoder()
                .wrapAndApplyHeader(next.reply(), 0, next.replyHeader()).status()));
            next.send(1, 0, "sent again");
            assertEquals(0, next.offsetOfStored());
            ended.send(1, 0, "late");
            fixture.runUntilIdle();
            next.send(1, 0, "next");
            assertEquals(1, next.offsetOfStored());
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {
        TopicDescribeDecoder.class, TopicCreateDecoder.class, TopicAlterDecoder.class, TopicDeleteDecoder.class,
        BrokerAlterDecoder.class, GroupJoinDecoder.class, GroupDeleteDecoder.class, GroupDescribeDecoder.class,
        GroupQueryDecoder.class, GroupPollDecoder.class, GroupStartDecoder.class, LeaseRequestDecoder.class,
        OffsetCommitDecoder.class, OffsetQueryDecoder.class, OffsetResetDecoder.class, SendBackDecoder.class,
        MessageQueryDecoder.class, LatencyQueryDecoder.class, ReplicaRequestDecoder.class, MemberRequestDecoder.class,
        SettingsQueryDecoder.class, BrokerRemoveDecoder.class})
    void shouldAnswerEachRequestOfAnEndedTerm(final Class<?> frame) throws ReflectiveOperationException
    {
        try (BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC))
        {
            final TestClient ended = TestClient.connected(fixture, Lane.REQUEST);
            fixture.broker().endTerm();
            fixture.step(SEQUENCER);
            ended.sendZeros(frame.getField("TEMPLATE_ID").getInt(null), frame.getField("BLOCK_LENGTH").getInt(null));
            stepAllBut(ACK, fixture);

            final MutableDirectBuffer reply = ended.reply();
            assertEquals(List.of(), fixture.errors);
            assertEquals(ended.templateId(reply), FrameGuard.check(reply, 0, reply.capacity()));
        }
    }

    @Test
    void shouldKeepASessionOfTheNewTermThatConnectsLate()
    {
        try (BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC))
        {
            fixture.broker().endTerm();
            stepAllBut(ACK, fixture);
            final TestClient client = new TestClient(fixture, Lane.REQUEST);
            client.link().refuse(TransportResult.BACK_PRESSURED, 0, 1);
            client.sendConnect(Lane.REQUEST, 8);
            stepAllBut(ACK, fixture);

            assertEquals(ErrorCode.OK, ErrorCode.of(new ConnectReplyDecoder()
                .wrapAndApplyHeader(client.reply(), 0, client.replyHeader()).status()));
        }
    }

    private static void stepAllButFlusher(final BrokerFixture fixture)
    {
        stepAllBut(FLUSHER, fixture);
    }

    private static void stepAllBut(final int pausedAgent, final BrokerFixture fixture)
    {
        for (int cycle = 0; cycle < CYCLES; cycle++)
        {
            for (int agent = 0; agent < fixture.broker().agentCount(); agent++)
            {
                if (pausedAgent != agent)
                {
                    fixture.step(agent);
                }
            }
        }
    }
}
