package io.perigee.broker.access;

import io.perigee.broker.append.WaitingSpace;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.Clients;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.broker.state.AccessState;
import io.perigee.broker.state.StoredPolicy;
import io.perigee.protocol.AccessQueryDecoder;
import io.perigee.protocol.AccessReplyEncoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.access.Identity;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/** Reports the mode, the policy and the sessions of this replica. */
public class AccessQueryRequest extends Request
{
    final BrokerContext ctx;
    /** The policy that the answer names. */
    StoredPolicy reported = StoredPolicy.NONE;
    String explanation = "";

    private final WaitingSpace waiting;
    private long maxUserWaitingBytes;

    public AccessQueryRequest(final BrokerContext ctx, final WaitingSpace waiting)
    {
        this(AccessQueryDecoder.TEMPLATE_ID, ctx, waiting);
    }

    AccessQueryRequest(final int templateId, final BrokerContext ctx, final WaitingSpace waiting)
    {
        super(templateId);
        this.ctx = ctx;
        this.waiting = waiting;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        return RequestKind.ACCESS_QUERY;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        reported = ctx.access().policy();
        maxUserWaitingBytes = waiting.maxUserLength();
        return true;
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        final AccessReplyEncoder reply = new AccessReplyEncoder().wrapAndApplyHeader(buffer, 0, header).status(status);
        if (ErrorCode.OK.status() != status)
        {
            return reply.nextExpiryPrincipal("").explanation(Clients.shortened(explanation)).encodedLength();
        }

        final List<AccessState.Sessions> lanes = ctx.access().lanes();
        final Identity own = ctx.identity().get();
        final Identity next = lanes.stream().map((lane) -> lane.nextExpiry).filter(Objects::nonNull)
            .min(Comparator.comparingLong(Identity::expiryMs)).orElse(null);
        return reply.policyVersion(reported.version())
            .policyDigest(reported.digest())
            .appliedMs(reported.appliedMs())
            .ownExpiryMs(null == own ? 0 : own.expiryMs())
            .nextExpiryMs(null == next ? 0 : next.expiryMs())
            .mode(ctx.securityMode().ordinal())
            .autoQueues(ctx.get(BrokerContext.AUTO_CREATE_QUEUES))
            .maxUserWaitingBytes(maxUserWaitingBytes)
            .plainSessions(lanes.stream().mapToInt((lane) -> lane.plainCount).sum())
            .secureSessions(lanes.stream().mapToInt((lane) -> lane.secureCount).sum())
            .nextExpiryPrincipal(null == next ? "" : next.principal().toString())
            .explanation("")
            .encodedLength();
    }
}
