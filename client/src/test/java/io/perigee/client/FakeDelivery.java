package io.perigee.client;

import io.perigee.journal.record.RecordHeaderEncoder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.CreditDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.PullDecoder;
import io.perigee.protocol.PullEndEncoder;
import io.perigee.protocol.PullStopDecoder;
import io.perigee.protocol.RecordPartEncoder;
import io.perigee.protocol.RecordsEncoder;
import io.perigee.sim.SimulatedLink;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The queues of a fake broker and the open pulls of its client.
 */
final class FakeDelivery
{
    private static final int HEADER = MessageHeaderEncoder.ENCODED_LENGTH;

    private final FakeBroker broker;
    private final Map<Integer, List<UnsafeBuffer>> queues = new HashMap<>();
    private final Map<Long, FakePull> openPulls = new TreeMap<>();
    private boolean isPrompt;
    private final List<FakeBroker.Pulled> pulls = new ArrayList<>();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final CreditDecoder creditDecoder = new CreditDecoder();
    private final RecordsEncoder recordsEncoder = new RecordsEncoder();

    private static final class FakePull
    {
        private SimulatedLink link;
        private int topicId;
        private int queueId;
        private long next;
        private long credit;
        private long used;
    }

    FakeDelivery(final FakeBroker broker)
    {
        this.broker = broker;
    }

    List<FakeBroker.Pulled> pulls()
    {
        return pulls;
    }

    /** Answer every pull at once, with records or with none. */
    void prompt()
    {
        isPrompt = true;
    }

    void clearPulls()
    {
        openPulls.clear();
    }

    void onPull(final SimulatedLink link, final DirectBuffer buffer, final int offset)
    {
        final PullDecoder decoder = new PullDecoder();
        decoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
        final List<Long> tags = new ArrayList<>();
        final long pullId = decoder.pullId();
        pulls.add(new FakeBroker.Pulled(
            pullId, decoder.queueOffset(), decoder.lastTerm(), decoder.creditLimitBytes(),
            decoder.queueId(), decoder.logId(), tags));
        final FakePull pull = new FakePull();
        pull.link = link;
        pull.topicId = decoder.topicId();
        pull.queueId = decoder.queueId();
        pull.next = decoder.queueOffset();
        pull.credit = decoder.creditLimitBytes();
        for (final PullDecoder.TagHashesDecoder tag : decoder.tagHashes())
        {
            tags.add(tag.tagHash());
        }
        openPulls.put(pullId, pull);
        if (isPrompt)
        {
            final boolean isAtEnd = pull.next >= queue(pull.topicId, pull.queueId).size();
            sendRecords(pullId, pull, queue(pull.topicId, pull.queueId), isAtEnd ? 0 : 4);
        }
    }

    void onCredit(final DirectBuffer buffer, final int offset)
    {
        creditDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
        final FakePull pull = openPulls.get(creditDecoder.pullId());
        if (null != pull)
        {
            assertTrue(creditDecoder.creditLimitBytes() > pull.credit, "credit must rise");
            pull.credit = creditDecoder.creditLimitBytes();
        }
    }

    void onPullStop(final SimulatedLink link, final DirectBuffer buffer, final int offset)
    {
        final PullStopDecoder stop = new PullStopDecoder();
        stop.wrapAndApplyHeader(buffer, offset, headerDecoder);
        endPull(stop.pullId(), ErrorCode.PULL_STOPPED, 0);
    }

    /** Unused credit of the pull of a queue. */
    long creditLeft(final int queueId)
    {
        final FakePull pull = openPulls.get(pullId(queueId));
        return pull.credit - pull.used;
    }

    long pullId(final int queueId)
    {
        for (final Map.Entry<Long, FakePull> pull : openPulls.entrySet())
        {
            if (pull.getValue().queueId == queueId)
            {
                return pull.getKey();
            }
        }
        throw new AssertionError("queue " + queueId + " has no pull");
    }

    List<UnsafeBuffer> queue(final int topicId, final int queueId)
    {
        return queues.computeIfAbsent(topicId << 16 | queueId, (key) -> new ArrayList<>());
    }

    /** Store messages; they are sent at the next {@link #pump(int)}. */
    void store(final int topicId, final int queueId, final String... bodies)
    {
        for (final String body : bodies)
        {
            final List<UnsafeBuffer> queue = queue(topicId, queueId);
            queue.add(record(topicId, queueId, queue.size(), body.getBytes()));
        }
    }

    /** Store a message with keys, at a position of the log. */
    void storeKeyed(
        final int topicId, final int queueId, final long position, final String keys, final String body)
    {
        final List<UnsafeBuffer> queue = queue(topicId, queueId);
        final UnsafeBuffer record = record(topicId, queueId, queue.size(), (keys + body).getBytes());
        record.putLong(RecordLayout.DELIVERED_POSITION_OFFSET, position, LITTLE_ENDIAN);
        record.putShort(RecordLayout.KEYS_LENGTH_OFFSET, (short)keys.length(), LITTLE_ENDIAN);
        queue.add(record);
    }

    UnsafeBuffer record(final int topicId, final int queueId, final long queueOffset, final byte[] body)
    {
        final int length = RecordLayout.recordLength(body.length);
        final UnsafeBuffer record = new UnsafeBuffer(new byte[length]);
        final RecordHeaderEncoder header = new RecordHeaderEncoder();
        header.wrap(record);
        header.moveTo(0, length - RecordLayout.HEADER_LENGTH - body.length, 0);
        header.type(RecordType.MESSAGE)
            .termAndTopic(broker.term(), topicId)
            .queueOffset(queueOffset)
            .storeTimestampAndQueue(0, queueId);
        header.publish(length, 0, 0);
        record.putBytes(RecordLayout.HEADER_LENGTH, body);
        return record;
    }

    /** Send as many records as the pulls have credit for; long records go in parts. */
    void pump(final int recordsPerFrame)
    {
        for (final Map.Entry<Long, FakePull> entry : openPulls.entrySet())
        {
            final FakePull pull = entry.getValue();
            final List<UnsafeBuffer> queue = queue(pull.topicId, pull.queueId);
            while (pull.next < queue.size() && pull.used < pull.credit)
            {
                if (queue.get((int)pull.next).capacity() > FakeBroker.MAX_FRAME_LENGTH - 100)
                {
                    sendParts(entry.getKey(), pull, queue.get((int)pull.next));
                }
                else
                {
                    sendRecords(entry.getKey(), pull, queue, recordsPerFrame);
                }
            }
        }
    }

    /** Send so many frames with four records each. */
    void pumpAtMost(final int frames)
    {
        for (final Map.Entry<Long, FakePull> entry : openPulls.entrySet())
        {
            final FakePull pull = entry.getValue();
            for (int i = 0; i < frames && pull.used < pull.credit; i++)
            {
                sendRecords(entry.getKey(), pull, queue(pull.topicId, pull.queueId), 4);
            }
        }
    }

    private void sendRecords(
        final long pullId, final FakePull pull, final List<UnsafeBuffer> queue, final int recordsPerFrame)
    {
        final UnsafeBuffer frame = broker.reply();
        recordsEncoder.wrapAndApplyHeader(frame, 0, headerEncoder).suggestedBrokerId(0);
        int length = 0;
        int count = 0;
        final int begin = recordsEncoder.limit() + 4;
        while (count < recordsPerFrame && pull.next < queue.size() && pull.used < pull.credit)
        {
            final UnsafeBuffer record = queue.get((int)pull.next);
            frame.putBytes(begin + length, record, 0, record.capacity());
            length += record.capacity();
            pull.used += record.capacity();
            pull.next++;
            count++;
        }
        frame.putInt(begin - 4, length, LITTLE_ENDIAN);
        recordsEncoder
            .sessionId(broker.sessionId(pull.link))
            .sequence(broker.nextOut(pull.link))
            .pullId(pullId)
            .nextQueueOffset(pull.next)
            .maxQueueOffset(queue.size())
            .recordCount(count);
        broker.replied(pull.link, begin + length);
    }

    private void sendParts(final long pullId, final FakePull pull, final UnsafeBuffer record)
    {
        for (int offset = 0; offset < record.capacity(); offset += 512)
        {
            sendPart(pull.link, pullId, pull.next + 1, record, offset, Math.min(512, record.capacity() - offset));
        }
        pull.used += record.capacity();
        pull.next++;
    }

    void sendPart(
        final SimulatedLink link,
        final long pullId,
        final long next,
        final UnsafeBuffer record,
        final int offset,
        final int length)
    {
        final RecordPartEncoder part = new RecordPartEncoder();
        part.wrapAndApplyHeader(broker.reply(), 0, headerEncoder)
            .sessionId(broker.sessionId(link))
            .sequence(broker.nextOut(link))
            .pullId(pullId)
            .nextQueueOffset(next)
            .maxQueueOffset(next)
            .recordLengthBytes(record.capacity())
            .recordOffset(offset)
            .putSlice(record, offset, length);
        broker.replied(link, HEADER + part.encodedLength());
    }

    void endPull(final long pullId, final ErrorCode status, final long next)
    {
        endPull(pullId, status, next, -1, -1);
    }

    void endPull(
        final long pullId, final ErrorCode status, final long next, final long damagedPosition, final long damagedFile)
    {
        final FakePull pull = openPulls.remove(pullId);
        if (null != pull)
        {
            final PullEndEncoder end = new PullEndEncoder();
            end.wrapAndApplyHeader(broker.reply(), 0, headerEncoder)
                .sessionId(broker.sessionId(pull.link))
                .sequence(broker.nextOut(pull.link))
                .pullId(pullId)
                .nextQueueOffset(next)
                .minQueueOffset(0)
                .maxQueueOffset(queue(pull.topicId, pull.queueId).size())
                .status(status.status())
                .damagedPosition(damagedPosition)
                .damagedFile(damagedFile);
            broker.replied(pull.link, HEADER + end.encodedLength());
        }
    }
}
