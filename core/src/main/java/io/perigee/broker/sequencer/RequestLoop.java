package io.perigee.broker.sequencer;

import io.perigee.broker.append.GroupCommit;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.EventKind;
import io.perigee.broker.request.Feature;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.Server;
import io.perigee.broker.session.User;
import io.perigee.broker.state.AuditQueue;
import io.perigee.broker.state.Term;
import io.perigee.pipeline.EventRing;
import io.perigee.pipeline.Position;
import io.perigee.pipeline.RingStage;
import io.perigee.platform.invariant.Invariant;
import io.perigee.protocol.ErrorCode;
import io.perigee.raft.Leadership;

import static io.perigee.broker.config.BrokerContext.FRAMES_PER_CYCLE;

/**
 * Processes the sends and requests in the event ring, in every role of the broker. Part of the sequencer.
 * <ol>
 * <li>A send is appended if this broker writes the log, and the send's session belongs to the current term.
 * <li>A request is checked against the rights of its session, and served if the role serves its kind.
 * <li>Any other send or request is refused.
 * <li>The event gets its term, and passes to the ack stage.
 * </ol>
 * Invariants:
 * <ul>
 * <li>Events leave in the order of the ring: an event that has to wait holds back all later ones.
 * <li>No request is served while a send is partly appended.
 * </ul>
 */
final class RequestLoop
{
    private final RingStage stage;
    private final EventRing<BrokerEvent> ring;
    private final RecordWriter writer;
    private final SendAppenders sends;
    private final OpenChain chain;
    private final GroupCommit groupCommit;
    private final LatencyTracer tracer;
    private final Position append;
    private final Feature[] features;

    RequestLoop(
        final BrokerContext ctx,
        final RingStage stage,
        final EventRing<BrokerEvent> ring,
        final RecordWriter writer,
        final SendAppenders sends,
        final GroupCommit groupCommit,
        final Feature[] features)
    {
        this.stage = stage;
        this.ring = ring;
        this.writer = writer;
        this.sends = sends;
        this.groupCommit = groupCommit;
        this.features = features;
        chain = sends.chain();
        tracer = ctx.tracer();
        append = ctx.positions().append();
    }

    /**
     * Process the ring's events until one has to wait, or the limit of events for one duty cycle is reached. An event
     * that has come after the cycle's reading of the clock waits for the next one, or it would be stored before it was
     * offered.
     *
     * @param leadership the Raft leader state; null unless this broker leads a Raft group.
     * @return the amount of work done.
     */
    int take(final Server server, final Term term, final Leadership leadership, final long nowNs)
    {
        final boolean writesLog = server.writesLog();
        int workCount = 0;
        while (workCount < FRAMES_PER_CYCLE && stage.hasNoted() &&
            (!writesLog || chain.isOpen() || writer.hasWindow()))
        {
            final BrokerEvent event = ring.get(stage.next());
            if (event.isSend() && writesLog && term == event.session.term)
            {
                final AppendResult result = append(event);
                if (result.isPending())
                {
                    return workCount + (AppendResult.UNFINISHED == result ? 1 : 0);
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

    /**
     * Refuse the send that is partly appended, if there is one, and remove its records from the log. Called when this
     * broker's term as master or leader ends.
     */
    void abandon(final Server server, final Term term)
    {
        if (chain.isOpen())
        {
            final BrokerEvent event = ring.get(stage.next());
            refuse(event, server);
            event.term = term;
            stage.advance();
        }
    }

    private AppendResult append(final BrokerEvent event)
    {
        final AppendResult result = sends.append(event);
        if (!result.isPending())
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
            // The answer to a connect request contains the term number, so it is held until the term's first records
            // are committed. Otherwise a crash could lose them, and the restarted broker would reuse a term number that
            // a client has seen.
            event.endPosition = term.readyPosition();
            // A Raft follower whose log is empty refuses connections, because it has not yet learned the id of the
            // group's log.
            event.status = Server.FOLLOWER == server && 0 == append.get() ? server.refusal().status() : event.status;
        }
        else if (EventKind.CLOSE == event.kind)
        {
            return !event.request.kind.isServedBy(server) || close(event, server, leadership, nowNs);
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
     * Whether this broker serves a request in its current role. A request is refused if its session was opened in a
     * term that has ended, because the client reconnects and does not expect the request to take effect later. The
     * exception is a slave, which still serves read-only requests of such a session.
     */
    private static boolean isServed(final Request request, final Server server, final Term term)
    {
        return term == request.session.term ?
            request.kind.isServedBy(server) : server.hasMaster() && request.kind.isServedBy(Server.SLAVE);
    }

    private boolean close(final BrokerEvent event, final Server server, final Leadership leadership, final long nowNs)
    {
        if (!serve(event, server, leadership, nowNs))
        {
            return false;
        }
        for (final Feature feature : features)
        {
            feature.onSessionEnd(event.session);
        }
        return true;
    }

    private boolean serve(final BrokerEvent event, final Server server, final Leadership leadership, final long nowNs)
    {
        Invariant.check(!chain.isOpen(), "no request is served inside a chain");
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
        // A Raft follower replaces TOPIC_NOT_FOUND by its general refusal, because the topic may have been created by a
        // record that the follower has not applied yet.
        event.status = Server.FOLLOWER == server && ErrorCode.TOPIC_NOT_FOUND.status() == request.status ?
            server.refusal().status() : request.status;

        return true;
    }

    /**
     * Audit a request. If it was refused for lack of rights or quota, write its audit log entry now. If it changes
     * something, only prepare the entry, which is written with the result when the request is answered.
     */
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
            sends.giveUp(event);
        }
        event.status =
            (event.isSend() && Server.MASTER == server ? ErrorCode.OUTCOME_UNKNOWN : server.refusal()).status();
    }
}
