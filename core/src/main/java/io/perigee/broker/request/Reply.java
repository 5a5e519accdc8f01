package io.perigee.broker.request;

import io.perigee.protocol.MemberState;

/**
 * The answer to a request, or to a run of sends. Preallocated and reused by {@link ReplyRing}.
 */
final class Reply
{
    EventKind kind;
    /** Of the first request. */
    long requestSequence;
    /** Of the first record. */
    long position;
    /** Of the first record, or the offset that was asked for. */
    long queueOffset;
    long generation;
    int recordLength;
    int topicId;
    int queueId;
    int groupId;
    int resetEpoch;
    int retryMs;
    GroupDescription description;
    GroupStartRequest groupStart;
    MemberState member;
    String explanation;
    boolean wasTaken;
    boolean hasLeases;
    int status;
    long limit;
    /** How many requests it answers. */
    int runLength;

    void set(final BrokerEvent event)
    {
        kind = event.kind;
        requestSequence = event.requestSequence;
        position = event.position;
        queueOffset = event.queueOffset;
        generation = event.generation;
        recordLength = event.recordLength;
        topicId = event.topicId;
        queueId = event.queueId;
        groupId = event.groupId;
        resetEpoch = event.resetEpoch;
        retryMs = event.retryMs;
        description = event.description;
        groupStart = event.groupStart;
        member = event.member;
        explanation = event.explanation;
        wasTaken = event.wasTaken;
        hasLeases = 0 != event.memberId;
        status = event.status;
        limit = event.limit;
        runLength = 1;
    }
}
