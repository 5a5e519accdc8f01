package io.perigee.broker.ingress;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.ClientSession;
import io.perigee.broker.request.EventKind;
import io.perigee.broker.request.ReplyPool;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.RequestTable;
import io.perigee.broker.session.Authorization;
import io.perigee.broker.session.SessionReceiver;
import io.perigee.broker.session.Throttle;
import io.perigee.broker.state.AuditQueue;
import io.perigee.broker.state.DeferredReporter;
import io.perigee.pipeline.Duty;
import io.perigee.pipeline.EventRing;
import io.perigee.protocol.AuthorizeDecoder;
import io.perigee.protocol.CloseSessionDecoder;
import io.perigee.protocol.ConnectDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.RecallDecoder;
import io.perigee.protocol.TraceDecoder;
import io.perigee.protocol.TraceSampler;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.Link;
import io.perigee.transport.LinkAcceptor;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicLong;

import static io.perigee.broker.config.BrokerContext.MAX_IN_FLIGHT;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * Receives the request lane, and fills a ring event for each request, or for each run of sends. It is the only producer
 * of the ring. Each duty cycle has these steps:
 * <ol>
 * <li>Each session that has ended gets its CLOSE event.
 * <li>A message that continues the open run joins it in the {@link RunAdapter}. Any other event ends the run.
 * <li>The {@link SendAdapter} reads a send, and a {@link Request} decodes itself. Each gets an event when it is
 *     complete.
 * <li>The open run ends with the cycle, so that no message waits for another.
 * </ol>
 * Invariants:
 * <ul>
 * <li>The events of a session enter the ring in the order of its frames.
 * <li>Ingress never waits and drops no valid frame. A frame stays in its link while the ring, the slab, the session's
 *     window or its share of the memory for parts is full.
 * <li>A malformed send ends its own session, and never reaches the sequencer.
 * </ul>
 */
public final class Ingress extends SessionReceiver<ClientSession> implements Duty
{
    private static final long TICK_NS = MILLISECONDS.toNanos(100);
    /** A longer time between two cycles is a pause of this process, in which it has read no frames. */
    private static final long MAX_CYCLE_NS = MILLISECONDS.toNanos(20);

    private final EventRing<BrokerEvent> ring;
    private final SendAdapter sendAdapter;
    private final RunAdapter runs;
    private final PartAssembler parts;
    private final DeferredReporter<String> stalledClients;
    private final RequestTable requests;
    private final ReplyPool replyPool;
    private final Authorization authorization;
    private final AuditQueue audit;
    private final AtomicCounter quotaHits;
    private final AtomicCounter ringFull;
    private final AtomicCounter sessionCount;
    private final int maxInFlight;
    private final NanoClock clock;
    private final LatencyTracer tracer;
    private final int traceInterval;
    private final AtomicLong sendCount = new AtomicLong();
    private final TraceSampler sampler = new TraceSampler();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final TraceDecoder trace = new TraceDecoder();
    private final ArrayDeque<ClientSession> closing = new ArrayDeque<>();
    /** Time without the pauses of this process, which are no fault of the senders of large messages. */
    private long servedNs;
    private long nextTickNs;
    /** Length of the frame that is being read. */
    private int frameLength;
    /** Whether the next message is a latency sample. Only the first one of a run can be. */
    private boolean isSampleDue;

    public Ingress(
        final BrokerContext ctx,
        final LinkAcceptor acceptor,
        final EventRing<BrokerEvent> ring,
        final SendAdapter sendAdapter,
        final RequestTable requests,
        final ReplyPool replyPool,
        final DeferredReporter<String> stalledClients)
    {
        super(ctx, acceptor, Lane.REQUEST);
        this.ring = ring;
        this.sendAdapter = sendAdapter;
        this.runs = sendAdapter.runs();
        this.parts = sendAdapter.parts();
        this.stalledClients = stalledClients;
        this.requests = requests;
        this.replyPool = replyPool;
        this.authorization = new Authorization(ctx.get(BrokerContext.ADMIN_TOKEN));
        this.audit = ctx.access().audit();
        this.quotaHits = ctx.counters().quotaHits();
        this.ringFull = ctx.counters().ringFull();
        this.sessionCount = ctx.counters().sessions();
        this.maxInFlight = ctx.get(MAX_IN_FLIGHT);
        this.clock = ctx.nanoClock();
        this.tracer = ctx.tracer();
        this.traceInterval = ctx.get(BrokerContext.TRACE_INTERVAL);
    }

    @Override
    public void onStart(final long nowNs)
    {
        nextTickNs = nowNs + TICK_NS;
    }

    @Override
    public int perform(final long nowNs)
    {
        servedNs += Math.min(nowNs - nowNs(), MAX_CYCLE_NS);
        // Closed sessions go first, because frames could take every event that becomes free.
        int workCount = 0;
        while (!closing.isEmpty() && ring.hasRoom())
        {
            final ClientSession closed = closing.poll();
            final BrokerEvent event = claim(closed);
            closed.leaseEndNs = closed.leaseEndNs(nowNs);
            event.kind = EventKind.CLOSE;
            event.request = requests.take(CloseSessionDecoder.TEMPLATE_ID);
            event.request.kind = RequestKind.CLOSE;
            event.request.session = closed;
            ring.publish();
            workCount++;
        }
        try
        {
            workCount += poll(nowNs);
        }
        finally
        {
            endRun();
        }
        sessionCount.setRelease(sessions().size());
        if (nowNs - nextTickNs >= 0)
        {
            nextTickNs = nowNs + TICK_NS;
            ClientSession stalled;
            while (null != (stalled = parts.stalled(servedNs)))
            {
                end(stalled, ErrorCode.MESSAGE_UNFINISHED);
            }
            checkSessions();
        }

        return workCount;
    }

    @Override
    public String roleName()
    {
        return "ingress";
    }

    @Override
    public ClientSession newSession(final Link link)
    {
        return new ClientSession(link);
    }

    /** Counts the sends and runs of sends, without those of a client's warm-up. Any thread. */
    public long sendCount()
    {
        return sendCount.getOpaque();
    }

    @Override
    public FrameAction onFrame(final Link link, final DirectBuffer buffer, final int offset, final int length)
    {
        final ClientSession session = runs.session();
        if (null != session && link == session.link() && !isWindowFull(session) && !isNextSampled() &&
            !isPaused(session) && runs.join(buffer, offset, length))
        {
            charge(session, length);
            session.nextReceiveSequence++;
            session.claimed++;
            return FrameAction.CONTINUE;
        }

        frameLength = length;
        return super.onFrame(link, buffer, offset, length);
    }

    @Override
    public boolean onConnect(final ClientSession session, final ConnectDecoder connect, final ErrorCode status)
    {
        if (!endRunForEvent())
        {
            return false;
        }
        session.maxInFlight = Math.max(1, Math.min(connect.maxInFlight(), maxInFlight));
        session.throttle = null == session.user ? null : new Throttle(session.user, quotaHits);
        session.clientId = connect.clientId();
        session.isStandby = connect.standby() > 0;
        // A session that waits for memory has unread frames, so it would not expire before it has had its turn.
        final ClientSession replaced = ErrorCode.OK == status ? parts.replacedBy(session) : null;
        if (null != replaced)
        {
            end(replaced, ErrorCode.SESSION_EXPIRED);
        }
        final BrokerEvent event = claim(session);
        event.kind = EventKind.CONNECT;
        event.status = status.status();
        ring.publish();
        return true;
    }

    @Override
    public FrameAction onRequest(
        final ClientSession session, final int templateId, final DirectBuffer buffer, final int offset)
    {
        if (SendAdapter.isSend(templateId))
        {
            return onSend(session, templateId, buffer, offset);
        }
        if (isWindowFull(session) || !endRunForEvent())
        {
            return FrameAction.ABORT;
        }
        if (TraceDecoder.TEMPLATE_ID == templateId)
        {
            // A Trace frame has waited for room in the ring as long as the message that follows it.
            if (session.isTraced && !session.isScratch)
            {
                tracer.onReceived(trace.wrapAndApplyHeader(buffer, offset, header).sentNs());
            }
            return FrameAction.CONTINUE;
        }

        final BrokerEvent event = claim(session);
        event.requestSequence = session.nextReceiveSequence;
        final ErrorCode status = readRequest(event, templateId, buffer, offset);
        if (null == status)
        {
            return FrameAction.ABORT;
        }

        if (ErrorCode.OK != status)
        {
            end(session, status);
        }
        else if (null != event.kind)
        {
            accept(session, event);
        }
        return FrameAction.CONTINUE;
    }

    /** The events of an ended session that are in the ring are still answered: its CLOSE event follows them. */
    @Override
    public void onEnd(final ClientSession session, final ErrorCode status)
    {
        session.closeStatus = status;
        if (session == runs.session())
        {
            endRun();
        }
        if (null != session.largePayload &&
            (ErrorCode.MESSAGE_UNFINISHED == status || ErrorCode.SESSION_EXPIRED == status))
        {
            stalledClients.add(session.clientId);
        }
        parts.onEnd(session);
        closing.add(session);
    }

    private FrameAction onSend(
        final ClientSession session, final int templateId, final DirectBuffer buffer, final int offset)
    {
        // Reading a recall loads a record, which is lost if the recall then has to wait for the ring.
        final boolean mustWait = isWindowFull(session) || isPaused(session) ||
            RecallDecoder.TEMPLATE_ID == templateId && !endRunForEvent();
        ErrorCode status = mustWait ? null : sendAdapter.read(session, templateId, buffer, offset, servedNs);
        if (ErrorCode.OK == status && sendAdapter.isComplete())
        {
            status = onCompleteSend(session, buffer);
        }
        if (null == status)
        {
            parts.onHeldUp(session, servedNs);
            return FrameAction.ABORT;
        }

        charge(session, frameLength);
        if (ErrorCode.OK != status)
        {
            end(session, status);
        }
        return FrameAction.CONTINUE;
    }

    /** Returns OK, null to wait, or why the session must end. */
    private ErrorCode onCompleteSend(final ClientSession session, final DirectBuffer buffer)
    {
        if (session == runs.session() && !isNextSampled() && sendAdapter.tryJoin())
        {
            session.claimed++;
            return ErrorCode.OK;
        }
        if (!endRunForEvent())
        {
            return null;
        }

        final BrokerEvent event = claim(session);
        final ErrorCode status = sendAdapter.fill(event, buffer);
        if (ErrorCode.OK == status)
        {
            accept(session, event);
        }
        return status;
    }

    private boolean isWindowFull(final ClientSession session)
    {
        return session.inFlight() >= Math.min(session.maxInFlight, replyPool.windowLimit());
    }

    /** Returns OK, null to wait, or why the session must end. The event gets no kind if there is nothing to answer. */
    private ErrorCode readRequest(
        final BrokerEvent event, final int templateId, final DirectBuffer buffer, final int offset)
    {
        if (event.session.load.isOpen())
        {
            return null;
        }
        if (AuthorizeDecoder.TEMPLATE_ID == templateId)
        {
            authorization.onToken(
                event.session, new AuthorizeDecoder().wrapAndApplyHeader(buffer, offset, header).token());
            return ErrorCode.OK;
        }
        final Request request = requests.take(templateId);
        if (null == request)
        {
            return ErrorCode.REQUEST_INVALID;
        }

        request.session = event.session;
        request.sequence = event.requestSequence;
        request.kind = request.decode(buffer, offset, header);
        final boolean isAdministrative = request.kind.right().isAdministrative();
        if (isAdministrative && !audit.hasRoomForChange() || !request.isLoaded())
        {
            return null;
        }

        if (isAdministrative && null == event.session.identity && !authorization.isGranted(event.session))
        {
            request.finish(ErrorCode.NOT_AUTHORIZED);
        }
        event.kind = EventKind.REQUEST;
        event.request = request;

        return ErrorCode.OK;
    }

    /** Publish a complete event. The event of a run is published later, so that the next sends can join it. */
    private void accept(final ClientSession session, final BrokerEvent event)
    {
        if (event.isSend() && !event.isRepeated)
        {
            event.isSampled = isNextSampled() && !session.isScratch;
            event.receivedNs = event.isSampled ? clock.nanoTime() : 0;
            isSampleDue = false;
            sendCount.setOpaque(sendCount.getPlain() + (session.isScratch ? 0 : 1));
        }
        session.claimed++;
        if (null == runs.session())
        {
            event.ownProducerId();
            ring.publish();
        }
    }

    /** The parts of a large message never pause, because it holds shared memory. The next send waits for them. */
    private boolean isPaused(final ClientSession session)
    {
        return null != session.throttle && null == session.largePayload && session.throttle.isPaused(nowNs());
    }

    private void charge(final ClientSession session, final int length)
    {
        if (null != session.throttle)
        {
            session.throttle.onBytes(length, nowNs());
        }
    }

    private boolean isNextSampled()
    {
        isSampleDue = isSampleDue || sampler.isSampled(traceInterval, nowNs());
        return isSampleDue;
    }

    private void endRun()
    {
        if (null != runs.session())
        {
            runs.end();
            ring.publish();
        }
    }

    private BrokerEvent claim(final ClientSession session)
    {
        final BrokerEvent event = ring.claim();
        event.begin(session);
        return event;
    }

    /** End the open run, because another event follows. Returns whether the ring has room for that. */
    private boolean endRunForEvent()
    {
        endRun();
        final boolean isFull = !ring.hasRoom();
        if (isFull)
        {
            ringFull.increment();
        }
        return !isFull;
    }
}
