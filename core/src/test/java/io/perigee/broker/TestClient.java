package io.perigee.broker;

import io.perigee.journal.record.EntryReader;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.AuthorizeEncoder;
import io.perigee.protocol.BatchEntry;
import io.perigee.protocol.BrokerAlterEncoder;
import io.perigee.protocol.CloseSessionDecoder;
import io.perigee.protocol.ConnectEncoder;
import io.perigee.protocol.ConnectReplyDecoder;
import io.perigee.protocol.CreditEncoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupDescribeEncoder;
import io.perigee.protocol.GroupJoinEncoder;
import io.perigee.protocol.HalfSend;
import io.perigee.protocol.KeepAliveDecoder;
import io.perigee.protocol.KeepAliveEncoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.MessageQueryEncoder;
import io.perigee.protocol.OffsetCommitEncoder;
import io.perigee.protocol.OffsetQueryEncoder;
import io.perigee.protocol.OffsetResetEncoder;
import io.perigee.protocol.PullEncoder;
import io.perigee.protocol.PullStopEncoder;
import io.perigee.protocol.RecallEncoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.RecordsEncoder;
import io.perigee.protocol.SendAckDecoder;
import io.perigee.protocol.SendBatchEncoder;
import io.perigee.protocol.SendDelayedEncoder;
import io.perigee.protocol.SendEncoder;
import io.perigee.protocol.SendHalfEncoder;
import io.perigee.protocol.SendHeadEncoder;
import io.perigee.protocol.SendPartEncoder;
import io.perigee.protocol.TopicAlterEncoder;
import io.perigee.protocol.TopicCreateEncoder;
import io.perigee.protocol.TopicDeleteEncoder;
import io.perigee.protocol.TopicDescribeEncoder;
import io.perigee.sim.SimulatedLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Arrays;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Sends and receives single frames, so that a test can break the protocol.
 */
class TestClient
{
    private static final int PART_LENGTH = 1000;
    private static final EntryReader ENTRIES = new EntryReader();

    private final BrokerFixture fixture;
    private final SimulatedLink link;
    final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final MessageHeaderDecoder replyHeader = new MessageHeaderDecoder();
    final UnsafeBuffer buffer = new UnsafeBuffer(new byte[64 * 1024]);
    long sessionId;
    long previousSessionId;
    long processId;
    int sessionTimeoutMs = 5_000;
    /** In the header of the next Connect. */
    int version = MessageHeaderEncoder.SCHEMA_VERSION;
    boolean watchesLastValues;
    long nextSequence = 1;
    int maxCount;
    long logId;
    int resetEpoch;
    long positionTerm;
    /** Of a member of a group; 0 for an only one. */
    long memberId;
    long subscriptionHash;
    /** Of pulls. */
    int leaseGroupId;
    /** That the next pulls name. */
    int filterId;
    long leaseGeneration;
    private long producerId;
    private long producerSequence;
    private int producerEpoch;

    TestClient(final BrokerFixture fixture, final Lane lane)
    {
        this.fixture = fixture;
        this.link = fixture.connect(lane);
    }

    static TestClient connected(final BrokerFixture fixture, final Lane lane)
    {
        final TestClient client = new TestClient(fixture, lane);
        client.open(lane);

        return client;
    }

    final void open(final Lane lane)
    {
        connect(lane, 8);
        sessionId = new ConnectReplyDecoder().wrapAndApplyHeader(reply(), 0, replyHeader).sessionId();
    }

    /** The end of the broker, which a test can make refuse writes. */
    SimulatedLink link()
    {
        return link.peer();
    }

    /** Take the oldest frame of the broker; null without one. */
    UnsafeBuffer take()
    {
        final UnsafeBuffer[] taken = {null};
        link.poll((from, frame, offset, length) ->
        {
            final byte[] bytes = new byte[length];
            frame.getBytes(offset, bytes);
            taken[0] = new UnsafeBuffer(bytes);
            return FrameAction.CONTINUE;
        }, 1);

        return null != taken[0] && RecordsDecoder.TEMPLATE_ID == taken[0].getShort(Short.BYTES) ?
            expandExcerpts(taken[0]) : taken[0];
    }

    /** The same frame with a record for each message. */
    private static UnsafeBuffer expandExcerpts(final UnsafeBuffer frame)
    {
        final int first = MessageHeaderDecoder.ENCODED_LENGTH + RecordsDecoder.BLOCK_LENGTH + Integer.BYTES;
        final ExpandableArrayBuffer records = new ExpandableArrayBuffer();
        records.putBytes(0, frame, 0, first);
        int end = first;
        int count = 0;
        for (int offset = first; offset < frame.capacity(); offset += RecordLayout.length(frame, offset))
        {
            final int length = RecordLayout.length(frame, offset);
            final boolean isExcerpt = RecordType.BATCH == RecordLayout.type(frame, offset);
            boolean hasNext = !isExcerpt ||
                ENTRIES.wrap(frame, offset, length, RecordLayout.deliveredPosition(frame, offset)) &&
                ENTRIES.moveTo(ENTRIES.firstOffset());
            for (; hasNext; hasNext = isExcerpt && ENTRIES.moveTo(ENTRIES.endOffset()))
            {
                final RecordView record = isExcerpt ? ENTRIES.expand() : new RecordView().wrap(frame, offset);
                records.putBytes(end, record.buffer(), record.offset(), record.length());
                end += record.length();
                count++;
            }
        }
        records.putInt(first - Integer.BYTES, end - first);
        new RecordsEncoder().wrap(records, MessageHeaderDecoder.ENCODED_LENGTH).recordCount(count);

        return new UnsafeBuffer(Arrays.copyOf(records.byteArray(), end));
    }

    void connect(final Lane lane, final int maxInFlight)
    {
        sendConnect(lane, maxInFlight);
        fixture.runUntilIdle();
    }

    /**
     * Send as an idempotent producer from now on.
     *
     * @param id       of the producer.
     * @param epoch    of the producer.
     * @param sequence of the next message, or its complement if it may have been sent before.
     * @return this.
     */
    TestClient producer(final long id, final int epoch, final long sequence)
    {
        producerId = id;
        producerEpoch = epoch;
        producerSequence = sequence;
        return this;
    }

    void sendConnect(final Lane lane, final int maxInFlight)
    {
        final ConnectEncoder connect = new ConnectEncoder().wrapAndApplyHeader(buffer, 0, header);
        connect.incarnation(42).lane(lane.code()).maxInFlight(maxInFlight)
            .sessionTimeoutMs(sessionTimeoutMs).previousSessionId(previousSessionId).processId(processId)
            .clientId("test").clientVersion("1").hostName("");
        header.version(version);
        deliver(connect.encodedLength());
    }

    long send(final int topicId, final int queueId, final String body)
    {
        return send(topicId, queueId, body.getBytes(), 0);
    }

    long send(final int topicId, final int queueId, final byte[] body, final long tagHash)
    {
        final SendEncoder send = sendHeader(topicId, queueId, body.length, tagHash);
        send.putPayload(body, 0, body.length);
        deliver(send.encodedLength());

        return nextSequence++;
    }

    /**
     * Send a message in parts.
     *
     * @param body      of the message.
     * @param partLength of each part.
     * @param partLimit how many parts to send at the most.
     * @return sequence of the first part.
     */
    long sendInParts(final byte[] body, final int partLength, final int partLimit)
    {
        final long sequence = nextSequence;
        final SendEncoder send = sendHeader(1, 0, body.length, 0);
        send.putPayload(body, 0, partLength);
        deliver(send.encodedLength());
        nextSequence++;
        int offset = partLength;
        for (int part = 1; part < partLimit && offset < body.length; part++)
        {
            final int length = Math.min(partLength, body.length - offset);
            final SendPartEncoder next = new SendPartEncoder().wrapAndApplyHeader(buffer, 0, header)
                .sessionId(sessionId).sequence(nextSequence++).payloadOffset(offset);
            next.putPayload(body, offset, length);
            deliver(next.encodedLength());
            offset += length;
        }

        return sequence;
    }

    /**
     * Send any batch.
     *
     * @param messageCount to claim.
     * @param totalLength  to claim.
     * @param payload      first, or only, part.
     */
    void sendBatch(final int messageCount, final int totalLength, final byte[] payload)
    {
        final SendBatchEncoder batch = new SendBatchEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).topicId(1).queueId(0).messageCount(messageCount);
        putHead(batch.head(), totalLength);
        batch.putPayload(payload, 0, payload.length);
        deliver(batch.encodedLength());
    }

    /**
     * Send a batch with one entry, in as many parts as it takes.
     *
     * @param messageCount     that it claims.
     * @param keysLength       of the message.
     * @param propertiesLength of the message.
     * @param bodyLength       of the message.
     */
    void sendBatch(final int messageCount, final int keysLength, final int propertiesLength, final int bodyLength)
    {
        final byte[] payload = new byte[BatchEntry.entryLength(keysLength + propertiesLength + bodyLength)];
        BatchEntry.putHeader(new UnsafeBuffer(payload), 0, keysLength, propertiesLength, bodyLength, 0, 0);
        sendBatch(messageCount, payload);
    }

    /**
     * Send a batch in as many parts as it takes.
     *
     * @param messageCount that it claims.
     * @param payload      all entries.
     */
    void sendBatch(final int messageCount, final byte[] payload)
    {
        sendBatch(messageCount, payload.length, Arrays.copyOf(payload, Math.min(payload.length, PART_LENGTH)));
        for (int offset = PART_LENGTH; offset < payload.length; offset += PART_LENGTH)
        {
            sendPart(offset, Arrays.copyOfRange(payload, offset, Math.min(payload.length, offset + PART_LENGTH)));
        }
    }

    /**
     * Send a message with any lengths.
     *
     * @param totalLength      to claim.
     * @param keysLength       to claim.
     * @param propertiesLength to claim.
     * @param payload          first, or only, part.
     */
    void sendClaiming(
        final int totalLength, final int keysLength, final int propertiesLength, final byte[] payload)
    {
        final SendEncoder send = sendHeader(1, 0, totalLength, 0);
        send.message().keysLengthBytes(keysLength).propertiesLengthBytes(propertiesLength);
        nextSequence++;
        send.putPayload(payload, 0, payload.length);
        deliver(send.encodedLength());
    }

    /** Send a message with keys, separated by blanks, and a unique id, null for none. */
    void sendKeyed(final int queueId, final String keys, final String uniqueId, final String body)
    {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[2048]);
        final int keysLength = payload.putStringWithoutLengthUtf8(0, keys);
        final int propertiesLength = null == uniqueId ? 0 :
            PropertiesCodec.append(payload, keysLength, 0, "UNIQ_KEY", uniqueId);
        final int bodyLength = payload.putStringWithoutLengthUtf8(keysLength + propertiesLength, body);
        final int length = keysLength + propertiesLength + bodyLength;
        final SendEncoder send = sendHeader(1, queueId, length, 0);
        send.message().keysLengthBytes(keysLength).propertiesLengthBytes(propertiesLength);
        nextSequence++;
        send.putPayload(payload, 0, length);
        deliver(send.encodedLength());
    }

    void sendDelayed(final int topicId, final String body, final int kind, final long delay)
    {
        sendHeader(topicId, 0, body.length(), 0);
        final SendDelayedEncoder send =
            new SendDelayedEncoder().wrapAndApplyHeader(buffer, 0, header).delayKind(kind).delay(delay);
        send.putPayload(body.getBytes(), 0, body.length());
        nextSequence++;
        deliver(send.encodedLength());
    }

    void sendHalf(final String group)
    {
        final UnsafeBuffer properties = new UnsafeBuffer(new byte[256]);
        final int length = PropertiesCodec.append(properties, 0, 0, HalfSend.GROUP, group);
        producer(sessionId, 0, 0).sendHeader(1, 0, length, 0).message().propertiesLengthBytes(length);
        nextSequence++;
        deliver(new SendHalfEncoder().wrapAndApplyHeader(buffer, 0, header)
            .putPayload(properties, 0, length).encodedLength());
    }

    void recall(final int topicId, final long dueMs, final long position)
    {
        final RecallEncoder recall = new RecallEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++)
            .topicId(topicId).position(position).dueTimestampMs(dueMs).isOnlyInTopic(0);
        putHead(recall.head(), 0);
        deliver(recall.putPayload(new byte[0], 0, 0).encodedLength());
    }

    void sendPart(final int payloadOffset, final byte[] slice)
    {
        final SendPartEncoder part = new SendPartEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).payloadOffset(payloadOffset);
        part.putPayload(slice, 0, slice.length);
        deliver(part.encodedLength());
    }

    private SendEncoder sendHeader(final int topicId, final int queueId, final int length, final long tagHash)
    {
        final SendEncoder send =
            new SendEncoder().wrapAndApplyHeader(buffer, 0, header).sessionId(sessionId).sequence(nextSequence);
        putHead(send.head(), length);
        send.message().topicId(topicId).queueId(queueId).tagHash((int)tagHash).userFlag(7)
            .keysLengthBytes(0).propertiesLengthBytes(0);
        return send;
    }

    private void putHead(final SendHeadEncoder head, final int length)
    {
        head.bornTimestampUs(fixture.epochMs() * 1000).producerId(producerId).producerEpoch(producerEpoch)
            .producerSequence(Math.max(producerSequence, ~producerSequence)).isRepeated(producerSequence < 0 ? 1 : 0)
            .payloadLengthBytes(length);
    }

    void createTopic(final String name, final int queueCount)
    {
        final TopicCreateEncoder create = new TopicCreateEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).queueCount(queueCount).maxAutoQueues(0).topicName(name);
        deliver(create.encodedLength());
    }

    void authorize(final String token)
    {
        final AuthorizeEncoder authorize = new AuthorizeEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).token(token);
        deliver(authorize.encodedLength());
    }

    void alterTopic(
        final String name, final int readQueueCount, final int writeQueueCount, final int permission)
    {
        alterTopic(name, readQueueCount, writeQueueCount, permission, false);
    }

    void alterTopic(
        final String name,
        final int readQueueCount,
        final int writeQueueCount,
        final int permission,
        final boolean isForced)
    {
        final TopicAlterEncoder alter = new TopicAlterEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).isForced(isForced ? 1 : 0)
            .readQueueCount(readQueueCount).writeQueueCount(writeQueueCount).permission(permission).topicName(name);
        deliver(alter.encodedLength());
    }

    void deleteTopic(final String name)
    {
        final TopicDeleteEncoder delete = new TopicDeleteEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).topicName(name);
        deliver(delete.encodedLength());
    }

    void alterBroker(final int permission)
    {
        final BrokerAlterEncoder alter = new BrokerAlterEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).permission(permission);
        deliver(alter.encodedLength());
    }

    void describeTopic(final String name, final int topicId)
    {
        final TopicDescribeEncoder describe = new TopicDescribeEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).topicId(topicId)
            .watchesLastValues(watchesLastValues ? 1 : 0).topicName(name);
        deliver(describe.encodedLength());
    }

    void joinGroup(final String name)
    {
        final GroupJoinEncoder join = new GroupJoinEncoder().wrapAndApplyHeader(buffer, 0, header).commitKind(0)
            .sessionId(sessionId).sequence(nextSequence++).memberId(memberId).subscriptionHash(subscriptionHash)
            .tagsHash(0).groupName(name).subscription("");
        deliver(join.encodedLength());
    }

    void describeGroup(final String name)
    {
        final GroupDescribeEncoder describe = new GroupDescribeEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).groupName(name);
        deliver(describe.encodedLength());
    }

    void commitOffset(final int groupId, final long generation, final long queueOffset, final boolean isDurable)
    {
        final OffsetCommitEncoder commit = new OffsetCommitEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).generation(generation).queueOffset(queueOffset)
            .topicId(1).queueId(0).groupId(groupId).durable(isDurable ? 1 : 0).logId(logId).resetEpoch(resetEpoch)
            .afterLoss(0);
        deliver(commit.encodedLength());
    }

    void resetOffset(final int groupId, final long queueOffset, final boolean isLast)
    {
        final OffsetResetEncoder reset = new OffsetResetEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).queueOffset(queueOffset)
            .topicId(1).queueId(0).groupId(groupId).last(isLast ? 1 : 0);
        deliver(reset.encodedLength());
    }

    void queryOffset(final int groupId, final int kind)
    {
        final OffsetQueryEncoder query = new OffsetQueryEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).topicId(1).queueId(0).groupId(groupId).kind(kind);
        deliver(query.encodedLength());
    }

    void search(
        final int kind, final int queueId, final String key, final long beginTimestampMs, final long position)
    {
        final MessageQueryEncoder query = new MessageQueryEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).beginTimestampMs(beginTimestampMs)
            .endTimestampMs(Long.MAX_VALUE).position(position).kind(kind).topicId(1).queueId(queueId).maxCount(maxCount)
            .key(key);
        deliver(query.encodedLength());
    }

    void pull(final long pullId, final long queueOffset, final long lastTerm, final long credit, final long... tags)
    {
        final PullEncoder pull = new PullEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).pullId(pullId).queueOffset(queueOffset).lastTerm(lastTerm)
            .creditLimitBytes(credit).topicId(1).queueId(0).longPollMs(1_000).logId(logId)
            .positionTerm(positionTerm).generation(leaseGeneration).groupId(leaseGroupId)
            .filterId(filterId);
        select(pull);
        final PullEncoder.TagHashesEncoder hashes = pull.tagHashesCount(tags.length);
        for (final long tag : tags)
        {
            hashes.next().tagHash(tag);
        }
        deliver(pull.encodedLength());
    }

    /** Name the watch lists and the last values of a pull. */
    void select(final PullEncoder pull)
    {
        pull.keyListId(0).tagListId(0).startedNumber(0).isInSnapshot(0).conflates(0);
    }

    /** Pull a queue from its start. */
    void pullQueue(final int topicId, final int queueId)
    {
        final PullEncoder pull = new PullEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence).pullId(nextSequence++).queueOffset(0).lastTerm(0)
            .creditLimitBytes(100_000).topicId(topicId).queueId(queueId).longPollMs(10_000).logId(0).positionTerm(0)
            .generation(0).groupId(0).filterId(0);
        select(pull);
        pull.tagHashesCount(0);
        deliver(pull.encodedLength());
    }

    void credit(final long pullId, final long creditLimit)
    {
        final CreditEncoder credit = new CreditEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).pullId(pullId).creditLimitBytes(creditLimit);
        deliver(credit.encodedLength());
    }

    void stop(final long pullId)
    {
        final PullStopEncoder stop = new PullStopEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).pullId(pullId);
        deliver(stop.encodedLength());
    }

    void keepAlive()
    {
        final KeepAliveEncoder keepAlive = new KeepAliveEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++);
        deliver(keepAlive.encodedLength());
    }

    /** A request whose numbers are 0, and whose text is empty. */
    void sendZeros(final int templateId, final int blockLength)
    {
        buffer.setMemory(0, MessageHeaderEncoder.ENCODED_LENGTH + blockLength + Short.BYTES, (byte)0);
        new KeepAliveEncoder().wrapAndApplyHeader(buffer, 0, header).sessionId(sessionId).sequence(nextSequence++);
        header.templateId(templateId).blockLength(blockLength);
        deliver(blockLength + Short.BYTES);
    }

    void garbage()
    {
        buffer.setMemory(0, 64, (byte)0x5A);
        deliver(64 - MessageHeaderEncoder.ENCODED_LENGTH);
    }

    /** Step the broker, then take its oldest frame that is not a keep-alive; null without one. */
    MutableDirectBuffer reply()
    {
        fixture.runUntilIdle();
        UnsafeBuffer frame = take();
        while (null != frame && KeepAliveDecoder.TEMPLATE_ID == templateId(frame))
        {
            frame = take();
        }

        return frame;
    }

    /** As {@link #reply()}, but time may pass: the appender waits briefly for a background reader that pauses. */
    MutableDirectBuffer awaitReply()
    {
        final MutableDirectBuffer frame = reply();
        if (null != frame)
        {
            return frame;
        }

        fixture.pause(1_000_000);
        return reply();
    }

    /** Step the broker and expect an acknowledgement. */
    int ackStatus()
    {
        return ack().status();
    }

    long offsetOfStored()
    {
        final SendAckDecoder.ResultsDecoder result = ack();
        assertEquals(ErrorCode.OK, ErrorCode.of(result.status()));

        return result.queueOffset();
    }

    private SendAckDecoder.ResultsDecoder ack()
    {
        return new SendAckDecoder().wrapAndApplyHeader(reply(), 0, replyHeader).results().next();
    }

    int templateId(final MutableDirectBuffer frame)
    {
        replyHeader.wrap(frame, 0);
        return replyHeader.templateId();
    }

    /**
     * Step the broker and expect it to close the session.
     *
     * @return status of the close frame.
     */
    int closeStatus()
    {
        MutableDirectBuffer frame = reply();
        while (null != frame && CloseSessionDecoder.TEMPLATE_ID != templateId(frame))
        {
            frame = reply();
        }
        if (null == frame)
        {
            return -1;
        }
        final CloseSessionDecoder close = new CloseSessionDecoder();
        close.wrapAndApplyHeader(frame, 0, replyHeader);

        return close.status();
    }

    MessageHeaderDecoder replyHeader()
    {
        return replyHeader;
    }

    final void deliver(final int bodyLength)
    {
        link.offer(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + bodyLength, buffer, 0, 0);
    }
}
