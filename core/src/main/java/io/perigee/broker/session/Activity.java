package io.perigee.broker.session;

import java.util.Arrays;
import java.util.BitSet;

import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * What a session has written or read, for the list of clients. One agent records the messages: the sequencer on the
 * request lane, and delivery on its own lane. The receiver of the lane takes a sample each second. Any agent may read.
 */
public final class Activity
{
    static final long SAMPLE_INTERVAL_NS = SECONDS.toNanos(1);

    /** The first send to one of the first 256 topics of a broker does not allocate either. */
    private static final int INITIAL_WORDS = 4;

    /** Written by the recording agent; others may read an older value. */
    public long messages;

    /** Of a delivery session, as of the last sample: in messages, and for log order in bytes. */
    public volatile long lag;
    public volatile long lagBytes;

    /** The sent messages that the client of a delivery session has not handled, as it has last reported. */
    public volatile long unhandled;

    long sampledNs;

    private long sampledMessages;
    private volatile long perSecond;

    /** A bit for each topic id. */
    private volatile long[] topics = new long[INITIAL_WORDS];

    /** Tests one bit, except at the first use of a topic, which may grow the set. */
    public void onTopic(final int topicId)
    {
        if (!hasTopic(topicId))
        {
            final int word = topicId / Long.SIZE;
            final long[] bits = word < topics.length ? topics : Arrays.copyOf(topics, word + 1);
            bits[word] |= 1L << topicId;
            topics = bits;
        }
    }

    public boolean hasTopic(final int topicId)
    {
        final long[] bits = topics;
        return topicId / Long.SIZE < bits.length && 0 != (bits[topicId / Long.SIZE] & 1L << topicId);
    }

    /** A copy of the ids of all topics that the session has used, also deleted ones. */
    public BitSet topicIds()
    {
        return BitSet.valueOf(topics);
    }

    /** The messages that were written, or that the reader has handled. */
    public long handled()
    {
        return Math.max(0, messages - unhandled);
    }

    public long perSecond()
    {
        return perSecond;
    }

    void sample(final long nowNs)
    {
        final long count = handled();
        perSecond = Math.round(
            Math.max(0, count - sampledMessages) * (double)SAMPLE_INTERVAL_NS / (nowNs - sampledNs));
        sampledMessages = count;
        sampledNs = nowNs;
    }
}
