package io.perigee.broker.everything.check;

import io.perigee.broker.history.MessageContent;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** A message, with the intent of its sender and its records. Its id decides body, tag and user flag. */
public final class Sent
{
    /** The user flag of messages that are alike. That of any other one is its id. */
    static final int SHARED_FLAG = -7;

    private static final String GIVEN_UP_TOPIC = "TRANS_CHECK_MAX_TIME_TOPIC";

    public final int id;
    public final String topic;
    /** 0 for the marker that deletes a key. */
    public final int length;
    public String key;
    /** The queue that the sender has named; null if the client or the broker may choose. */
    public Place place;
    public long delayMs;
    /** Whether the body has only zeros after its id. */
    public boolean isCompressible;
    public boolean isTransactional;
    /** The outcome of the local transaction; null while it has none. */
    public Boolean isCommitted;
    /** Whether the client chooses the queue by the key. */
    public boolean isKeyed;
    /** The preceding message of its batch or step. */
    public Sent previous;
    /** A message of the step before its own, without a rewind between them. */
    public Sent dependsOn;
    /** The queue offset that the condition of its step demands. */
    public long expectedOffset = Sends.NO_OFFSET;

    /** The name that the broker must stamp; null if the workload does not know it. */
    public String user;

    final String sender;
    /** The times and the sender of each of its records. */
    final Set<List<Object>> stamps = new HashSet<>();
    final long sentMs;
    public final List<Stored> records = new ArrayList<>();
    ErrorCode refusal;
    boolean isAcknowledged;
    int recallCount;
    /** The log has a confirmed recall before this position; 0 without one. */
    long recallPosition;

    private final boolean isAlike;

    Sent(
        final int id, final String sender, final String topic, final int length, final long sentMs,
        final boolean isAlike)
    {
        this.isAlike = isAlike;
        this.id = id;
        this.sender = sender;
        this.topic = topic;
        this.length = length;
        this.sentMs = sentMs;
        key = "k" + id;
    }

    public String tag()
    {
        return "tag-" + (isAlike ? id / 8 : id) % 3;
    }

    public int flag()
    {
        return isAlike && length > 0 ? SHARED_FLAG : id;
    }

    public byte[] body()
    {
        final byte[] body = new byte[length];
        if (length > 0)
        {
            MessageContent.writeBody(new UnsafeBuffer(body), 0, id, isCompressible ? Long.BYTES : length);
        }
        return body;
    }

    public boolean isStored()
    {
        return null != current();
    }

    /** Whether it waits in a copy, because retention has removed its first record. */
    public boolean isMoved()
    {
        return isStored() && records.get(0).isRemoved && current().isWaiting();
    }

    /** Whether its newest record in a topic is in a queue. */
    public boolean hasEntered(final String topicName)
    {
        final Stored newest = last((record) -> !record.isTakenBack && record.topic.name.equals(topicName));
        return null != newest && !newest.isWaiting();
    }

    /** Also true if a fault has taken it back since. */
    public boolean wasStored()
    {
        return !records.isEmpty();
    }

    public boolean isDeferred()
    {
        return delayMs > 0 || isTransactional;
    }

    @Override
    public String toString()
    {
        return "message " + id + " of " + sender + " at " + sentMs + " ms " + records;
    }

    boolean isGivenUp()
    {
        return null != last((record) -> !record.isTakenBack && GIVEN_UP_TOPIC.equals(record.topic.name));
    }

    /** The newest record in its own topic that was not taken back; null without one. */
    Stored current()
    {
        return last((record) -> !record.isTakenBack && topic.equals(record.topic.name));
    }

    Stored last(final Predicate<Stored> condition)
    {
        for (int i = records.size() - 1; i >= 0; i--)
        {
            if (condition.test(records.get(i)))
            {
                return records.get(i);
            }
        }
        return null;
    }
}
