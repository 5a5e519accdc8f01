package io.perigee.broker.delivery.stream;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicTable;
import io.perigee.protocol.BlockLayout;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.SharedOfferEncoder;
import io.perigee.protocol.access.Quotas;
import io.perigee.transport.SharedStreamSink;
import io.perigee.transport.TransportResult;

import java.nio.charset.StandardCharsets;
import java.util.Set;

/**
 * Sends the messages of the chosen topics once for all hosts, while a session has an offer for that. It waits for no
 * reader. Its frames have a key in place of the session id, which differs for each broker and term. Part of delivery.
 */
public final class SharedStream implements StreamFilter
{
    /** The key that withdraws an offer. */
    public static final long NO_KEY = 0;

    /** More than the log grows in a cycle. */
    private static final int BLOCKS_PER_CYCLE = 8;
    private static final long ODD_FACTOR = 0x9E37_79B9_7F4A_7C15L;

    private final BrokerContext ctx;
    private final TopicTable topics;
    private final BlockWriter writer;
    /** Null if the broker has no shared stream. */
    private final SharedStreamSink sink;
    private final Set<String> names;
    private final byte[] channel;
    private final long brokerHash;
    private final LogStream stream = new LogStream(this);
    private final SharedOfferEncoder offerEncoder = new SharedOfferEncoder();

    private long key;
    private long sequence;
    private int offerCount;

    public SharedStream(final BrokerContext ctx, final TopicTable topics, final BlockWriter writer, final long logId)
    {
        this.ctx = ctx;
        this.topics = topics;
        this.writer = writer;
        this.sink = ctx.transport().sharedStream();
        this.names = ctx.sharedTopics();
        this.channel = (null == sink ? "" : sink.channel()).getBytes(StandardCharsets.UTF_8);
        this.brokerHash = logId * ODD_FACTOR + ctx.transport().address().toString().hashCode();
    }

    @Override
    public boolean hasTopic(final int topicId)
    {
        final Topic topic = null == sink ? null : topics.byId(topicId);
        return null != topic && names.contains(topic.name()) && ErrorCode.OK == topic.queue(0).readStatus();
    }

    /** Shared memory has the window, and the bytes of a user with a rate must be counted. */
    public boolean admits(final DeliverySession session)
    {
        return null != sink && !session.link().isSharedMemory() &&
            (null == session.user || Quotas.UNLIMITED == session.user.rights().quotas().bytesPerSecond());
    }

    /** Offer the stream to a session, or withdraw that offer. Returns false if there is no room. */
    public boolean trySendOffer(final DeliverySession session, final boolean isOffered)
    {
        if (!session.tryClaim(offerEncoder, SharedOfferEncoder.channelHeaderLength() + channel.length))
        {
            return false;
        }
        if (isOffered && 0 == offerCount)
        {
            // The end of a term ends all sessions, and so all offers.
            key = brokerHash * ODD_FACTOR + (ctx.nextSessionId() << 1) | 1;
            stream.start(writer.endPosition());
        }
        offerCount += isOffered ? 1 : -1;

        offerEncoder.key(isOffered ? key : NO_KEY)
            .putChannel(channel, 0, channel.length);
        session.commit();
        return true;
    }

    /** A session with an offer has ended. */
    public void onOfferEnded()
    {
        offerCount--;
    }

    /** Send the records up to a position, as far as there is room. */
    public int doWork(final long endPosition)
    {
        int count = 0;
        while (offerCount > 0 && count < BLOCKS_PER_CYCLE && trySendRest() && stream.position() < endPosition)
        {
            writer.writeLive(stream, endPosition, BlockLayout.MAX_LENGTH);
            count++;
        }
        trySendRest();
        return count;
    }

    private boolean trySendRest()
    {
        while (stream.hasRest())
        {
            final long result = sink.tryClaim(stream.frameLength(sink));
            if (result >= 0)
            {
                ctx.counters().sharedStreamBytes().getAndAddRelease(stream.sendFrame(sink, key, ++sequence));
            }
            else if (TransportResult.NOT_CONNECTED == result)
            {
                stream.start(writer.endPosition());
            }
            else
            {
                stream.keepRest();
                return false;
            }
        }
        return true;
    }
}
