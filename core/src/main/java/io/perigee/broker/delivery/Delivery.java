package io.perigee.broker.delivery;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.keys.WatchAdapter;
import io.perigee.broker.delivery.keys.WatchReader;
import io.perigee.broker.delivery.log.LogOrderReader;
import io.perigee.broker.delivery.log.LogPullAdapter;
import io.perigee.broker.delivery.log.LogPulls;
import io.perigee.broker.delivery.pull.DamagedRecordReporter;
import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.HotTail;
import io.perigee.broker.delivery.pull.Prefetcher;
import io.perigee.broker.delivery.pull.PullScheduler;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.pull.RecordPublisher;
import io.perigee.broker.delivery.queue.CatchUpReader;
import io.perigee.broker.delivery.queue.Passes;
import io.perigee.broker.delivery.queue.PullAdapter;
import io.perigee.broker.delivery.queue.QueueCursor;
import io.perigee.broker.delivery.queue.QueuePulls;
import io.perigee.broker.delivery.queue.TailReader;
import io.perigee.broker.delivery.queue.VerifiedRecordReader;
import io.perigee.broker.delivery.sql.FilterAdapter;
import io.perigee.broker.delivery.sql.FilterEvaluator;
import io.perigee.broker.delivery.stream.BlockWriter;
import io.perigee.broker.delivery.values.LastValueReader;
import io.perigee.broker.group.GroupTable;
import io.perigee.broker.lastvalue.LastValueFeed;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.broker.replication.LogShipper;
import io.perigee.broker.session.SessionPublisher;
import io.perigee.broker.session.SessionReceiver;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.Term;
import io.perigee.broker.status.ReaderGaps;
import io.perigee.broker.topic.TopicTable;
import io.perigee.broker.watch.FilterMemory;
import io.perigee.broker.watch.Router;
import io.perigee.broker.watch.WatchLists;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.queue.ConsumeQueueStore;
import io.perigee.pipeline.Duty;
import io.perigee.protocol.ConnectDecoder;
import io.perigee.protocol.CreditDecoder;
import io.perigee.protocol.DirectReportDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterPartDecoder;
import io.perigee.protocol.GapReportDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PassRequestDecoder;
import io.perigee.protocol.PullDecoder;
import io.perigee.protocol.PullLogDecoder;
import io.perigee.protocol.PullStopDecoder;
import io.perigee.protocol.TraceDecoder;
import io.perigee.protocol.WatchDecoder;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.Link;
import io.perigee.transport.LinkAcceptor;
import org.agrona.DirectBuffer;

import java.util.ArrayList;
import java.util.concurrent.TimeUnit;

import static io.perigee.broker.config.BrokerContext.MAX_PULLS;

/**
 * Sends records to consumers and slaves: receives the delivery lane, and gives pulls and fetches their turns.
 */
public final class Delivery extends SessionReceiver<DeliverySession> implements Duty
{
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** All sessions of a user together may have as many pulls as this many sessions. */
    private static final int FULL_SESSIONS_PER_USER = 16;

    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final CreditDecoder creditDecoder = new CreditDecoder();
    private final PullDecoder pullDecoder = new PullDecoder();
    private final PullStopDecoder stopDecoder = new PullStopDecoder();
    private final TraceDecoder trace = new TraceDecoder();
    private final PassRequestDecoder passDecoder = new PassRequestDecoder();
    private final DirectReportDecoder reportDecoder = new DirectReportDecoder();
    /** They release their segments at each tick, so that retention can remove those. */
    private final ArrayList<LogReader> readers = new ArrayList<>();
    private final LatencyTracer tracer;
    private final SessionPublisher publisher;
    private final PullAdapter pullAdapter;
    private final PullScheduler pulls;
    private final RecordPublisher records;
    private final QueuePulls queuePulls;
    private final LogPulls logPulls;
    private final Passes passes;
    private final Prefetcher prefetcher;
    private final FilterEvaluator evaluator;
    private final FilterAdapter filters;
    private final WatchAdapter watches;
    private final LastValueReader values;
    private final LastValueFeed lastValues;
    private final LogShipper shipper;
    private final BrokerPositions positions;
    private final TopicTable topics;
    private final int maxPulls;
    private Runnable prefetcherSignal;
    private Runnable evaluatorSignal;
    private Duty searcher;
    private ReaderGaps gaps;
    private Term term;
    private long nextTickNs;

    public Delivery(
        final BrokerContext ctx,
        final LinkAcceptor acceptor,
        final GroupTable groups,
        final CommitLog log,
        final ConsumeQueueStore consumeQueues,
        final Dispatcher dispatcher,
        final DamagedRecordReporter damaged,
        final LogShipper shipper)
    {
        super(ctx, acceptor, Lane.DELIVERY);
        final HotTail hotTail = new HotTail(ctx, log);
        this.records = new RecordPublisher(ctx, newReader(log), shipper);
        this.prefetcher = new Prefetcher(ctx, log, hotTail, () -> prefetcherSignal.run());
        this.evaluator = new FilterEvaluator(ctx, log, hotTail, () -> evaluatorSignal.run());
        this.pulls = new PullScheduler(ctx, records, consumeQueues, prefetcher, evaluator.scans);
        final BlockWriter writer = new BlockWriter(ctx, newReader(log), hotTail, dispatcher::changePosition);
        this.passes = new Passes(
            ctx, log, groups.topics(), pulls, prefetcher, writer,
            dispatcher::messageCount, dispatcher::changePosition);
        final FilterMemory filterMemory = new FilterMemory(ctx);
        final WatchLists lists = new WatchLists(ctx, filterMemory);
        final Router router = new Router(ctx, log, lists, dispatcher.wakeQueue()::announceWaiter);
        this.filters = new FilterAdapter(ctx, evaluator, filterMemory);
        this.lastValues = dispatcher.lastValues();
        this.values = new LastValueReader(lastValues, records);
        final VerifiedRecordReader verified =
            new VerifiedRecordReader(hotTail, newReader(log), records.budget().cache(), damaged);
        this.queuePulls = new QueuePulls(ctx, pulls, new TailReader(log, hotTail, records),
            new CatchUpReader(verified, records, prefetcher), passes, router, dispatcher.wakeQueue());
        this.watches = new WatchAdapter(lists, queuePulls, new WatchReader(lastValues, records, router), this);
        this.publisher = new SessionPublisher(ctx, log.logId());
        this.pullAdapter = new PullAdapter(ctx, groups, log, queuePulls);
        this.logPulls = new LogPulls(ctx, new LogPullAdapter(ctx, groups.topics(), log),
            new LogOrderReader(ctx, log, newReader(log), groups.topics(), hotTail, records, prefetcher, damaged),
            pulls);
        this.shipper = shipper;
        this.topics = groups.topics();
        this.tracer = ctx.tracer();
        this.positions = ctx.positions();
        this.term = positions.term();
        this.maxPulls = ctx.get(MAX_PULLS);
    }

    /** Grows while readers catch up. For the thread of delivery. */
    public long catchUpBytes()
    {
        return pulls.catchUpBytes();
    }

    /** Whether readers that catch up fill the duty cycles. For the thread of delivery. */
    public boolean isCatchingUp()
    {
        return pulls.isCatchingUp(nowNs());
    }

    /**
     * The agent that waits for the disk on behalf of catch-up readers. To be called before delivery starts.
     *
     * @param signal wakes its thread.
     */
    public Duty prefetcher(final Runnable signal)
    {
        prefetcherSignal = signal;
        return prefetcher;
    }

    /**
     * The agent that compiles and evaluates SQL filters. To be called before delivery starts.
     *
     * @param signal wakes its thread.
     */
    public Duty evaluator(final Runnable signal)
    {
        evaluatorSignal = signal;
        return evaluator;
    }

    /** Set the table for the reports of readers. To be called before delivery starts. */
    public void gaps(final ReaderGaps readerGaps)
    {
        gaps = readerGaps;
    }

    /** Set the duty that searches the last values on this thread. To be called before delivery starts. */
    public void searcher(final Duty lastValueSearcher)
    {
        searcher = lastValueSearcher;
    }

    @Override
    public void onStart(final long nowNs)
    {
        nextTickNs = nowNs + TICK_NS;
        pulls.onStart(nowNs);
        passes.onStart(nowNs);
    }

    @Override
    public int perform(final long nowNs)
    {
        if (term != positions.term())
        {
            term = positions.term();
            endAll(ErrorCode.TERM_ENDED);
        }
        logPulls.beginCycle(nowNs);
        final int workCount = passes.doWork(nowNs) + lastValues.drain() + poll(nowNs) + queuePulls.doWork() +
            pulls.doWork(nowNs) + shipper.doWork(nowNs) + filters.doWork() + watches.doWork();
        if (nowNs - nextTickNs >= 0)
        {
            nextTickNs = nowNs + TICK_NS;
            readers.forEach(LogReader::release);
            passes.onTick(nowNs);
            gaps.expire(nowNs);
            publisher.closeLingering(nowNs);
            checkSessions();
            for (int i = 0; i < sessions().size(); i++)
            {
                final DeliverySession session = sessions().get(i);
                if (session.isReplying)
                {
                    passes.sendOffers(session);
                    publisher.keepAlive(session, nowNs);
                }
            }
        }

        return workCount + searcher.perform(nowNs);
    }

    @Override
    public void onClose()
    {
        endAll(ErrorCode.SHUTTING_DOWN);
        publisher.closeAll();
    }

    @Override
    public String roleName()
    {
        return "delivery";
    }

    @Override
    public DeliverySession newSession(final Link link)
    {
        return new DeliverySession(link, topics, nowNs());
    }

    @Override
    public boolean onConnect(final DeliverySession session, final ConnectDecoder connect, final ErrorCode status)
    {
        session.maxInFlight = maxPulls;
        session.term = term;
        // Before its first records are committed the term may be used again, and cannot be named.
        return positions.commit().get() >= term.readyPosition() && publisher.connectReply(session, status, nowNs());
    }

    @Override
    public FrameAction onRequest(
        final DeliverySession session, final int templateId, final DirectBuffer buffer, final int offset)
    {
        switch (templateId)
        {
            case CreditDecoder.TEMPLATE_ID:
                creditDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                final PullSession credited = session.pulls.get(creditDecoder.pullId());
                if (null != credited)
                {
                    pulls.credit(credited, creditDecoder.creditLimitBytes());
                }
                break;

            case PullDecoder.TEMPLATE_ID:
                pullDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                openPull(session);
                break;

            case PullStopDecoder.TEMPLATE_ID:
                stopDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                final PullSession stopped = session.pulls.get(stopDecoder.pullId());
                if (null != stopped)
                {
                    pulls.end(stopped, ErrorCode.PULL_STOPPED);
                }
                break;

            case DirectReportDecoder.TEMPLATE_ID:
                reportDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                onReport(session);
                break;

            case GapReportDecoder.TEMPLATE_ID:
                gaps.onReport(
                    session, new GapReportDecoder().wrapAndApplyHeader(buffer, offset, headerDecoder), nowNs());
                break;

            case TraceDecoder.TEMPLATE_ID:
                trace.wrapAndApplyHeader(buffer, offset, headerDecoder);
                if (session.isTraced)
                {
                    tracer.onHandled(trace.sentNs(), trace.receivedNs(), trace.handledNs());
                }
                break;

            default:
                return onOtherRequest(session, templateId, buffer, offset);
        }

        return FrameAction.CONTINUE;
    }

    @Override
    public void onEnd(final DeliverySession session, final ErrorCode status)
    {
        for (final PullSession pull : session.pulls.values())
        {
            pulls.drop(pull);
        }
        session.pulls.clear();
        passes.remove(session);
        filters.remove(session);
        watches.remove(session);
        shipper.remove(session);
        publisher.close(session, status, nowNs());
    }

    /** The frames that can end the session. */
    private FrameAction onOtherRequest(
        final DeliverySession session, final int templateId, final DirectBuffer buffer, final int offset)
    {
        if (WatchDecoder.TEMPLATE_ID == templateId)
        {
            return watches.onPart(session, buffer, offset);
        }

        final ErrorCode status = switch (templateId)
        {
            case PassRequestDecoder.TEMPLATE_ID ->
                passes.onRequest(session, passDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder), nowNs());
            case PullLogDecoder.TEMPLATE_ID ->
                logPulls.open(session, new PullLogDecoder().wrapAndApplyHeader(buffer, offset, headerDecoder), nowNs());
            case FilterPartDecoder.TEMPLATE_ID -> filters.onPart(session, buffer, offset);
            default -> shipper.onFrame(session, templateId, buffer, offset);
        };
        if (ErrorCode.OK != status)
        {
            end(session, status);
        }
        return FrameAction.CONTINUE;
    }

    private LogReader newReader(final CommitLog log)
    {
        readers.add(log.newReader());
        return readers.getLast();
    }

    private void onReport(final DeliverySession session)
    {
        queuePulls.onDirectReport(session, reportDecoder, nowNs());
        final PullSession pull = session.pulls.get(reportDecoder.pullId());
        if (null != pull)
        {
            pull.lag.onReport(pull, reportDecoder.nextQueueOffset(), nowNs());
        }
        else if (0 == reportDecoder.pullId())
        {
            session.onStoppedLag(reportDecoder.nextQueueOffset(), nowNs());
        }
    }

    private void endAll(final ErrorCode status)
    {
        sessions().forEach((session) -> end(session, status));
    }

    private void openPull(final DeliverySession session)
    {
        // Pulls that are ending count too; with twice the limit the client does not listen.
        final int count =
            Math.max(session.pulls.size(), null == session.user ? 0 : session.user.pullCount / FULL_SESSIONS_PER_USER);
        if (count >= 2 * maxPulls || session.pulls.containsKey(pullDecoder.pullId()))
        {
            end(session, ErrorCode.REQUEST_INVALID);
            return;
        }

        final PullDecoder.TagHashesDecoder tags = pullDecoder.tagHashes();
        final QueueCursor cursor = pullAdapter.open(session, pullDecoder, tags.count(), count >= maxPulls);
        if (pullDecoder.filterId() > 0 && !cursor.pull.isOver())
        {
            filters.open(cursor, queuePulls, pullDecoder.filterId(), nowNs());
        }
        values.open(cursor, queuePulls, pullDecoder);
        watches.open(cursor, pullDecoder, tags);
        pulls.add(cursor.pull, nowNs());
    }
}
