package io.perigee.client.internal.classic.producer;

import io.perigee.client.AckHandler;
import io.perigee.client.BrokerInfo;
import io.perigee.client.MessageBatch;
import io.perigee.client.MessageClaim;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.Step;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.BrokerAddress;
import org.agrona.DirectBuffer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A publisher under the control of a test.
 */
final class FakePublisher implements Publisher
{
    static final String BROKER = "b0";

    /** A send that was taken. */
    record Taken(String topic, int queueId, int messageCount)
    {
    }

    final List<Taken> taken = new ArrayList<>();
    final Map<String, Integer> queueCounts = new HashMap<>();
    boolean keepsLastValues;
    final Map<String, ErrorCode> faults = new HashMap<>();
    final Set<String> stuckTopics = new HashSet<>();
    final List<Long> givenUp = new ArrayList<>();
    volatile boolean isAnsweringAtOnce;
    volatile boolean isClosed;
    /** Of the sends that are answered at once. */
    volatile ErrorCode status = ErrorCode.OK;
    boolean isTakingNothing;
    /** Number of sends that it still takes. */
    int room = Integer.MAX_VALUE;
    ErrorCode connectionFault = ErrorCode.OK;
    String explanation = "";
    private final BrokerInfo broker;
    private AckHandler handler;
    private int answered;
    private long nextOffset;

    FakePublisher()
    {
        this(BROKER);
    }

    FakePublisher(final String brokerName)
    {
        broker = new BrokerInfo(
            brokerName, "c", 0, 1, 4, 4, 6, new BrokerAddress(1, 2, "", "127.0.0.1", 10911, 10912), 0);
    }

    void answer(final int index, final int count, final ErrorCode status, final long queueOffset, final long position)
    {
        handler.onAck(
            index + 1, count, status.status(), taken.get(index).queueId(), queueOffset, position, 200);
    }

    @Override
    public Publisher ackHandler(final AckHandler ackHandler)
    {
        handler = ackHandler;
        return this;
    }

    @Override
    public void giveUp(final long sequence)
    {
        givenUp.add(sequence);
    }

    @Override
    public int poll()
    {
        int count = 0;
        while (isAnsweringAtOnce && answered < taken.size())
        {
            final int messageCount = taken.get(answered).messageCount();
            answer(answered++, 1, status, nextOffset, nextOffset * 200);
            nextOffset += messageCount;
            count++;
        }
        return count;
    }

    @Override
    public long offer(final OutgoingMessage message)
    {
        return message.bodyLength() > 4 * 1024 * 1024 - 1 ? MESSAGE_TOO_LARGE :
            take(message.topic(), message.queueId(), 1);
    }

    @Override
    public long offerBatch(final PublishedTopic target, final int toQueueId, final MessageBatch batch)
    {
        return take(target, toQueueId, batch.messageCount());
    }

    @Override
    public PublishedTopic addTopic(final String name)
    {
        return new FakeTopic(name);
    }

    @Override
    public boolean isConnected()
    {
        return ErrorCode.OK == connectionFault;
    }

    @Override
    public ErrorCode fault()
    {
        return connectionFault;
    }

    @Override
    public BrokerInfo broker()
    {
        return broker;
    }

    @Override
    public void close()
    {
        throw new AssertionError("an agent must not wait");
    }

    @Override
    public void closeNow()
    {
        isClosed = true;
    }

    private long take(final PublishedTopic topic, final int queueId, final int messageCount)
    {
        if (ErrorCode.TOPIC_NOT_FOUND == topic.fault())
        {
            return TOPIC_NOT_FOUND;
        }
        if (stuckTopics.contains(topic.name()) || 0 == topic.queueCount())
        {
            return NOT_CONNECTED;
        }
        if (isTakingNothing || 0 == room)
        {
            return BACK_PRESSURED;
        }
        if (queueId >= topic.queueCount())
        {
            return QUEUE_NOT_FOUND;
        }
        room--;
        taken.add(new Taken(topic.name(), queueId, messageCount));
        return taken.size();
    }

    @Override
    public PublishedTopic topic()
    {
        return null;
    }

    @Override
    public int queueId()
    {
        return 0;
    }

    @Override
    public long offer(final int toQueueId, final DirectBuffer buffer, final int offset, final int length)
    {
        return 0;
    }

    @Override
    public long tryClaim(final int toQueueId, final int length, final MessageClaim claim)
    {
        return 0;
    }

    @Override
    public boolean isClosed()
    {
        return false;
    }

    @Override
    public ErrorCode lastSessionEnd()
    {
        return null;
    }

    @Override
    public AckLevel ackLevel()
    {
        return AckLevel.DURABLE;
    }

    @Override
    public int inFlight()
    {
        return 0;
    }

    @Override
    public int maxInFlight()
    {
        return 0;
    }

    @Override
    public int maxMessageLengthBytes()
    {
        return 0;
    }

    @Override
    public int maxAttributesLengthBytes()
    {
        return 0;
    }

    @Override
    public int maxClaimLengthBytes()
    {
        return 0;
    }

    @Override
    public void awaitConnected(final Duration timeout)
    {
    }

    @Override
    public boolean awaitAnswers(final Duration timeout)
    {
        return false;
    }

    @Override
    public long offer(final Step step)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public void rewind()
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public long recall(final long dueTime, final long position)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public long recall(final PublishedTopic topic, final long dueTime, final long position)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public long lastBornTimestampMs()
    {
        return 0;
    }

    private final class FakeTopic implements PublishedTopic
    {
        private final String name;

        FakeTopic(final String name)
        {
            this.name = name;
        }

        @Override
        public String name()
        {
            return name;
        }

        @Override
        public boolean isResolved()
        {
            return queueCount() > 0;
        }

        @Override
        public int queueCount()
        {
            return queueCounts.getOrDefault(name, 0);
        }

        @Override
        public boolean keepsLastValues()
        {
            return keepsLastValues && isResolved();
        }

        @Override
        public boolean isWritable()
        {
            return true;
        }

        @Override
        public ErrorCode fault()
        {
            return faults.getOrDefault(name, ErrorCode.OK);
        }

        @Override
        public String explanation()
        {
            return explanation;
        }

        @Override
        public ErrorCode refusal()
        {
            return ErrorCode.OK;
        }

        @Override
        public String explanation(final ErrorCode refusal)
        {
            return "";
        }

        @Override
        public void refresh()
        {
        }

        @Override
        public boolean forgetId()
        {
            return false;
        }

        @Override
        public int maxLengthBytes()
        {
            return Integer.MAX_VALUE;
        }

        @Override
        public long timeMs()
        {
            return 0;
        }

        @Override
        public int queueOfKey(final DirectBuffer key, final int offset, final int length)
        {
            return (int)QUEUE_NOT_FOUND;
        }
    }
}
