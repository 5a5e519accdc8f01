package io.perigee.faultlab.group;

import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * Idempotent publishers at full load, each with a queue of its own, and a late subscriber. The queue and the queue
 * offset of a message determine its body, so that each loss, repeat or change of order shows. Used by one thread.
 */
final class LinkLoad implements AutoCloseable
{
    /** Of all publishers together. It exceeds the window of a stream, and a slow link still drains it in seconds. */
    private static final int MAX_IN_FLIGHT_BYTES = 4 << 20;
    private static final int BATCH = 64;

    private final List<Publisher> publishers = new ArrayList<>();
    private final MessageHandler handler = this::onMessage;
    private final PerigeeClient client;
    private final String topic;
    private final UnsafeBuffer body;
    private final UnsafeBuffer received = new UnsafeBuffer(0, 0);
    private final int maxInFlight;
    private final long[] sent;
    private final long[] acknowledged;
    private final long[] consumed;
    private Subscriber subscriber;
    private long endPosition;
    private long firstTerm;
    private long lastTerm;
    /** A client does not pass the exceptions of its handlers on. */
    private String failure;

    /** @param topic is empty, and has a queue for each publisher. */
    LinkLoad(final PerigeeClient client, final String topic, final int publisherCount, final int bodyLength)
    {
        this.client = client;
        this.topic = topic;
        body = new UnsafeBuffer(new byte[bodyLength]);
        new SplittableRandom(bodyLength).nextBytes(body.byteArray());
        maxInFlight = Math.max(1, MAX_IN_FLIGHT_BYTES / publisherCount / bodyLength);
        sent = new long[publisherCount];
        acknowledged = new long[publisherCount];
        consumed = new long[publisherCount];
        for (int i = 0; i < publisherCount; i++)
        {
            final int queueId = i;
            publishers.add(client.addIdempotentPublisher(topic, GroupRig.NAME, 0).ackHandler(
                (sequence, count, status, queue, offset, position, length) -> onAck(queueId, count, status, offset)));
        }
    }

    /** Offer as many messages as the publishers take, up to a batch each. */
    int send()
    {
        int count = 0;
        for (int queueId = 0; queueId < sent.length; queueId++)
        {
            for (int i = 0; i < BATCH && sent[queueId] - acknowledged[queueId] < maxInFlight && offer(queueId); i++)
            {
                sent[queueId]++;
                count++;
            }
        }
        return count;
    }

    void startReading()
    {
        subscriber = client.addSubscriber(new Subscription().topic(topic).fromEarliest());
    }

    /** Throws if a guarantee is broken. */
    int poll()
    {
        int count = null == subscriber ? 0 : subscriber.poll(handler, 4 * BATCH);
        for (final Publisher publisher : publishers)
        {
            count += publisher.poll();
        }
        if (null != failure)
        {
            throw new AssertionError(failure);
        }
        return count;
    }

    boolean isConnected()
    {
        return publishers.stream().allMatch(Publisher::isConnected);
    }

    long sent()
    {
        return LongStream.of(sent).sum();
    }

    long acknowledged()
    {
        return LongStream.of(acknowledged).sum();
    }

    long consumed()
    {
        return LongStream.of(consumed).sum();
    }

    /** A position within the last record that was consumed. */
    long endPosition()
    {
        return endPosition;
    }

    /** From the first consumed message to the last. */
    long termsStarted()
    {
        return lastTerm - firstTerm;
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(publishers);
        CloseHelper.quietClose(subscriber);
    }

    @Override
    public String toString()
    {
        return sent() + " sent, " + acknowledged() + " acknowledged, " + consumed() + " consumed; the publishers " +
            "report " + publishers.stream().map(Publisher::fault).distinct().toList() +
            (null == subscriber ? "" : ", the subscriber " + subscriber.fault());
    }

    private boolean offer(final int queueId)
    {
        final Publisher publisher = publishers.get(queueId);
        final long result = publisher.offer(queueId, bodyOf(queueId, sent[queueId]), 0, body.capacity());
        if (result <= 0 && Publisher.BACK_PRESSURED != result && Publisher.NOT_CONNECTED != result)
        {
            throw new AssertionError("an offer has failed with " + result + ": " + publisher.fault());
        }
        return result > 0;
    }

    /** Each KiB has a mark, so that parts of two messages cannot be mixed unnoticed. Valid until the next call. */
    private UnsafeBuffer bodyOf(final int queueId, final long queueOffset)
    {
        for (int i = 0; i + Long.BYTES <= body.capacity(); i += 1024)
        {
            body.putLong(i, queueOffset * sent.length + queueId);
        }
        return body;
    }

    private void onAck(final int queueId, final int count, final int status, final long queueOffset)
    {
        if (ErrorCode.OK != ErrorCode.of(status))
        {
            fail("failed send: message " + acknowledged[queueId] + " of queue " + queueId + " was answered with " +
                ErrorCode.of(status));
        }
        else if (queueOffset != acknowledged[queueId])
        {
            fail("lost, duplicated or reordered: message " + acknowledged[queueId] + " of queue " + queueId +
                " was acknowledged at offset " + queueOffset);
        }
        acknowledged[queueId] += count;
    }

    private void onMessage(final RecordView message)
    {
        final long expected = consumed[message.queueId()]++;
        received.wrap(message.buffer(), message.bodyOffset(), message.bodyLength());
        if (expected != message.queueOffset() || 0 != received.compareTo(bodyOf(message.queueId(), expected)))
        {
            fail("the subscriber expected message " + expected + " of its queue, and received another: " + message);
        }
        endPosition = Math.max(endPosition, message.position());
        firstTerm = 0 == firstTerm ? message.term() : Math.min(firstTerm, message.term());
        lastTerm = Math.max(lastTerm, message.term());
    }

    private void fail(final String reason)
    {
        failure = null == failure ? reason : failure;
    }
}
