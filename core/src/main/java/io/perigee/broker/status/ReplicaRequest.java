package io.perigee.broker.status;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.broker.state.ReplicaState;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.ReplicaAction;
import io.perigee.protocol.ReplicaReplyEncoder;
import io.perigee.protocol.ReplicaRequestDecoder;
import io.perigee.protocol.Staleness;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.function.LongSupplier;

/** Reports the role and the positions of the broker, after a promotion, a trim or a change of the quorum. */
public final class ReplicaRequest extends Request
{
    private final ReplicaRequestDecoder frame = new ReplicaRequestDecoder();
    private final BrokerContext ctx;
    private final CommitLog log;
    private final LongSupplier delayedMessages;
    private final ReplicaReplyEncoder reply = new ReplicaReplyEncoder();
    private int action;
    private int requiredSlaves;
    private long trimPosition;

    public ReplicaRequest(final BrokerContext ctx, final CommitLog log, final LongSupplier delayedMessages)
    {
        super(ReplicaRequestDecoder.TEMPLATE_ID);
        this.ctx = ctx;
        this.log = log;
        this.delayedMessages = delayedMessages;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        action = frame.action();
        requiredSlaves = frame.requiredSlaves();
        trimPosition = frame.trimPosition();

        return switch (action)
        {
            case ReplicaAction.QUERY -> RequestKind.REPLICA_QUERY;
            case ReplicaAction.TRIM -> RequestKind.LOG_TRIM;
            case ReplicaAction.GIVE_UP_DAMAGE -> RequestKind.DAMAGE_GIVE_UP;
            default -> RequestKind.REPLICA_CHANGE;
        };
    }

    @Override
    public String changeDetail()
    {
        return switch (action)
        {
            case ReplicaAction.PROMOTE -> "promote";
            case ReplicaAction.PROMOTE_WITH_LOSS -> "promote, accepting a loss";
            case ReplicaAction.TRIM -> "trim before position " + trimPosition;
            case ReplicaAction.GIVE_UP_DAMAGE -> "give up the damaged records";
            default -> "required slaves " + requiredSlaves;
        };
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        final ReplicaState replica = ctx.replica();
        if (ReplicaAction.PROMOTE == action || ReplicaAction.PROMOTE_WITH_LOSS == action)
        {
            return finish(replica.isPromoted ? ErrorCode.OK : promote(replica));
        }
        if (ReplicaAction.TRIM == action)
        {
            log.retention().trim(trimPosition);
            return true;
        }
        if (ReplicaAction.GIVE_UP_DAMAGE == action)
        {
            log.repairs().giveUp();
            return true;
        }
        if (ReplicaAction.REQUIRE_SLAVES == action && Server.MASTER == server &&
            requiredSlaves >= 0 && requiredSlaves <= BrokerContext.MAX_SLAVES)
        {
            replica.requiredSlaves = requiredSlaves;
            return true;
        }

        return ReplicaAction.QUERY == action ||
            finish(server.hasMaster() ? ErrorCode.NOT_MASTER : ErrorCode.REQUEST_INVALID);
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        if ((null != session.user || session.isGateway()) && ErrorCode.OK.status() != status)
        {
            return reply.wrapAndApplyHeader(buffer, 0, header).status(status).encodedLength();
        }

        final boolean isBehind = Staleness.BEHIND == ctx.replica().staleness(ctx.nanoClock().nanoTime());
        return reply.wrapAndApplyHeader(buffer, 0, header)
            .appendPosition(ctx.positions().append().get())
            .durablePosition(ctx.positions().durable().get())
            .dispatchPosition(ctx.positions().dispatch().get())
            .lastStoreTimestampMs(ctx.replica().lastStoreTimestampMs)
            .status(status)
            .role(ctx.replica().role().ordinal())
            .requiredSlaves(ctx.replica().requiredSlaves)
            .peerCount(ctx.replica().peerCount)
            .logLengthBytes(ctx.positions().append().get() - log.minPosition())
            .diskUsedBytes(log.retention().diskUsedBytes())
            .diskFreeBytes(log.retention().diskFreeBytes())
            .retentionTimeMs(log.retention().timeMs())
            .retentionLengthBytes(ctx.journal().get(JournalContext.RETENTION_LENGTH))
            .obstacles(ctx.replica().reportedObstacles() | Obstacle.STALE.bit(isBehind))
            .recordVersion(ctx.versions().committed())
            .delayedMessages(delayedMessages.getAsLong())
            .storedSteps(ctx.counters().stepsStored().get())
            .refusedSteps(ctx.counters().stepsRefused().get())
            .logOrderLagBytes(ctx.counters().logOrderLagBytes().get())
            .logOrderReaders((int)ctx.counters().logOrderReaders().get())
            .encodedLength();
    }

    private ErrorCode promote(final ReplicaState replica)
    {
        if (!replica.isMasterLost || 0 != replica.peerCount)
        {
            return ErrorCode.MASTER_ALIVE;
        }
        if (ReplicaAction.PROMOTE == action && log.retention().lacksMessages())
        {
            return ErrorCode.LOG_SHORT;
        }

        replica.isPromoted = true;
        return ErrorCode.OK;
    }
}
