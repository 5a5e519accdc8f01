package io.perigee.broker.request;

import io.perigee.broker.state.Term;
import io.perigee.protocol.FeedLayout;
import io.perigee.protocol.StepLayout;

/**
 * A send in the ring, or the carrier of another request. Preallocated and reused: ingress fills the first part, the
 * sequencer the second, the ack stage reads both. Plain fields, because the ring orders the accesses.
 */
public final class BrokerEvent
{
    public ClientSession session;
    public EventKind kind;
    public long requestSequence;

    /** Fields of a message or batch. */
    public int payloadLength;
    public int keysLength;
    public int propertiesLength;
    public int messageCount;
    public long tagHash;
    public long bornTimestampUs;
    public long producerId;
    public long producerSequence;
    public int producerEpoch;
    /** Whether the producer may have sent it before. */
    public boolean isRepeated;
    public int topicId;
    public int queueId;
    public int userFlag;
    /** Of the kind SEND_DEFERRED. */
    public SendKind sendKind;
    /** Of a delayed send: as in {@link io.perigee.protocol.Delay}. */
    public int delayKind;
    public long delay;
    /** Of a recall: the position that it names, and what its kind has loaded for that. */
    public long namedPosition;
    /** Whether a recall has no effect on a message of another topic. */
    public boolean isOnlyInTopic;
    public long loadedPosition;
    /** Of a step: as in its frame. */
    public int conditionCount;
    public int inputCount;
    public int groupId;
    public int stepEpoch;
    public long expectedLogId;
    public long expectedTerm;
    /** Whether the latency of the message is measured, and when it was received then. */
    public boolean isSampled;
    public long receivedNs;

    /** Where the payload lies in the slab, if it is not in {@link #largePayload}. */
    public long slabPosition;
    /** The payload if it came in parts and takes several pages, else null. */
    public LargePayload largePayload;
    /** Of a run, whose payload is the entries of a batch record: their length if all are short and equal, else 0. */
    public int stride;
    /** Of a run: the producer sequence of its last message. A feed can have gaps before it. */
    public long lastProducerSequence;
    /** Of a run: bit n is set if the frame n after its first one starts no message, as a further part does. */
    public long partBits;
    /** Of a run that is appended message by message: how many are done, and the length of their entries. */
    public int doneCount;
    public int doneLength;
    /** Of a run: where its results are, and their length in bytes. */
    RunResults results;
    public int resultsLength;

    /** Of the kinds REQUEST and CLOSE, else null. */
    public Request request;

    /** The term in which the event waits for {@link #endPosition}. */
    public Term term;
    /** The event is answered when the commit position reaches this one. */
    public long endPosition;
    /** Position of the first record. */
    public long position;
    /** Queue offset of the first record. */
    public long queueOffset;
    public int recordLength;
    public int status;

    /**
     * Forget the last use.
     *
     * @param newSession that the request came from.
     */
    public void begin(final ClientSession newSession)
    {
        session = newSession;
        kind = null;
        isSampled = false;
        requestSequence = 0;
        largePayload = null;
        payloadLength = 0;
        messageCount = 1;
        topicId = 0;
        queueId = 0;
        request = null;
        term = null;
        endPosition = 0;
        position = 0;
        queueOffset = 0;
        recordLength = 0;
        status = 0;
    }

    public boolean isSend()
    {
        return EventKind.SEND == kind || EventKind.SEND_RUN == kind || EventKind.SEND_BATCH == kind ||
            EventKind.SEND_DEFERRED == kind || EventKind.SEND_STEP == kind;
    }

    /** Of a send: whether its producer is a feed, and so its producer sequence a position. */
    public boolean isOfFeed()
    {
        return FeedLayout.MESSAGE_ID == producerId;
    }

    /** Of a run: the sequence of the message after so many messages, of which only the last may have parts. */
    long sequenceAfter(final long sequence, final int count)
    {
        final long distance = sequence + count - requestSequence;
        return sequence + count + (distance < Long.SIZE ? Long.numberOfTrailingZeros(~(partBits >>> distance)) : 0);
    }

    /** Length of the messages at the start of the payload of a step. */
    public int stepMessagesLength()
    {
        return payloadLength - StepLayout.trailerLength(conditionCount, inputCount);
    }

    /** Replace the client's producer id by that of its principal. Ingress, when the event is complete. */
    public void ownProducerId()
    {
        if (null != session.identity && isSend() && !isOfFeed())
        {
            producerId = session.ownedProducerId(producerId);
        }
    }

    /** Copy the fields that the first frame of a message or batch has. */
    public void copyMessage(final BrokerEvent other)
    {
        kind = other.kind;
        requestSequence = other.requestSequence;
        payloadLength = other.payloadLength;
        keysLength = other.keysLength;
        propertiesLength = other.propertiesLength;
        messageCount = other.messageCount;
        tagHash = other.tagHash;
        bornTimestampUs = other.bornTimestampUs;
        producerId = other.producerId;
        producerSequence = other.producerSequence;
        producerEpoch = other.producerEpoch;
        isRepeated = other.isRepeated;
        topicId = other.topicId;
        queueId = other.queueId;
        userFlag = other.userFlag;
        sendKind = other.sendKind;
        delayKind = other.delayKind;
        delay = other.delay;
        namedPosition = other.namedPosition;
        isOnlyInTopic = other.isOnlyInTopic;
        loadedPosition = other.loadedPosition;
        conditionCount = other.conditionCount;
        inputCount = other.inputCount;
        groupId = other.groupId;
        stepEpoch = other.stepEpoch;
        expectedLogId = other.expectedLogId;
        expectedTerm = other.expectedTerm;
    }
}
