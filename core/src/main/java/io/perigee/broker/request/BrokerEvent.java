package io.perigee.broker.request;

import io.perigee.broker.config.Term;
import io.perigee.broker.search.SearchRequest;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Limit;
import io.perigee.protocol.MemberState;

/**
 * A request in the ring. Preallocated and reused: ingress fills the first part, the sequencer the second, the ack stage
 * reads both. Plain fields, because the ring orders the accesses.
 */
public final class BrokerEvent
{
    ClientSession session;
    EventKind kind;
    long requestSequence;

    /** Fields of a message or batch. */
    int payloadLength;
    int keysLength;
    int propertiesLength;
    int messageCount;
    long tagHash;
    long bornTimestampMs;
    long producerId;
    long producerSequence;
    int producerEpoch;
    /** Whether the producer may have sent it before. */
    boolean isRepeated;
    int topicId;
    int queueId;
    int userFlag;
    /** Whether the latency of the message is measured, and when it was received then. */
    boolean isSampled;
    long receivedNs;

    /** Where the payload lies in the slab, if it is not in {@link #largePayload}. */
    long slabPosition;
    /** The payload if it came in parts, else null. */
    LargePayload largePayload;
    /** Of a run, whose payload is the entries of a batch record: their length if all are short and equal, else 0. */
    int stride;
    /** Of a run that is appended message by message: how many are done, and the length of their entries. */
    int doneCount;
    int doneLength;
    /** Of a run: where the outcomes of its messages are, and in how many rows. */
    RunResults results;
    int resultCount;

    /** Of a group's request: generation of the membership or of a lease. */
    long generation;
    int groupId;
    /** Of a member that joins; the id is 0 for an only one. */
    long memberId;
    long subscriptionHash;
    /** Of the names of its tags; 0 if the client does not say. */
    long tagsHash;
    /** Of a request about the start of a group, else null. */
    GroupStartRequest groupStart;
    /** Whether a member releases a queue. */
    boolean isRelease;
    /** Whether it only asks if another member waits for the queue. */
    boolean isOffer;
    /** Of a lease: whether another member had the queue since the last one. */
    boolean wasTaken;
    /** Of a queue that is taken: when its lost owner loses it; 0 if the owner is connected. */
    int retryMs;
    /** Of a session that ends: until when its client may consume the queues that it had. */
    long leaseEndNs;
    /** Of a message that is sent back: level of its delay, 0 for the next one, less than 0 for a dead letter. */
    int delayLevel;
    /** Of a message that is sent back: how often it is delivered again at the most. */
    int maxReconsumeCount;
    /** Queue offset of a commit or reset, kind of an offset query, or position of a message that is sent back. */
    long argument;
    /** Whether a commit is answered only when it is in the log. */
    boolean isDurable;
    /** Of a commit: the log that the offset belongs to, 0 if the client does not say. */
    long logId;
    /** Of an offset: how often it was reset; less than 0 in a commit if the client does not say. */
    int resetEpoch;
    /** Whether a reset ends with this queue. */
    boolean isLastReset;
    /** Of a request about the role. */
    int action;
    int requiredSlaves;
    /** Settings of a topic. */
    int readQueueCount;
    int writeQueueCount;
    /** Of a topic or the broker; less than 0 if it is not changed. */
    int permission;
    /** Topic or group by name, or topic that was created for a message that is sent back; else null. */
    String name;
    /** What is searched for; null for other requests, and if no further search may be open. */
    SearchRequest search;

    /** The term in which the event waits for {@link #endPosition}. */
    Term term;
    /** The event is answered when the commit position reaches this one. */
    long endPosition;
    /** Position of the first record. */
    long position;
    /** Queue offset of the first record, the offset that was asked for, or the lowest latency that was. */
    long queueOffset;
    int recordLength;
    int status;
    /** The {@link Limit} that has caused the status, as in a reply. */
    long limit;
    /** Members of a group that must start again because its offsets were reset, else null. */
    GroupMembers.Member[] resetMembers;
    /** Members of a group that has changed, to be sent to all of them; else null. */
    GroupMembers.Member[] members;
    /** What an administrator has asked for, else null. */
    GroupDescription description;
    /** The only member that they are sent to, because a queue is free or wanted; null for all. */
    ClientSession waiting;
    /** Round of heartbeats that a quorum must have answered before the reply; 0 for none. */
    long round;
    /** The answer about a Raft group. */
    MemberState member;
    String explanation;

    /**
     * Forget the last use.
     *
     * @param newSession that the request came from.
     */
    void begin(final ClientSession newSession)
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
        groupId = 0;
        generation = 0;
        memberId = 0;
        groupStart = null;
        isRelease = false;
        isOffer = false;
        wasTaken = false;
        retryMs = 0;
        isDurable = false;
        logId = 0;
        resetEpoch = 0;
        isLastReset = false;
        name = null;
        search = null;
        term = null;
        endPosition = 0;
        position = 0;
        queueOffset = 0;
        recordLength = 0;
        status = 0;
        limit = Limit.NONE;
        resetMembers = null;
        members = null;
        description = null;
        waiting = null;
        round = 0;
    }

    /** Refuse the request, because it would exceed a limit of this value. */
    void refuse(final Limit reached, final int value)
    {
        status = (Limit.QUEUES_PER_TOPIC == reached ? ErrorCode.QUEUE_COUNT_INVALID : ErrorCode.LIMIT_REACHED).status();
        limit = reached.field(value);
    }

    boolean isSend()
    {
        return EventKind.SEND == kind || EventKind.SEND_RUN == kind || EventKind.SEND_BATCH == kind;
    }

    /** Copy the fields that the first frame of a message or batch has. */
    void copyMessage(final BrokerEvent other)
    {
        kind = other.kind;
        requestSequence = other.requestSequence;
        payloadLength = other.payloadLength;
        keysLength = other.keysLength;
        propertiesLength = other.propertiesLength;
        messageCount = other.messageCount;
        tagHash = other.tagHash;
        bornTimestampMs = other.bornTimestampMs;
        producerId = other.producerId;
        producerSequence = other.producerSequence;
        producerEpoch = other.producerEpoch;
        isRepeated = other.isRepeated;
        topicId = other.topicId;
        queueId = other.queueId;
        userFlag = other.userFlag;
    }
}
