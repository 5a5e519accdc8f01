package io.perigee.broker.sequencer;

import io.perigee.broker.append.GroupCommit;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.EventKind;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.Server;
import io.perigee.broker.session.User;
import io.perigee.broker.state.AuditQueue;
import io.perigee.broker.state.Term;
import io.perigee.pipeline.EventRing;
import io.perigee.pipeline.Position;
import io.perigee.pipeline.RingStage;
import io.perigee.protocol.ErrorCode;
import io.perigee.raft.Leadership;

import static io.perigee.broker.config.BrokerContext.FRAMES_PER_CYCLE;

/** Takes the events of the ring in order, in every role: appends sends, serves requests, and refuses the rest. */
final class RequestLoop
{
    private final RingStage stage;
    private final EventRing<BrokerEvent> ring;
    private final RecordWriter writer;
    private final MessageAppender messages;
    private final RunAppender runs;
    private final StepAppender steps;
    private final GroupCommit groupCommit;
    private final LatencyTracer tracer;
    private final Position append;

    RequestLoop(
        final BrokerContext ctx,
        final RingStage stage,
        final EventRing<BrokerEvent> ring,
        final RecordWriter writer,
        final StepAppender steps,
        final GroupCommit groupCommit)
    {
        this.stage = stage;
        this.ring = ring;
        this.writer = writer;
        this.steps = steps;
        this.groupCommit = groupCommit;
        messages = steps.messages();
        runs = new RunAppender(writer, messages);
        tracer = ctx.tracer();
        append = ctx.positions().append();
    }

    /**
     * Take events until one has to wait, or the cycle has had its share.
     *
     * @param leadership of a group's leader; otherwise null.
     * @return how much was done.
     */
    int take(final Server server, final Term term, final Leadership leadership, final long nowNs)
    {
        final boolean writesLog = server.writesLog();
        int workCount = 0;
        while (workCount < FRAMES_PER_CYCLE && stage.hasNext() &&
            (!writesLog || messages.isUnfinished() || writer.hasWindow()))
        {
            final BrokerEvent event = ring.get(stage.next());
            if (event.isSend() && writesLog && term == event.session.term)
            {
                final int result = append(event);
                if (MessageAppender.DONE != result)
                {
                    return workCount + (MessageAppender.UNFINISHED == result ? 1 : 0);
                }
            }
            else if (!isDone(event, server, term, leadership, nowNs))
            {
                break;
            }
            event.term = term;
            stage.advance();
            workCount++;
        }

        return workCount;
    }

    /** Give up the send of which a part is appended, if there is one, because the term ends. */
    void abandon(final Server server, final Term term)
    {
        if (messages.isUnfinished())
        {
            final BrokerEvent event = ring.get(stage.next());
            refuse(event, server);
            event.term = term;
            stage.advance();
        }
    }

    private int append(final BrokerEvent event)
    {
        final int result = EventKind.SEND_RUN == event.kind ? runs.append(event) :
            EventKind.SEND_STEP == event.kind ? steps.append(event) : messages.append(event);
        if (MessageAppender.DONE == result)
        {
            if (event.isSampled && ErrorCode.OK.status() == event.status)
            {
                tracer.onAppended(event.receivedNs, event.topicId, event.queueId, event.position, event.endPosition);
            }
            groupCommit.onSends(EventKind.SEND_RUN == event.kind ? event.messageCount : 1);
        }

        return result;
    }

    private boolean isDone(
        final BrokerEvent event, final Server server, final Term term, final Leadership leadership, final long nowNs)
    {
        if (EventKind.CONNECT == event.kind)
        {
            event.session.term = term;
            // The answer names the term, and no term that a client has heard of is used twice.
            event.endPosition = term.readyPosition();
            // An empty log does not have the identity of the group's yet.
            event.status = Server.FOLLOWER == server && 0 == append.get() ? server.refusal().status() : event.status;
        }
        else if (EventKind.CLOSE == event.kind)
        {
            return !event.request.kind.isServedBy(server) || serve(event, server, leadership, nowNs);
        }
        else if (EventKind.REQUEST == event.kind && isServed(event.request, server, term))
        {
            return serve(event, server, leadership, nowNs);
        }
        else
        {
            refuse(event, server);
        }

        return true;
    }

    /**
     * A session of an ended term connects again, and must not meet its own old requests. Those that any slave serves
     * change nothing.
     */
    private static boolean isServed(final Request request, final Server server, final Term term)
    {
        return term == request.session.term ?
            request.kind.isServedBy(server) : server.hasMaster() && request.kind.isServedBy(Server.SLAVE);
    }

    private boolean serve(final BrokerEvent event, final Server server, final Leadership leadership, final long nowNs)
    {
        final Request request = event.request;
        final User user = request.session.user;
        if (null != user && !request.isAllowed(user.rights()) ||
            !request.kind.isOpenToGateways() && request.session.isGateway())
        {
            request.finish(ErrorCode.ACCESS_DENIED);
        }

        if (ErrorCode.OK.status() == request.status)
        {
            if (!request.serve(server, nowNs))
            {
                return false;
            }
            request.endPosition = request.isDurable ? writer.appendPosition() : request.endPosition;
        }
        audit(request);
        request.round = null != leadership && request.kind.waitsForQuorum() ? leadership.requestRound() : 0;
        event.endPosition = request.endPosition;
        // The topic may exist in records that a follower has not applied yet.
        event.status = Server.FOLLOWER == server && ErrorCode.TOPIC_NOT_FOUND.status() == request.status ?
            server.refusal().status() : request.status;

        return true;
    }

    /** A change is passed on by the ack stage, with its final result. */
    private static void audit(final Request request)
    {
        final int status = request.status;
        if (ErrorCode.ACCESS_DENIED.status() == status || ErrorCode.NOT_AUTHORIZED.status() == status ||
            ErrorCode.QUOTA_EXCEEDED.status() == status)
        {
            request.session.onRefusal(
                request.kind.action(), request.topicName(), request.groupName(), ErrorCode.of(status));
        }
        else if (request.isChange())
        {
            request.change = new AuditQueue.Entry();
            request.change.topic = request.topicName();
            request.change.group = request.groupName();
            request.change.detail = request.changeDetail();
        }
    }

    private void refuse(final BrokerEvent event, final Server server)
    {
        if (event.isSend())
        {
            messages.giveUp(event);
        }
        if (EventKind.SEND_STEP == event.kind)
        {
            steps.onRefused(event);
        }
        event.status =
            (event.isSend() && Server.MASTER == server ? ErrorCode.OUTCOME_UNKNOWN : server.refusal()).status();
    }
}
