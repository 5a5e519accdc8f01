package io.perigee.broker.delivery.queue;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.Prefetch;
import io.perigee.broker.delivery.pull.Prefetcher;
import io.perigee.broker.delivery.pull.PullAccess;
import io.perigee.broker.delivery.pull.PullScheduler;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.pull.RecordPublisher;
import io.perigee.broker.delivery.pull.Stretch;
import io.perigee.broker.delivery.stream.BlockWriter;
import io.perigee.broker.delivery.stream.SharedStream;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.pipeline.Position;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PassFrames;
import io.perigee.protocol.PassFrames.Source;
import io.perigee.protocol.PassFrames.Window;
import io.perigee.protocol.PassRequestDecoder;
import org.agrona.collections.ArrayListUtil;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Decides which pulls are served by the {@link Pass} of their session. Part of delivery.
 * <ol>
 * <li>A client asks for a pass. It names each change of its source, and gives credit for its stream.
 * <li>A pull without a filter is handed over near the end of the log if its session has a large {@link LogShare}, or
 *     its topic is in the {@link SharedStream}; and further back if the session wants much of the backlog. A client
 *     that has asked for the window needs no share, and gets filtered pulls too.
 * <li>The client gets offers of the window and the shared stream, and changes its source by position.
 * <li>After each record that may end a pull, all pulls are checked before any source shows a later message.
 * <li>The client returns a pull in each unusual case, and all of them when the broker ends the stream.
 * </ol>
 */
public final class Passes
{
    private static final long REVIEW_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** A pull joins only so often. The time doubles while it leaves sooner, as each visit wastes bytes in flight. */
    private static final long MIN_REJOIN_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_REJOIN_NS = 16 * MIN_REJOIN_NS;
    /** A pull that is further ahead of the stream stays by itself, so that it does not wait for a replay. */
    private static final int MAX_LEAD_LENGTH = 8 * 1024 * 1024;
    /** A small share has its own stream only to join the shared one, because each such stream examines all records. */
    private static final long TRIAL_NS = TimeUnit.SECONDS.toNanos(4);
    private static final long TRIAL_PAUSE_NS = 3 * TRIAL_NS;
    private static final long NO_POSITION = -1;
    private static final Source[] SOURCES = Source.values();
    private static final Window[] WINDOWS = Window.values();

    final TopicTable topics;
    final BlockWriter writer;
    final RecordPublisher publisher;
    final Prefetcher prefetcher;

    private final WindowPublisher window;
    private final SharedStream shared;
    private final PassMarks marks;
    private final PullScheduler scheduler;
    private final LatencyTracer tracer;
    private final Position dispatch;
    private final AtomicCounter quotaHits;
    private final AtomicCounter sharedReaders;
    private final LongSupplier logMessages;
    private final LongSupplier logChanges;
    private final LongUnaryOperator largeShare;
    private final int segmentLength;
    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    private final ArrayList<Pass> passes = new ArrayList<>();
    /** Those with pulls or topics. An empty one leaves in the next cycle. */
    private final ArrayList<Pass> listed = new ArrayList<>();
    /** The pulls were checked for the log up to here. No source shows more. */
    private long endPosition;
    private long checkedChange;
    private long reviewedMessages;
    private long reviewedPosition;
    private long reviewNs;

    /**
     * @param logMessages counts the messages that were dispatched.
     * @param logChanges  the end of the newest dispatched record that may end pulls.
     */
    public Passes(
        final BrokerContext ctx,
        final CommitLog log,
        final TopicTable topics,
        final PullScheduler scheduler,
        final Prefetcher prefetcher,
        final BlockWriter writer,
        final LongSupplier logMessages,
        final LongSupplier logChanges)
    {
        this.topics = topics;
        this.scheduler = scheduler;
        this.publisher = scheduler.publisher;
        this.prefetcher = prefetcher;
        this.logMessages = logMessages;
        this.logChanges = logChanges;
        this.writer = writer;
        this.window = new WindowPublisher(ctx, log);
        this.shared = new SharedStream(ctx, topics, writer, log.logId());
        this.tracer = ctx.tracer();
        this.marks = new PassMarks(tracer);
        this.dispatch = ctx.positions().dispatch();
        this.quotaHits = ctx.counters().quotaHits();
        this.sharedReaders = ctx.counters().sharedStreamReaders();
        this.largeShare = ctx.get(BrokerContext.LARGE_SHARE);
        this.segmentLength = log.identity().segmentLength();
    }

    public void onStart(final long nowNs)
    {
        reviewNs = nowNs;
    }

    /** Check the pulls for the new records, show those in the window and the shared stream, and wake the streams. */
    public int doWork(final long nowNs)
    {
        final long lastPosition = endPosition;
        endPosition = dispatch.get();
        final boolean hasGrown = endPosition != lastPosition;
        final boolean hasChanged = hasGrown && checkedChange != logChanges.getAsLong();
        checkedChange = hasChanged ? logChanges.getAsLong() : checkedChange;
        if (hasGrown && !listed.isEmpty())
        {
            sendSamples(lastPosition, nowNs);
        }

        final int workCount = window.publish(endPosition) + shared.doWork(endPosition);
        for (int i = listed.size() - 1; i >= 0; i--)
        {
            final Pass pass = listed.get(i);
            if (hasChanged)
            {
                check(pass);
            }
            if (pass.isOfProcess() ? Pass.State.OFF == pass.state() : pass.cursors.isEmpty())
            {
                pass.transition(Pass.State.OFF);
                pass.isListed = false;
                ArrayListUtil.fastUnorderedRemove(listed, i);
            }
            else
            {
                marks.sendEnds(pass, hasGrown, checkedChange, nowNs);
                wake(pass);
            }
        }
        return workCount;
    }

    /** Called many times in a review interval, between two cycles. */
    public void onTick(final long nowNs)
    {
        if (nowNs - reviewNs >= REVIEW_INTERVAL_NS)
        {
            reviewNs = nowNs;
            final long messageCount = logMessages.getAsLong() - reviewedMessages;
            final long minCount = LogShare.minCount(largeShare, messageCount, endPosition - reviewedPosition);
            reviewedMessages += messageCount;
            reviewedPosition = endPosition;
            // A pause of the log changes nothing, so the next burst is served as the last one was.
            for (int i = 0; i < passes.size() && messageCount > 0; i++)
            {
                review(passes.get(i), minCount, nowNs);
            }
        }
    }

    /** Send the offers of the window and the shared stream that are due, as far as there is room. */
    public void sendOffers(final DeliverySession session)
    {
        final Pass pass = Pass.of(session);
        if (null == pass)
        {
            return;
        }
        final boolean hasPulls = !pass.cursors.isEmpty();
        if (!pass.isWindowOffered && (Window.ASKED == pass.window || Window.WELCOME == pass.window && hasPulls))
        {
            pass.isWindowOffered = window.trySendOffer(session);
        }
        final boolean isShared =
            !pass.isGuest && shared.admits(session) && (pass.isSharedOffered || hasSharedTopic(pass));
        if (isShared != pass.isSharedOffered && shared.trySendOffer(session, isShared))
        {
            pass.isSharedOffered = isShared;
        }
    }

    /** Returns the status with which the session must end, or OK. */
    public ErrorCode onRequest(final DeliverySession session, final PassRequestDecoder request, final long nowNs)
    {
        if (request.source() < 0 || request.source() >= SOURCES.length ||
            request.window() < 0 || request.window() >= WINDOWS.length)
        {
            return ErrorCode.REQUEST_INVALID;
        }
        final ErrorCode status = null == session.pass ? open(new Pass(session, this, request, nowNs)) : ErrorCode.OK;
        final Pass pass = Pass.of(session);
        final Source source = SOURCES[request.source()];
        if (source != pass.source && Source.OWN_STREAM == source)
        {
            // The stream lacks the pulls that were handed over for the other source.
            pass.end();
        }
        else if (source != pass.source && Pass.State.STREAMING == pass.state())
        {
            pass.transition(Pass.State.OFF);
        }
        // A reader of the window sleeps until a mark, so the long pause of another source must end.
        pass.nextMarkNs = source == pass.source ? pass.nextMarkNs : nowNs;
        changeSource(pass, source);
        // Only a client in shared memory gets the window unasked.
        final Window wish = WINDOWS[request.window()];
        pass.window = Window.ASKED == wish || session.link().isSharedMemory() && session.isLocal() ? wish : Window.NONE;
        scheduler.credit(pass.pull, request.creditLimitBytes());
        sendOffers(session);
        return status;
    }

    /** The pulls of the session were dropped. */
    public void remove(final DeliverySession session)
    {
        final Pass pass = Pass.of(session);
        if (null != pass)
        {
            pass.transition(Pass.State.OFF);
            pass.pull.transition(PullSession.State.ENDED, "its session is over");
            ArrayListUtil.fastUnorderedRemove(passes, pass);
            session.pass = null;
            changeSource(pass, Source.OWN_STREAM);
            if (pass.isSharedOffered)
            {
                shared.onOfferEnded();
            }
        }
    }

    long endPosition()
    {
        return endPosition;
    }

    /** Count the growth of a queue that a session reads by a pull of its own. */
    void count(final QueueCursor cursor)
    {
        final Pass pass = Pass.of(cursor.pull.session());
        if (null != pass && cursor.wantsAll)
        {
            pass.share.count(cursor);
        }
    }

    /**
     * Hand a pull over to the pass of its session. A pull first sends a record itself, so that a client which returns
     * it at once makes progress.
     *
     * @return whether the pass serves it from now on.
     */
    boolean tryHandOver(final QueueCursor cursor, final long nowNs)
    {
        final PullSession pull = cursor.pull;
        final Pass pass = Pass.of(pull.session());
        if (null == pass || 0 == pull.sentBytes || 0 != pull.partOffset || !mayJoin(pass, cursor, nowNs))
        {
            return false;
        }
        final boolean isShared = isShared(pass, cursor);
        final long position = duePosition(pass, cursor, isShared && nowNs - pass.nextTrialNs >= 0, nowNs);
        // The client remembers whether the queue is shared, even if its session joins the shared stream later.
        if (NO_POSITION == position || !hasPlace(pass, position, isShared) ||
            !marks.trySendStart(cursor, position, isInShared(cursor)))
        {
            return false;
        }

        if (pass.cursors.isEmpty())
        {
            pass.transition(Pass.State.OFF);
            pass.usefulNs = nowNs;
        }
        if (Source.OWN_STREAM == pass.source && (pass.cursors.isEmpty() || position < pass.stream.position()))
        {
            pass.start(position);
            // The pulls of a session have one user, and so one rate.
            pass.pull.access = pull.access;
        }
        pass.cursors.add(cursor);
        cursor.joinedNs = nowNs;
        pull.transition(PullSession.State.DIRECT, "the pass of the session has the next messages");
        pull.lag.onReport(pull, cursor.nextOffset, nowNs);
        pass.unmarkedCount = Integer.MAX_VALUE;
        list(pass);
        sendOffers(pass.session);
        return true;
    }

    /** The client has returned a pull. */
    void onReturned(final QueueCursor cursor, final long nowNs)
    {
        // Even at the end of its queue, the pull of a guest needs a frame that sends it back to the master.
        cursor.pull.isUnconfirmed |= Pass.of(cursor.pull.session()).isGuest;
        cursor.leavePass();
        final boolean wasBrief = nowNs - cursor.joinedNs < Math.max(MIN_REJOIN_NS, cursor.rejoinNs);
        cursor.rejoinNs = wasBrief ? Math.clamp(2 * cursor.rejoinNs, MIN_REJOIN_NS, MAX_REJOIN_NS) : 0;
    }

    private void changeSource(final Pass pass, final Source source)
    {
        sharedReaders.getAndAddRelease(
            (Source.SHARED_STREAM == source ? 1 : 0) - (Source.SHARED_STREAM == pass.source ? 1 : 0));
        pass.source = source;
    }

    private ErrorCode open(final Pass pass)
    {
        pass.session.pass = pass;
        passes.add(pass);
        if (!pass.isOfProcess())
        {
            return ErrorCode.OK;
        }
        final ErrorCode status =
            pass.topicIds.size() > PassFrames.MAX_TOPICS ? ErrorCode.REQUEST_INVALID : rights(pass);
        if (ErrorCode.OK == status)
        {
            final String topic = topics.nameOf(pass.topicIds.getInt(0));
            pass.pull.access = null == pass.session.user ? null :
                new PullAccess(pass.session, topic, null, false, quotaHits);
            pass.start(writer.endPosition());
            list(pass);
        }
        return status;
    }

    private ErrorCode rights(final Pass pass)
    {
        ErrorCode status = ErrorCode.OK;
        for (int i = 0; i < pass.topicIds.size() && ErrorCode.OK == status; i++)
        {
            final TopicQueue queue = topics.queue(pass.topicIds.getInt(i), 0);
            status = pass.session.admitWatch(pass.topicIds.getInt(i));
            if (ErrorCode.OK == status)
            {
                status = null == queue ? ErrorCode.TOPIC_NOT_FOUND : queue.readStatus();
            }
        }
        return status;
    }

    /** End the pulls that may not read on. The stream of a process stops, and so its readers return their pulls. */
    private void check(final Pass pass)
    {
        for (int i = pass.cursors.size() - 1; i >= 0; i--)
        {
            final QueueCursor cursor = pass.cursors.get(i);
            if (ErrorCode.OK != cursor.readStatus())
            {
                scheduler.end(cursor.pull, cursor.readStatus());
            }
        }
        if (Pass.State.STREAMING == pass.state() && ErrorCode.OK != rights(pass))
        {
            pass.end();
        }
    }

    private boolean mayJoin(final Pass pass, final QueueCursor cursor, final long nowNs)
    {
        final boolean isRested = QueueCursor.NEVER == cursor.joinedNs || nowNs - cursor.joinedNs >= cursor.rejoinNs;
        return (cursor.wantsAll && isRested || hasAskedForWindow(pass)) && !pass.isOfProcess() &&
            !pass.cursors.hasQueue(cursor.queue.topicId(), cursor.queue.queueId());
    }

    /** Where a pull would join; {@link #NO_POSITION} if it is better served by itself. */
    private long duePosition(final Pass pass, final QueueCursor cursor, final boolean triesShared, final long nowNs)
    {
        final boolean isDueIfLive = triesShared || pass.share.isLarge() || hasAskedForWindow(pass);
        final long position = isDueIfLive || cursor.isCatchingUp ? nextRecordPosition(cursor, nowNs) : NO_POSITION;
        final boolean isDue = NO_POSITION != position &&
            (isDueIfLive && isLive(position) || wantsMuchOfBacklog(pass, cursor, position));
        return isDue && !pass.belongsElsewhere(position) ? position : NO_POSITION;
    }

    /** Whether the source of the pass can have the messages of a further pull from a position on. */
    private boolean hasPlace(final Pass pass, final long position, final boolean isShared)
    {
        if (Source.SHARED_STREAM == pass.source && !isShared)
        {
            return false;
        }
        if (pass.cursors.isEmpty())
        {
            return true;
        }
        if (Source.OWN_STREAM != pass.source)
        {
            return Pass.State.OFF == pass.state() && isLive(position);
        }
        // A pull that is behind a live stream catches up by itself, so that the other pulls do not wait. It would never
        // catch up with a late stream, so that goes back for it.
        final long lead = position - pass.stream.position();
        final long backlog = endPosition - pass.stream.position();
        final boolean isLate = backlog >= Math.max(-lead, Stretch.fullLength(segmentLength));
        return Pass.State.STREAMING == pass.state() && (lead >= 0 || isLate) && Math.abs(lead) <= MAX_LEAD_LENGTH;
    }

    /** The estimate takes all pulls of the session to be like this one. The stream ends if that is far from true. */
    private boolean wantsMuchOfBacklog(final Pass pass, final QueueCursor cursor, final long position)
    {
        final long backlog = dispatch.get() - position;
        final double wanted =
            (double)(cursor.entries().maxOffset() - cursor.nextOffset) * entry.length() * pass.session.pulls.size();
        return cursor.wantsAll && backlog >= Stretch.fullLength(segmentLength) && wanted >= backlog / 2.0;
    }

    /** Whether a position lies in the newer half of the tail window. */
    private boolean isLive(final long position)
    {
        return position >= window.newerHalfPosition();
    }

    /** A certificate has only its own rights, also on the broker's host. */
    private static boolean hasAskedForWindow(final Pass pass)
    {
        return Window.ASKED == pass.window && pass.isWindowOffered && pass.session.isLocal();
    }

    private boolean isShared(final Pass pass, final QueueCursor cursor)
    {
        return isInShared(cursor) && shared.admits(pass.session);
    }

    private boolean isInShared(final QueueCursor cursor)
    {
        return cursor.wantsAll && shared.hasTopic(cursor.queue.topicId());
    }

    private boolean hasSharedTopic(final Pass pass)
    {
        for (int i = 0; i < pass.cursors.size(); i++)
        {
            if (isShared(pass, pass.cursors.get(i)))
            {
                return true;
            }
        }
        return false;
    }

    /** Of the record with the next message of a pull, or of a record before it, if that is known without the disk. */
    private long nextRecordPosition(final QueueCursor cursor, final long nowNs)
    {
        // Read first: the messages before this position are in their queues.
        final long nextPosition = writer.endPosition();
        final ConsumeQueue queue = cursor.entries();
        if (cursor.nextOffset >= queue.maxOffset())
        {
            return nextPosition;
        }
        final boolean isInMemory = queue.isEntryInMemory(cursor.nextOffset) ||
            nowNs - cursor.pull.lastActivityNs < Prefetch.RESIDENT_NS &&
            (!cursor.isCatchingUp || cursor.nextOffset < cursor.pull.prefetch.end());
        return isInMemory && ConsumeQueue.FOUND == queue.read(cursor.nextOffset, entry) && !entry.isLost() ?
            entry.recordPosition() : NO_POSITION;
    }

    private void list(final Pass pass)
    {
        if (!pass.isListed)
        {
            pass.isListed = true;
            listed.add(pass);
        }
        wake(pass);
    }

    private void wake(final Pass pass)
    {
        final PullSession.State state = pass.pull.state();
        if (PullSession.State.LONG_POLL == state && pass.hasWork(endPosition) ||
            PullSession.State.NO_CREDIT == state && Pass.State.ENDING == pass.state())
        {
            scheduler.wake(pass.pull, "the stream has more to send");
        }
    }

    private void sendSamples(final long startPosition, final long nowNs)
    {
        long sample = tracer.find(0, LatencyTracer.ANY_TOPIC, 0, startPosition, endPosition);
        while (LatencyTracer.NONE != sample)
        {
            for (int i = 0; i < listed.size(); i++)
            {
                marks.sendSample(listed.get(i), sample, nowNs);
            }
            sample = tracer.find(sample + 1, LatencyTracer.ANY_TOPIC, 0, startPosition, endPosition);
        }
    }

    private void review(final Pass pass, final long minCount, final long nowNs)
    {
        for (int i = 0; i < pass.cursors.size(); i++)
        {
            pass.share.count(pass.cursors.get(i));
        }
        pass.share.review(minCount);
        final boolean isLate = Pass.State.STREAMING == pass.state() && !pass.pull.hasCaughtUp;
        if (pass.cursors.isEmpty() || isLate || !pass.share.isSmall() || hasAskedForWindow(pass) ||
            Source.SHARED_STREAM == pass.source)
        {
            pass.usefulNs = nowNs;
        }
        else if (!hasSharedTopic(pass))
        {
            pass.end();
        }
        else if (nowNs - pass.usefulNs >= TRIAL_NS)
        {
            pass.nextTrialNs = nowNs + TRIAL_PAUSE_NS;
            pass.end();
        }
    }
}
