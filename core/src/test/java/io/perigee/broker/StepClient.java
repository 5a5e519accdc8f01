package io.perigee.broker;

import io.perigee.protocol.BatchEntry;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.SendAckDecoder;
import io.perigee.protocol.SendStepEncoder;
import io.perigee.protocol.StepLayout;
import io.perigee.transport.Lane;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** Sends steps as single frames. Messages, conditions and inputs must be added in this order. */
public final class StepClient
{
    private static final int PART_LENGTH = 1000;

    int groupId;
    long generation;
    int epoch;

    private final TestClient client;
    private final ExpandableArrayBuffer rows = new ExpandableArrayBuffer();
    private int length;
    private int messageCount;
    private int conditionCount;
    private int inputCount;

    /** A row of a SendAck. */
    public record Answer(ErrorCode status, long position, int queueId, long queueOffset)
    {
    }

    StepClient(final TestClient client)
    {
        this.client = client;
    }

    /** A new session, as the only member of a group. */
    public static StepClient join(final BrokerFixture fixture, final String group)
    {
        final TestClient client = new TestClient(fixture, Lane.REQUEST);
        client.sessionTimeoutMs = Integer.MAX_VALUE;
        client.open(Lane.REQUEST);
        client.joinGroup(group);
        final GroupReplyDecoder reply =
            new GroupReplyDecoder().wrapAndApplyHeader(client.awaitReply(), 0, client.replyHeader());
        return new StepClient(client).member(reply.groupId(), reply.generation());
    }

    StepClient member(final int newGroupId, final long newGeneration)
    {
        groupId = newGroupId;
        generation = newGeneration;
        return this;
    }

    public StepClient messages(final int count, final int topicId, final int queueId, final int bodyLength)
    {
        for (int i = 0; i < count; i++)
        {
            StepLayout.putQueue(rows, length, topicId, queueId);
            rows.setMemory(length + StepLayout.PAYLOAD_OFFSET, bodyLength, (byte)'s');
            BatchEntry.putHeader(rows, length + StepLayout.ENTRY_OFFSET, 0, 0, bodyLength, 0, 0);
            length += StepLayout.messageLength(rows, length);
        }
        messageCount += count;
        return this;
    }

    public StepClient condition(final int topicId, final int queueId, final long end)
    {
        StepLayout.putQueue(rows, length, topicId, queueId);
        StepLayout.putExpected(rows, length, end);
        length += StepLayout.CONDITION_LENGTH;
        conditionCount++;
        return this;
    }

    public StepClient input(final int topicId, final int queueId, final long expected, final long next)
    {
        StepLayout.putQueue(rows, length, topicId, queueId);
        StepLayout.putExpected(rows, length, expected);
        StepLayout.putInput(rows, length, next, generation, client.resetEpoch);
        length += StepLayout.INPUT_LENGTH;
        inputCount++;
        return this;
    }

    public void send()
    {
        send((frame) -> {});
    }

    /** Send the step with a change of its first frame, and start the next one. */
    void send(final Consumer<SendStepEncoder> change)
    {
        final SendStepEncoder frame = new SendStepEncoder().wrapAndApplyHeader(client.buffer, 0, client.header)
            .sessionId(client.sessionId).sequence(client.nextSequence++)
            .epoch(epoch).logId(0).term(0).groupId(groupId)
            .messageCount(messageCount).conditionCount(conditionCount).inputCount(inputCount)
            .putPayload(rows, 0, Math.min(length, PART_LENGTH));
        frame.head().bornTimestampUs(0).producerId(0).producerSequence(0).producerEpoch(0).isRepeated(0)
            .payloadLengthBytes(length);
        change.accept(frame);
        client.deliver(frame.encodedLength());
        for (int at = PART_LENGTH; at < length; at += PART_LENGTH)
        {
            client.sendPart(at, Arrays.copyOfRange(rows.byteArray(), at, Math.min(length, at + PART_LENGTH)));
        }
        length = 0;
        messageCount = 0;
        conditionCount = 0;
        inputCount = 0;
    }

    /** The answers that have come since the last call. The broker does not run. */
    public List<Answer> answers()
    {
        final List<Answer> answers = new ArrayList<>();
        for (MutableDirectBuffer frame = client.take(); null != frame; frame = client.take())
        {
            if (SendAckDecoder.TEMPLATE_ID == client.templateId(frame))
            {
                final SendAckDecoder ack = new SendAckDecoder().wrapAndApplyHeader(frame, 0, client.replyHeader());
                ack.results().forEach((row) -> answers.add(
                    new Answer(ErrorCode.of(row.status()), row.position(), row.queueId(), row.queueOffset())));
            }
        }
        return answers;
    }
}
