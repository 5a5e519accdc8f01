package io.perigee.client.internal.classic.consumer;

import io.perigee.client.BrokerInfo;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.SubscriptionListener;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.BrokerAddress;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A subscriber under the control of a test: one topic with four queues, and records to be handed out.
 */
public final class FakeSubscriber implements Subscriber
{
    public static final String TOPIC = "TopicTest";
    static final long MAX_OFFSET = 1_000;
    static final long LOG_ID = 11;
    static final long TERM = 7;

    public final ArrayDeque<RecordView> records = new ArrayDeque<>();
    final Map<Integer, Long> nextOffsets = new LinkedHashMap<>();
    final Map<Integer, Position> sought = new LinkedHashMap<>();
    public final Map<Integer, Long> commits = new LinkedHashMap<>();
    public final Map<Integer, Integer> credits = new LinkedHashMap<>();
    private final BrokerInfo broker;
    public SubscriptionListener listener;
    final List<String> sentBack = new ArrayList<>();
    boolean isAccepting = true;
    boolean isClosed;
    boolean areCommitsStored = true;
    int refusingQueueId = -1;
    RuntimeException pollFailure;
    ErrorCode connectFailure = ErrorCode.OK;
    ErrorCode fault = ErrorCode.OK;

    public FakeSubscriber()
    {
        this("broker-a");
    }

    FakeSubscriber(final String brokerName)
    {
        broker = new BrokerInfo(
            brokerName, "c", 0, 1, 4, 4, 6, new BrokerAddress(1, 2, "", "127.0.0.1", 10911, 10912), 0);
    }

    public Subscriber reportTo(final SubscriptionListener newListener)
    {
        listener = newListener;
        return this;
    }

    @Override
    public int poll(final MessageHandler handler, final int limit)
    {
        if (null != pollFailure)
        {
            throw pollFailure;
        }
        int count = 0;
        while (count < limit && isConnected() && !records.isEmpty())
        {
            final RecordView view = records.remove();
            handler.onMessage(view);
            nextOffsets.put(view.queueId(), view.queueOffset() + 1);
            count++;
        }
        return count;
    }

    @Override
    public String topic(final int topicId)
    {
        return TestRecords.TOPIC_ID == topicId ? TOPIC : null;
    }

    @Override
    public int topicId(final String topic)
    {
        return TestRecords.TOPIC_ID;
    }

    @Override
    public int queueCount(final String topic)
    {
        return 4;
    }

    @Override
    public Runnable deferHandled(final long position)
    {
        return null;
    }

    @Override
    public long nextOffset(final int topicId, final int queueId)
    {
        return nextOffsets.getOrDefault(queueId, -1L);
    }

    @Override
    public long minOffset(final int topicId, final int queueId)
    {
        return 3;
    }

    @Override
    public long maxOffset(final int topicId, final int queueId)
    {
        return MAX_OFFSET;
    }

    @Override
    public boolean commit(final int topicId, final int queueId, final long nextOffset)
    {
        commits.put(queueId, nextOffset);
        return true;
    }

    @Override
    public boolean sendBack(
        final int topicId, final int queueId, final long position, final int delayLevel, final int maxReconsumeCount)
    {
        sentBack.add(position + " " + delayLevel + " " + maxReconsumeCount);
        return isAccepting && queueId != refusingQueueId;
    }

    @Override
    public void returnCredit(final int topicId, final int queueId, final int lengthBytes)
    {
        credits.merge(queueId, lengthBytes, Integer::sum);
    }

    @Override
    public BrokerInfo broker()
    {
        return broker;
    }

    @Override
    public void close()
    {
        isClosed = true;
    }

    @Override
    public boolean isConnected()
    {
        return ErrorCode.OK == connectFailure;
    }

    @Override
    public boolean hasLease()
    {
        return true;
    }

    @Override
    public boolean isClosed()
    {
        return false;
    }

    @Override
    public ErrorCode fault()
    {
        return isConnected() ? fault : connectFailure;
    }

    @Override
    public ErrorCode lastSessionEnd()
    {
        return null;
    }

    @Override
    public boolean commit(final int queueId, final long nextOffset)
    {
        return false;
    }

    @Override
    public void flushCommits()
    {
    }

    @Override
    public boolean areCommitsStored()
    {
        return areCommitsStored;
    }

    @Override
    public boolean seek(final int topicId, final int queueId, final Position position)
    {
        nextOffsets.put(queueId, position.queueOffset());
        sought.put(queueId, position);
        return true;
    }

    @Override
    public Position position(final int topicId, final int queueId)
    {
        return new Position(nextOffset(topicId, queueId), LOG_ID, TERM);
    }

    @Override
    public long missedMessages(final int topicId, final int queueId)
    {
        return 0;
    }

    @Override
    public void awaitConnected(final Duration timeout)
    {
        if (ErrorCode.OK != connectFailure)
        {
            throw new PerigeeException(connectFailure, broker.name());
        }
    }

    @Override
    public boolean awaitCommits(final Duration timeout)
    {
        return false;
    }

    @Override
    public void watch(final String topic, final String... patterns)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public void unwatch(final String topic, final String... patterns)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public PerigeeException refusal(final String topic)
    {
        return null;
    }

    @Override
    public String faultDetail()
    {
        return "";
    }

    @Override
    public void closeNow()
    {
        close();
    }
}
