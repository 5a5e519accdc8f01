package io.perigee.broker.service;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.StoredPolicy;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.record.RecordView;
import io.perigee.pipeline.Duty;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Manifest;
import io.perigee.protocol.ServiceNames;
import io.perigee.protocol.access.Right;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.protocol.access.SystemTopics;
import io.perigee.transport.TransportException;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import static io.perigee.platform.idle.WaitPlan.FOREVER;
import static io.perigee.platform.idle.WaitPlan.TICK_NS;

/**
 * Finds the position from which services need the log. At the leader it moves their snapshots, the oldest first, and
 * before those a snapshot whose missed inputs an operator has given up. Runs on the thread of retention, and waits for
 * the disk.
 */
public final class SnapshotRetention implements Duty
{
    private static final long SEARCH_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long STALL_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long REPORT_INTERVAL_NS = TimeUnit.MINUTES.toNanos(10);
    /** The last messages of a queue among which an intact manifest is searched. */
    private static final int MAX_MANIFESTS = 8;
    /** So many requests for a skip do not count among those messages. */
    private static final int MAX_SKIP_REQUESTS = 1024;

    private final BrokerContext ctx;
    private final CommitLog log;
    private final TopicTable topics;
    private final SnapshotAppender appender;
    private final QueueReader reader;
    /** Null without services. */
    private KeptSnapshot oldest;
    /** Null unless an operator has asked for a skip. */
    private KeptSnapshot skipping;
    /** For each skip that has stalled, the end of the manifests by the id of their topic. A new request raises it. */
    private final Map<Integer, Long> stalledSkips = new HashMap<>();
    /** Of the last search: the version of the topics, each queue of manifests, and the sum of their ends. */
    private long topicsVersion = -1;
    private final List<ConsumeQueue> manifestQueues = new ArrayList<>();
    private long manifestCount;
    /** False if the search has met a consume queue whose file is not open yet. */
    private boolean isSearchComplete;
    private boolean isSearchDue = true;
    private long nextSearchNs;
    private SnapshotMove move;
    /** Under which the move has begun. */
    private StoredPolicy movePolicy;
    private boolean isMoveStalled;
    private boolean isDamageReported;
    private long reportNs;
    /** A service whose newest manifest cannot be read, and the position of that record; null without one. */
    private String damagedService;
    private long damagedPosition;
    private long damageReportNs;

    public SnapshotRetention(
        final BrokerContext ctx, final CommitLog log, final TopicTable topics, final SnapshotAppender appender)
    {
        this.ctx = ctx;
        this.log = log;
        this.topics = topics;
        this.appender = appender;
        reader = new QueueReader(log.newReader());
    }

    /** Start of the first record that retention must keep. */
    public long oldestPosition()
    {
        if (isSearchDue || !isSearchComplete)
        {
            search();
        }
        if (!isSearchComplete || null != damagedService)
        {
            return log.minPosition();
        }

        return null == oldest ? Long.MAX_VALUE : oldest.position();
    }

    @Override
    public void onStart(final long nowNs)
    {
        nextSearchNs = nowNs;
        damageReportNs = nowNs + STALL_NS;
    }

    @Override
    public int perform(final long nowNs)
    {
        if (nowNs - nextSearchNs >= 0)
        {
            nextSearchNs = nowNs + SEARCH_INTERVAL_NS;
            isSearchDue = true;
            reportDamage(nowNs);
            beginSkip(nowNs);
            beginMove(nowNs);
            ctx.replica().isHeldByService = isMoveStalled || isDamageReported;
        }

        return null == move ? 0 : continueMove(nowNs);
    }

    @Override
    public long dueInNs(final long nowNs)
    {
        return null == move ? FOREVER : TICK_NS;
    }

    @Override
    public String roleName()
    {
        return "services";
    }

    /** Only the manifest tells where its snapshot starts, so the whole log waits for a repair. */
    private void reportDamage(final long nowNs)
    {
        if (null != damagedService)
        {
            search();
        }
        if (null == damagedService)
        {
            damageReportNs = nowNs + STALL_NS;
            isDamageReported = false;
        }
        else if (nowNs - damageReportNs >= 0)
        {
            damageReportNs = nowNs + REPORT_INTERVAL_NS;
            isDamageReported = true;
            log.repairs().request(damagedPosition);
            report(damagedService, SnapshotMove.damageAt(damagedPosition));
        }
    }

    private void report(final String service, final String obstacle)
    {
        final ErrorCode code = ErrorCode.SERVICE_HOLDS_LOG;
        ctx.errorHandler().onError(new TransportException(code, code.label() + " " + code.sentence() +
            ": service '" + service + "', " + obstacle + ". " + code.hint().replace("SERVICE", service)));
    }

    /** A skip that has stalled yields only to one that has not, because each beginning copies the chunks again. */
    private void beginSkip(final long nowNs)
    {
        final boolean isSkipping = null != move && move.snapshot.mustSkip();
        if (!appender.isLeading() || isSkipping && !hasStalled(move.snapshot))
        {
            return;
        }

        if (isSearchOutdated() || null != skipping && !isSkipping)
        {
            search();
        }
        if (null != skipping && isSearchComplete && !(isSkipping && hasStalled(skipping)))
        {
            endMove();
            begin(skipping, nowNs);
        }
        else if (null == skipping && isSearchComplete)
        {
            stalledSkips.clear();
        }
    }

    private boolean isSearchOutdated()
    {
        long count = 0;
        for (int i = 0; i < manifestQueues.size(); i++)
        {
            count += manifestQueues.get(i).maxOffset();
        }

        return count != manifestCount || topics.version() != topicsVersion || !isSearchComplete;
    }

    private boolean hasStalled(final KeptSnapshot kept)
    {
        return stalledSkips.getOrDefault(kept.progress().id(), -1L) == kept.manifestEnd();
    }

    private void beginMove(final long nowNs)
    {
        // The search tells the appender the length of the snapshots, so the first position may be too high.
        final long movePosition = appender.movePosition();
        if (null == move && movePosition > log.minPosition())
        {
            final long lengthBefore = appender.lengthBytes;
            if (oldestPosition() < movePosition && isSearchComplete && null == damagedService &&
                appender.lengthBytes <= lengthBefore)
            {
                begin(oldest, nowNs);
            }
        }
    }

    /**
     * Any writer of a manifest can name any topic, so the copies must not reach a user who may not read that. Retention
     * waits for such inputs, unless a writer who may not read them could have caused the wait.
     */
    private void begin(final KeptSnapshot kept, final long nowNs)
    {
        movePolicy = ctx.access().policy();
        final boolean hasInputs = kept.hasInputs() || kept.mustSkip() && !kept.manifest().inputs().topics().isEmpty();
        final String stranger = hasInputs ? stranger(kept, Right.READ, kept.names().snapshots()) : null;
        final String writer = null == stranger ? null : stranger(kept, Right.WRITE, kept.names().progress());
        if (null != writer)
        {
            ctx.noticeHandler().accept("service '" + kept.names().service() + "' keeps its snapshot past retention, " +
                "but not the inputs after it, because user " + writer + " may write " + kept.names().progress() +
                " and not read all of them: start the service, and correct the policy");
        }
        move = new SnapshotMove(kept, hasInputs && null == writer, stranger, log, topics, reader, appender);
        reportNs = nowNs + STALL_NS;
    }

    private void endMove()
    {
        if (null != move)
        {
            move.cancel();
        }
        move = null;
        isMoveStalled = false;
        isSearchDue = true;
    }

    private int continueMove(final long nowNs)
    {
        if (move.isEnded() || movePolicy != ctx.access().policy())
        {
            endMove();
            return 1;
        }

        final int workCount = move.step();
        reader.release();
        if (workCount > 0)
        {
            reportNs = nowNs + STALL_NS;
            isMoveStalled = false;
        }
        else if (nowNs - reportNs >= 0)
        {
            isMoveStalled = true;
            reportNs = nowNs + REPORT_INTERVAL_NS;
            report(move.snapshot.names().service(), move.obstacle());
            stalledSkips.put(move.snapshot.progress().id(), move.snapshot.manifestEnd());
        }

        return workCount;
    }

    private void search()
    {
        isSearchDue = false;
        isSearchComplete = true;
        oldest = null;
        skipping = null;
        topicsVersion = topics.version();
        manifestQueues.clear();
        manifestCount = 0;
        damagedService = null;
        long lengthBytes = 0;
        // The table's own index by name belongs to the sequencer.
        final Map<String, Topic> byName = new LinkedHashMap<>();
        for (final Topic topic : topics.all())
        {
            if (topic.name().indexOf('%') > 0)
            {
                byName.put(topic.name(), topic);
            }
        }
        for (final Topic topic : byName.values())
        {
            final ServiceNames names = ServiceNames.ofTopic(topic.name(), topic.storedQueueCount());
            final Topic chunks = null == names ? null : byName.get(names.snapshots());
            final KeptSnapshot kept =
                null == chunks ? null : newestSnapshot(names, topic, chunks, byName.get(names.ticks()));
            if (null != kept)
            {
                skipping = kept.mustSkip() && (null == skipping || hasStalled(skipping)) ? kept : skipping;
                lengthBytes += kept.manifest().length();
                oldest = null == oldest || kept.position() < oldest.position() ? kept : oldest;
            }
        }
        reader.release();
        appender.lengthBytes = lengthBytes;
    }

    /** Null if the log has none that is whole. A relay's copy of a snapshot belongs to another log. */
    private KeptSnapshot newestSnapshot(
        final ServiceNames names, final Topic progress, final Topic chunks, final Topic ticks)
    {
        final ConsumeQueue manifests = progress.queue(ServiceNames.MANIFEST_QUEUE).consumeQueue();
        final long end = manifests.maxOffset();
        manifestQueues.add(manifests);
        manifestCount += end;
        int skipCount = 0;
        for (long offset = end - 1; offset >= Math.max(0, end - MAX_MANIFESTS - skipCount); offset--)
        {
            final long position = positionOf(manifests, offset);
            final RecordView message = reader.read(manifests, offset) ? reader.message.view() : null;
            if (null == message && isInLog(position))
            {
                damagedService = names.service();
                damagedPosition = position;
                return null;
            }
            skipCount = Math.min(MAX_SKIP_REQUESTS, skipCount + (isSkipRequest(message) ? 1 : 0));
            final Manifest manifest =
                null == message ? null : Manifest.decode(message.buffer(), message.bodyOffset(), message.bodyLength());
            final ConsumeQueue chunkQueue = chunks.queue(0).consumeQueue();
            if (null != manifest && isWhole(manifest, position, chunkQueue))
            {
                final ConsumeQueue steps = progress.queue(ServiceNames.PROGRESS_QUEUE).consumeQueue();
                final boolean hasInputs = manifest.progressEnd() >= steps.minOffset() && hasInputs(manifest);
                final long inputsPosition = hasInputs && !manifest.inputs().areWaiting() ?
                    Math.min(manifest.bookmark().nextPosition(), positionOf(steps, manifest.progressEnd())) : position;
                final long chunkPosition = positionOf(chunkQueue, manifest.firstChunk());

                return new KeptSnapshot(names, progress, chunks.queue(0), null == ticks ? 0 : ticks.id(), end,
                    manifest, message.userFlag(), hasInputs, skipCount > 0,
                    Math.max(log.minPosition(), Math.min(position, Math.min(inputsPosition, chunkPosition))));
            }
        }

        return null;
    }

    private static boolean isSkipRequest(final RecordView message)
    {
        return null != message &&
            ServiceNames.isSkipRequest(message.buffer(), message.bodyOffset(), message.bodyLength());
    }

    private boolean isWhole(final Manifest manifest, final long position, final ConsumeQueue chunks)
    {
        return 0 != log.lastSharedTerm(manifest.bookmark().logId()) && manifest.bookmark().position() < position &&
            manifest.firstChunk() >= chunks.minOffset() && manifest.lastChunk() < chunks.maxOffset();
    }

    private boolean isInLog(final long position)
    {
        return Long.MAX_VALUE != position && position >= log.minPosition();
    }

    /** The highest number for a message that is removed or not stored yet. */
    private long positionOf(final ConsumeQueue queue, final long offset)
    {
        final int result = queue.read(offset, reader.entry);
        isSearchComplete &= ConsumeQueue.NOT_READY != result;

        return ConsumeQueue.FOUND == result ? reader.entry.recordPosition() : Long.MAX_VALUE;
    }

    private boolean hasInputs(final Manifest manifest)
    {
        final long position = manifest.bookmark().nextPosition();
        final List<Manifest.Topic> inputs = manifest.inputs().topics();

        return !inputs.isEmpty() && inputs.stream().map((input) -> topics.byId(input.topicId())).allMatch(
            (topic) -> null != topic && (position >= log.minPosition() ||
            topic.consumeQueues().stream().allMatch((queue) -> queue.isCompleteFrom(position))));
    }

    /** The first user who has a right to a topic, and may not read all inputs of a snapshot; null for none. */
    private String stranger(final KeptSnapshot kept, final Right right, final String topic)
    {
        if (SecurityMode.OFF == ctx.securityMode())
        {
            return null;
        }

        final List<String> inputs = kept.manifest().inputs().topics().stream()
            .filter((input) -> kept.ticksId() != input.topicId()).map((input) -> topics.nameOf(input.topicId()))
            .toList();

        return movePolicy.policy().decode().users().entrySet().stream()
            .filter((user) -> user.getValue().allows(right, topic) && !inputs.stream().allMatch((input) ->
            null != input && !SystemTopics.REPLY.equals(input) && user.getValue().allows(Right.READ, input)))
            .map((user) -> user.getKey()).sorted().findFirst().orElse(null);
    }
}
