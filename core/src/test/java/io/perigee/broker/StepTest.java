package io.perigee.broker;

import io.perigee.broker.StepClient.Answer;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.LeaseReplyDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.SendStepEncoder;
import io.perigee.protocol.StepLayout;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

import static io.perigee.protocol.ErrorCode.OK;
import static io.perigee.protocol.ErrorCode.STEP_AFTER_REFUSAL;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A member has the lease of a queue with ten orders, and sends fills to another topic. */
class StepTest
{
    private static final int ORDERS = 1;
    private static final int FILLS = 2;
    private static final int INGRESS = 0;
    private static final int SEQUENCER = 1;
    /** Messages that take more than one duty cycle. */
    private static final int MANY = 600;

    private final BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC, (ctx) -> ctx.initialTopic("fills", 2)
        .set(BrokerContext.MAX_MESSAGE_LENGTH, 64 * 1024).journal().set(JournalContext.SEGMENT_LENGTH, 128 * 1024));
    private TestMember member;
    private StepClient steps;

    @BeforeEach
    void start()
    {
        acquire(1);
        assertEquals(OK, answer(steps.messages(10, ORDERS, 0, 8)).status());
    }

    @AfterEach
    void stop()
    {
        fixture.close();
        assertEquals(List.of(), fixture.terminations);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 407, 408, MANY})
    void shouldStoreOffsetAndMessagesWithOneForce(final int count)
    {
        final long forces = fixture.counter(BrokerCounters.TYPE_FORCES);
        steps.messages(count / 2, FILLS, 1, 8).messages(count - count / 2, FILLS, 0, 8).input(ORDERS, 0, -1, 3);
        assertEquals(OK, answer(steps).status());
        assertEquals(forces + 1, fixture.counter(BrokerCounters.TYPE_FORCES));
        assertEquals(2, fixture.counter(BrokerCounters.TYPE_STEPS_STORED));

        fixture.broker().endTerm();
        fixture.runUntilIdle();
        assertState(3, count - count / 2, count / 2);
        fixture.killAndStart();
        assertState(3, count - count / 2, count / 2);
    }

    @Test
    void shouldCheckPipelinedStepsAgainstUncommittedOnes()
    {
        steps.messages(2, FILLS, 0, 8).condition(FILLS, 0, 0).input(ORDERS, 0, -1, 1).send();
        steps.messages(1, FILLS, 0, 8).condition(FILLS, 0, 2).input(ORDERS, 0, 1, 2).send();
        steps.messages(1, FILLS, 1, 8).condition(FILLS, 0, 2).input(ORDERS, 0, 2, 3).send();
        steps.messages(1, FILLS, 1, 8).send();
        fixture.runUntilIdle();

        final List<Answer> answers = steps.answers();
        assertEquals(2, answers.get(1).queueOffset());
        assertEquals(new Answer(ErrorCode.CONDITION_FAILED, FILLS, 0, 3), answers.get(2));
        assertEquals(STEP_AFTER_REFUSAL, answers.get(3).status());
        assertEquals(2, fixture.counter(BrokerCounters.TYPE_STEPS_REFUSED));
        assertState(2, 3, 0);
    }

    @ParameterizedTest
    @CsvSource({"-1, 5, INPUT_MOVED", "3, 5, INPUT_MOVED", "2, 1, OFFSET_TOO_SMALL", "2, 11, OFFSET_TOO_LARGE"})
    void shouldRefuseInputsThatDoNotContinueTheOffset(final long expected, final long next, final ErrorCode status)
    {
        assertEquals(OK, answer(steps.input(ORDERS, 0, -1, 2)).status());

        assertEquals(new Answer(status, ORDERS, 0, 2),
            answer(steps.messages(2, FILLS, 0, 8).input(ORDERS, 0, expected, next)));
        assertState(2, 0, 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldFenceTheFormerOwner(final int nextMemberId)
    {
        final StepClient former = steps;
        if (1 != nextMemberId)
        {
            member.release(steps.groupId, steps.generation);
        }
        acquire(nextMemberId);
        former.messages(1, FILLS, 0, 8).input(ORDERS, 0, -1, 1).send();
        fixture.runUntilIdle();

        assertTrue(former.answers().stream().noneMatch((answer) -> OK == answer.status()));
        assertEquals(OK, answer(steps.condition(FILLS, 0, 0).input(ORDERS, 0, -1, 1)).status());
    }

    @Test
    void shouldStoreNothingIfOneRowIsRefused()
    {
        assertRefused(ErrorCode.TOPIC_NOT_FOUND, (step) -> step.messages(1, 3, 0, 8).input(ORDERS, 0, -1, 1).send());
        assertRefused(ErrorCode.QUEUE_NOT_FOUND, (step) -> step.messages(1, FILLS, -1, 8).send());
        assertRefused(ErrorCode.QUEUE_NOT_FOUND, (step) -> step.condition(FILLS, 2, 0).send());
        assertRefused(ErrorCode.QUEUE_TAKEN, (step) -> step.input(ORDERS, 0, -1, 1).input(ORDERS, 1, -1, 0).send());
        assertRefused(ErrorCode.NOT_A_MEMBER, (step) -> step.input(ORDERS, 0, -1, 1).send((it) -> it.groupId(-9)));
        assertRefused(ErrorCode.LOG_CHANGED, (step) -> step.send((it) -> it.logId(-9)));
        assertRefused(ErrorCode.TERM_CHANGED, (step) -> step.send((it) -> it.term(fixture.broker().term() + 1)));
        assertRefused(ErrorCode.MESSAGE_TOO_LARGE, (step) -> step.messages(2_000, FILLS, 0, 0).send());
        assertRefused(STEP_AFTER_REFUSAL, (step) -> step.send((it) -> it.epoch(StepLayout.REFUSED_EPOCH)));
        member.resetEpoch = 1;
        assertRefused(ErrorCode.OFFSETS_RESET, (step) -> step.input(ORDERS, 0, -1, 1).send());

        assertState(-1, 0, 0);
    }

    @Test
    void shouldRefuseACommitBesideSteps()
    {
        assertEquals(OK, answer(steps.input(ORDERS, 0, -1, 2)).status());

        assertEquals(OK, commit(2));
        assertEquals(ErrorCode.COMMIT_BESIDE_STEPS, commit(3));
        acquire(1);
        assertEquals(OK, commit(3));
    }

    @ParameterizedTest
    @CsvSource({"2, false", MANY + ", false", MANY + ", true"})
    void shouldTakeBackAnUncommittedOrUnfinishedStep(final int count, final boolean isKilled)
    {
        final long position = fixture.positions().append().get();
        steps.messages(count / 2, FILLS, 0, 8).messages(count / 2, FILLS, 1, 8).input(ORDERS, 0, -1, 3).send();
        fixture.stepFor(INGRESS, MILLISECONDS.toNanos(100));
        fixture.step(SEQUENCER);
        assertTrue(LogAccess.of(fixture.broker()).appendPosition() > position);
        assertEquals(MANY == count, position == fixture.positions().append().get());

        if (isKilled)
        {
            fixture.killAndStart();
        }
        else
        {
            fixture.broker().endTerm();
            fixture.step(SEQUENCER);
            fixture.runUntilIdle();
        }
        assertState(-1, 0, 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 410})
    void shouldEndACycleBetweenTwoLongSteps(final int count)
    {
        steps.messages(count, FILLS, 0, 8).send();
        steps.messages(count, FILLS, 1, 8).send();
        fixture.stepFor(INGRESS, MILLISECONDS.toNanos(100));
        fixture.step(SEQUENCER);

        assertEquals(2, fixture.counter(BrokerCounters.TYPE_STEPS_STORED));
        assertEquals(fixture.positions().append().get(), LogAccess.of(fixture.broker()).appendPosition());
        assertState(-1, count, count);
    }

    @Test
    void shouldLeaveTheReserveOfAFullDiskToCommits()
    {
        assertEquals(OK, answer(steps.input(ORDERS, 0, -1, 0)).status());
        fixture.storage.capacityBytes(Long.MAX_VALUE - fixture.storage.usableSpaceBytes(Path.of("/data")));
        int count = 0;
        ErrorCode status = OK;
        while (OK == status)
        {
            steps.messages(1, ORDERS, 0, 8).messages(1, FILLS, 0, 9_000).messages(1, FILLS, 1, 9_000);
            status = answer(steps.input(ORDERS, 0, count, count + 1)).status();
            count += OK == status ? 1 : 0;
        }

        assertEquals(ErrorCode.STORAGE_FULL, status);
        assertState(count, count, count);
        assertEquals(OK, commit(count + 1));
        fixture.storage.capacityBytes(Long.MAX_VALUE);
        fixture.pass(SECONDS.toNanos(2));
        assertEquals(OK, answer(steps.messages(2, FILLS, 0, 9_000)).status());
    }

    @ParameterizedTest
    @CsvSource({"1, 12, false", "400, 48, false", "400, 48, true", MANY + ", 12, false", MANY + ", 12, true"})
    void shouldAnswerARepeatedStepAsTheFirstTime(final int count, final int stepCount, final boolean isFromSnapshot)
    {
        // The steps of 400 have more messages than the widest window of a producer has sends.
        final Answer[] answers = new Answer[stepCount];
        for (int i = 0; i < answers.length; i++)
        {
            answers[i] = sendAsProducer(count, i * count, i * count);
            assertEquals(OK, answers[i].status());
        }
        if (isFromSnapshot)
        {
            fixture.stop();
        }
        fixture.killAndStart();
        acquire(1);

        for (int i = 0; i < answers.length; i++)
        {
            assertEquals(answers[i], sendAsProducer(count, i * count, ~(i * count)));
        }
        assertState(-1, 0, answers.length * count);
    }

    @Test
    void shouldEndOnlyTheSessionOfAMalformedStep()
    {
        assertMalformed(ErrorCode.REQUEST_INVALID, (frame) -> frame.messageCount(0).inputCount(0));
        assertMalformed(ErrorCode.REQUEST_INVALID, (frame) -> frame.conditionCount(-1));
        assertMalformed(ErrorCode.REQUEST_INVALID, (frame) -> frame.inputCount(StepLayout.MAX_INPUTS + 1));
        assertMalformed(ErrorCode.REQUEST_INVALID, (frame) -> frame.head().producerId(7));
        assertMalformed(ErrorCode.FRAME_INVALID, (frame) -> frame.messageCount(2));
        assertMalformed(ErrorCode.FRAME_INVALID, (frame) -> frame.messageCount(0).inputCount(9));
        assertMalformed(ErrorCode.MESSAGE_TOO_LARGE, (frame) -> frame.head().payloadLengthBytes(1 << 20));

        assertEquals(OK, answer(steps.messages(1, FILLS, 0, 8).condition(FILLS, 0, 0)).status());
    }

    private Answer sendAsProducer(final int count, final long end, final long sequence)
    {
        steps.messages(count, FILLS, 1, 8).condition(FILLS, 1, end)
            .send((frame) -> frame.head().producerId(7)
            .producerSequence(Math.max(sequence, ~sequence)).isRepeated(sequence < 0 ? 1 : 0));
        return awaitAnswer();
    }

    private void assertMalformed(final ErrorCode status, final Consumer<SendStepEncoder> change)
    {
        final TestClient client = TestClient.connected(fixture, Lane.REQUEST);
        new StepClient(client).messages(1, FILLS, 0, 8).input(ORDERS, 0, -1, 1).send(change);
        assertEquals(status, ErrorCode.of(client.closeStatus()));
    }

    private void assertRefused(final ErrorCode status, final Consumer<StepClient> sendRest)
    {
        final long position = fixture.positions().append().get();
        sendRest.accept(steps.messages(2, FILLS, 0, 8));
        assertEquals(status, awaitAnswer().status());
        assertEquals(position, fixture.positions().append().get());
        steps.epoch++;
    }

    /** In a new session. A failed condition reports the end of its queue. */
    private void assertState(final long offset, final long... ends)
    {
        assertEquals(offset, acquire(1));
        for (int queueId = 0; queueId < ends.length; queueId++)
        {
            assertEquals(new Answer(ErrorCode.CONDITION_FAILED, FILLS, queueId, ends[queueId]),
                answer(steps.messages(1, FILLS, 0, 8).condition(FILLS, queueId, -1)));
            steps.epoch++;
        }
    }

    private Answer answer(final StepClient step)
    {
        step.send();
        return awaitAnswer();
    }

    private Answer awaitAnswer()
    {
        List<Answer> answers = List.of();
        for (int i = 0; i < 100 && answers.isEmpty(); i++)
        {
            fixture.pass(MILLISECONDS.toNanos(20));
            answers = steps.answers();
        }
        assertEquals(1, answers.size(), fixture.errors::toString);
        return answers.get(0);
    }

    private ErrorCode commit(final long offset)
    {
        member.commitOffset(steps.groupId, steps.generation, offset, true);
        return ErrorCode.of(new OffsetReplyDecoder()
            .wrapAndApplyHeader(member.frame(OffsetReplyDecoder.TEMPLATE_ID), 0, member.replyHeader()).status());
    }

    /** Returns the offset of the group. */
    private long acquire(final long memberId)
    {
        member = new TestMember(fixture, memberId);
        member.joinGroup("risk");
        final int groupId = new GroupReplyDecoder()
            .wrapAndApplyHeader(member.frame(GroupReplyDecoder.TEMPLATE_ID), 0, member.replyHeader()).groupId();
        member.acquire(groupId, 0);
        final LeaseReplyDecoder lease = new LeaseReplyDecoder()
            .wrapAndApplyHeader(member.frame(LeaseReplyDecoder.TEMPLATE_ID), 0, member.replyHeader());
        assertEquals(OK, ErrorCode.of(lease.status()));
        steps = new StepClient(member).member(groupId, lease.generation());
        return lease.queueOffset();
    }
}
