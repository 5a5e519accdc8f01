package io.perigee.client.internal.lowlatency.subscribe.stream;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.shared.FaultReporter;
import io.perigee.client.internal.shared.SharedTable;
import io.perigee.protocol.BlockLayout;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PassFrames;
import io.perigee.protocol.PassFrames.Source;
import io.perigee.protocol.SharedOfferDecoder;
import io.perigee.transport.session.BrokerSession;
import org.agrona.CloseHelper;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * One subscriber's place in a {@link CommonStream}. It <i>attaches</i> to the shared stream if the broker offers that,
 * and otherwise to the stream of its process. It <i>joins</i> when the ring has its position. After it has left, it
 * joins again after a pause, which doubles while it has to leave again soon.
 * If the shared stream fails the subscribers of a process, they use the stream of the process for a while. Belongs to
 * the thread of the subscriber.
 */
public final class CommonReader
{
    /** The results of {@link #next}. */
    public enum Next
    {
        BLOCK, END, LOST
    }

    private static final long MIN_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_PAUSE_NS = 64 * MIN_PAUSE_NS;
    private static final long BRIEF_STAY_NS = TimeUnit.SECONDS.toNanos(1);
    /** A subscriber without a live block for so long gives the stream and its memory up. */
    private static final long UNUSED_NS = TimeUnit.SECONDS.toNanos(30);
    /** A shared stream that has brought nothing during so many pauses with own blocks is reported. */
    private static final int SILENT_PAUSES = 30;
    /** A subscriber that has left the shared stream so often that it pauses this long, gets too little of it. */
    private static final long FAILING_PAUSE_NS = 16 * MIN_PAUSE_NS;
    private static final long FALLBACK_NS = TimeUnit.SECONDS.toNanos(30);
    /** A subscriber attaches when it is at most so far behind. */
    private static final int MAX_LAG = 16 * 1024 * 1024;
    /** Of one poll in which the subscriber has not joined. */
    private static final int MAX_FILL_LENGTH = 1024 * 1024;
    private static final long UNKNOWN = CommonStream.BUSY;

    private final ClientContext context;
    private final BrokerSession session;
    private final SubscriberTopics topics;
    private final int creditBytes;

    private BrokerInfo broker;
    /** Null without an offer. */
    private SharedStreamReceiver.Key offer;
    /** Null unless it is attached. */
    private CommonStream stream;
    private boolean isJoined;
    private long index;
    private long usedNs;
    private long joinedNs;
    private long pauseNs;
    private long nextJoinNs;
    private long nextReviewNs;
    private long reviewedHead;
    private int silentCount;
    private boolean isReported;
    /** Whether the offer is set aside, and until when. */
    private boolean isInFallback;
    private long fallbackEndNs;

    /** @param creditBytes for each queue. */
    public CommonReader(
        final ClientContext context, final BrokerSession session, final SubscriberTopics topics, final int creditBytes)
    {
        this.context = context;
        this.session = session;
        this.topics = topics;
        this.creditBytes = creditBytes;
    }

    /** A session starts. */
    public void begin(final BrokerInfo newBroker, final long nowNs)
    {
        broker = newBroker;
        pauseNs = 0;
        nextJoinNs = nowNs;
        nextReviewNs = nowNs;
    }

    /** The broker offers its shared stream, or withdraws it. The subscriber has left. */
    public void onOffer(final SharedOfferDecoder frame)
    {
        close();
        offer = 0 == frame.key() ? null : new SharedStreamReceiver.Key(broker.address(), frame.channel(), frame.key());
    }

    /** The session ends. */
    public void close()
    {
        detach();
        offer = null;
        isReported = false;
        isInFallback = false;
    }

    /** What the subscriber reads once it has joined. */
    public Source source()
    {
        return null == offer || isInFallback ? Source.PROCESS_STREAM : Source.SHARED_STREAM;
    }

    public boolean carries(final QueueSubscription queue)
    {
        return stream.carries(queue);
    }

    /** The subscriber's own stream has brought a block that ends so far before the end of the log. */
    public void onOwnBlock(final int lagBytes, final long nowNs)
    {
        if (nowNs - nextReviewNs < 0 || session.isInSharedMemory() || null == stream && lagBytes > MAX_LAG)
        {
            return;
        }
        nextReviewNs = nowNs + MIN_PAUSE_NS;
        usedNs = nowNs;
        if (null == stream && nowNs - nextJoinNs >= 0)
        {
            attach();
        }
        else if (null != stream && Source.SHARED_STREAM == source())
        {
            review(lagBytes, nowNs);
        }
    }

    /** Keep the stream alive, or give it up. Returns false if the subscriber must leave first. */
    public boolean keepAlive(final long nowNs)
    {
        final boolean isOfferDue = isInFallback && nowNs - fallbackEndNs >= 0;
        if (isOfferDue && !isJoined)
        {
            detach();
            isInFallback = false;
            pauseNs = 0;
        }
        else if (null != stream && (isOfferDue || stream.isOver() || nowNs - usedNs >= UNUSED_NS))
        {
            if (isJoined)
            {
                return false;
            }
            if (stream.isOver())
            {
                // A subscriber that is stuck in its handler would otherwise keep it in the table.
                context.streamSharing().streams().retire(stream);
            }
            detach();
            pause(nowNs);
        }
        else if (null != stream)
        {
            stream.poll(false, nowNs);
        }
        return true;
    }

    /** Move the stream up to a position, and join it there if it has all later messages of a queue that is read. */
    public boolean tryJoin(final long position, final long nowNs)
    {
        if (null == stream || !fill(position, nowNs) || nowNs - nextJoinNs < 0)
        {
            return false;
        }
        index = stream.find(position);
        if (index >= 0 && !carriesAny())
        {
            pause(nowNs);
        }
        else if (index >= 0)
        {
            joinedNs = nowNs;
            onJoined(true);
        }
        return isJoined;
    }

    /** The subscriber returns to its own stream. */
    public void leave(final long nowNs)
    {
        if (isJoined)
        {
            pauseNs = nowNs - joinedNs < BRIEF_STAY_NS ? pauseNs : 0;
            pause(nowNs);
            onJoined(false);
        }
    }

    /** Go back to the block with a position. Returns false if the ring is known to have lost that. */
    public boolean trySeek(final long position)
    {
        final long found = stream.find(position);
        index = BlockRing.LOST == found ? index : found;
        return BlockRing.LOST != found;
    }

    /** Copy the next block. The position is the subscriber's, up to which it has all messages. */
    public Next next(final long position, final Block block, final long nowNs)
    {
        index = UNKNOWN == index ? stream.find(position) : index;
        if (index < 0)
        {
            return UNKNOWN == index ? Next.END : Next.LOST;
        }
        final BlockRing ring = stream.ring();
        if (index == ring.head())
        {
            stream.poll(true, nowNs);
        }
        if (index == ring.head())
        {
            return Next.END;
        }
        if (!ring.tryCopy(index, block.buffer()))
        {
            return Next.LOST;
        }
        index += BlockLayout.length(block.buffer());
        usedNs = nowNs;
        return Next.BLOCK;
    }

    /** Returns whether the ring has reached the position. */
    private boolean fill(final long position, final long nowNs)
    {
        final long limit = head() + MAX_FILL_LENGTH;
        long lastHead = -1;
        while (!hasReached(position) && lastHead != head() && head() < limit)
        {
            lastHead = head();
            stream.poll(true, nowNs);
        }
        return hasReached(position);
    }

    private boolean hasReached(final long position)
    {
        return null != stream.ring() && stream.ring().endPosition() >= position;
    }

    private long head()
    {
        return null == stream.ring() ? 0 : stream.ring().head();
    }

    private boolean carriesAny()
    {
        for (final QueueSubscription queue : topics.queues())
        {
            if (queue.pull().direct().isReading() && !queue.pull().isAtSlave() && stream.carries(queue))
            {
                return true;
            }
        }
        return false;
    }

    private void pause(final long nowNs)
    {
        pauseNs = Math.clamp(2 * pauseNs, MIN_PAUSE_NS, MAX_PAUSE_NS);
        nextJoinNs = nowNs + pauseNs;
    }

    private void onJoined(final boolean hasJoined)
    {
        isJoined = hasJoined;
        context.streamSharing().onReading(hasJoined);
    }

    private void attach()
    {
        final SharedTable<AutoCloseable> streams = context.streamSharing().streams();
        if (Source.SHARED_STREAM == source())
        {
            stream = (CommonStream)streams.acquire(offer, () -> new SharedStreamReceiver(context, offer));
        }
        else if (hasWholeTopic())
        {
            final List<TopicSubscription> whole =
                Stream.of(topics.topics()).filter(CommonReader::isWhole).limit(PassFrames.MAX_TOPICS).toList();
            final ProcessStream.Key key = new ProcessStream.Key(broker.address(), broker.name(),
                session.handshake().logId(), session.handshake().term(),
                whole.stream().map(TopicSubscription::topicId).sorted().toList());
            final long credit = (long)creditBytes * whole.stream().mapToInt(TopicSubscription::queueCount).sum();
            stream = (CommonStream)streams.acquire(key, () -> new ProcessStream(context, key, credit));
        }
        if (null != stream)
        {
            stream.onAttached();
            silentCount = 0;
        }
    }

    private void detach()
    {
        if (isJoined)
        {
            onJoined(false);
        }
        if (null != stream)
        {
            if (context.streamSharing().streams().release(stream))
            {
                CloseHelper.close(stream);
            }
            stream = null;
        }
    }

    private boolean hasWholeTopic()
    {
        for (final TopicSubscription topic : topics.topics())
        {
            if (isWhole(topic))
            {
                return true;
            }
        }
        return false;
    }

    /** Whether the subscriber pulls all messages of a topic that the application has named. */
    private static boolean isWhole(final TopicSubscription topic)
    {
        boolean isWhole = topic.isDescribed() && !topic.hasGaps() && !topic.isOptional() && topic.queueCount() > 0;
        for (int queueId = 0; isWhole && queueId < topic.queueCount(); queueId++)
        {
            isWhole = null != topic.queue(queueId) && 0 != topic.queue(queueId).pull().id();
        }
        return isWhole;
    }

    /** A stream that is ahead of the subscriber is not polled, and so not silent. */
    private void review(final int lagBytes, final long nowNs)
    {
        final boolean isCurrent = lagBytes < BlockLayout.MAX_LENGTH;
        silentCount = reviewedHead == head() && isCurrent ? silentCount + 1 : 0;
        reviewedHead = head();
        final boolean isSilent = silentCount >= SILENT_PAUSES;
        if (!isSilent && (pauseNs < FAILING_PAUSE_NS || !isCurrent) || !carriesAny())
        {
            return;
        }
        if (!isReported)
        {
            isReported = true;
            FaultReporter.of(context, "subscriber of '" + topics.topics()[0].name() + "' at " + broker.name())
                .log(ErrorCode.SHARED_STREAM_SILENT, isSilent ? stream.explanation() : "its datagrams are often lost");
        }
        if (stream.isWantedByMany() && hasWholeTopic())
        {
            detach();
            isInFallback = true;
            fallbackEndNs = nowNs + FALLBACK_NS;
            pauseNs = 0;
            nextJoinNs = nowNs;
        }
    }
}
