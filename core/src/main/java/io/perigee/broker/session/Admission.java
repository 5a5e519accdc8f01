package io.perigee.broker.session;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.AccessState;
import io.perigee.broker.state.StoredPolicy;
import io.perigee.journal.record.SenderField;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.transport.Lane;
import org.agrona.collections.MutableInteger;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Decides which links of a lane may have a session, at their Connect and while it runs. Part of its receiver. */
final class Admission
{
    private static final long REVIEW_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Sessions that an admin, or the replicas, get even at the broker's limit, so that users cannot lock them out. */
    private static final int RESERVED_SESSIONS = 16;
    /** The part of the broker's sessions that a principal's links may take to get the reason of a refusal. */
    private static final int SPARE_LINKS_DIVISOR = 32;

    private final BrokerContext ctx;
    private final Lane lane;
    private final AccessState access;
    private final AccessState.Sessions summary;
    /** Entries stay, so that a reconnect does not renew a quota. The authority's certificates bound both maps. */
    private final Map<String, User> users = new HashMap<>();
    private final Map<String, MutableInteger> linkCounts = new HashMap<>();
    private StoredPolicy reviewedPolicy;
    private long nextReviewNs;

    Admission(final BrokerContext ctx, final Lane lane)
    {
        this.ctx = ctx;
        this.lane = lane;
        access = ctx.access();
        summary = access.lanes().get(lane.ordinal());
    }

    /** Give a new link its identity. Returns false if its principal has too many links, with or without sessions. */
    boolean onOpened(final Session session)
    {
        session.identify(access.audit());
        if (null == session.identity)
        {
            return true;
        }

        final Principal principal = session.identity.principal();
        session.sender = new SenderField(principal.asSender());
        if (Principal.Kind.USER == principal.kind())
        {
            session.user = users.computeIfAbsent(principal.name(), (name) -> new User(ctx, name));
        }

        // A revoked certificate must not use up the links of its successor.
        final boolean isValid = ErrorCode.OK == credentialsStatus(session);
        final long quota = isValid ? sessionQuota(session) : 0;
        session.linkCount = linkCounts.computeIfAbsent(isValid + principal.uri(), (key) -> new MutableInteger());
        if (session.linkCount.get() - quota > ctx.get(BrokerContext.MAX_SESSIONS) / SPARE_LINKS_DIVISOR)
        {
            session.onRefusal("link", null, null, ErrorCode.QUOTA_EXCEEDED);
            return false;
        }

        session.linkCount.increment();
        return true;
    }

    void onClosed(final Session session)
    {
        if (null != session.linkCount)
        {
            session.linkCount.decrement();
        }
    }

    /** Why a Connect is refused for its credentials or quota; OK if it is not. */
    ErrorCode connectStatus(final Session session)
    {
        final ErrorCode status = credentialsStatus(session);
        if (ErrorCode.OK == status && null != session.user && session.user.sessionCount >= sessionQuota(session))
        {
            return overQuota(session);
        }

        return status;
    }

    /** Whether the lane has room for a session, when it has so many links. */
    boolean hasRoom(final Session session, final int linkCount)
    {
        return linkCount <= ctx.get(BrokerContext.MAX_SESSIONS) ||
            null != session.identity && null == session.user && session.linkCount.get() <= RESERVED_SESSIONS;
    }

    /** End the sessions that have lost their admission, the newest first, and count the others. */
    <S extends Session> void review(final SessionReceiver<S> receiver, final long nowNs)
    {
        final StoredPolicy policy = access.policy();
        final boolean isNew = policy != reviewedPolicy;
        if (!isNew && nowNs - nextReviewNs < 0)
        {
            return;
        }

        reviewedPolicy = policy;
        nextReviewNs = nowNs + REVIEW_INTERVAL_NS;
        for (int i = receiver.sessions().size() - 1; i >= 0; i--)
        {
            final S session = receiver.sessions().get(i);
            final ErrorCode status =
                null != session.identity && session.isOpen() ? runningStatus(session, isNew) : ErrorCode.OK;
            if (ErrorCode.OK != status)
            {
                session.onRefusal("session", null, null, status);
                receiver.end(session, status);
            }
        }

        summarize(receiver.sessions());
    }

    private ErrorCode credentialsStatus(final Session session)
    {
        final Identity identity = session.identity;
        if (null == identity)
        {
            return SecurityMode.REQUIRED == ctx.securityMode() && !session.link().isSharedMemory() ?
                ErrorCode.CREDENTIALS_REQUIRED : ErrorCode.OK;
        }

        final Identity own = ctx.identity().get();
        if (null != own && !own.principal().cluster().equals(identity.principal().cluster()))
        {
            return ErrorCode.CREDENTIALS_FOREIGN;
        }

        return isExpired(identity) ? ErrorCode.CREDENTIALS_EXPIRED : policyStatus(session);
    }

    private ErrorCode policyStatus(final Session session)
    {
        final StoredPolicy stored = access.policy();
        final Principal principal = session.identity.principal();
        session.refusalDetail = "";
        if (stored.policy().isRevoked(session.identity.serial()))
        {
            return ErrorCode.CREDENTIALS_REVOKED;
        }

        final boolean isClient = Principal.Kind.ADMIN == principal.kind() || session.isGateway() ||
            null != session.user;
        if (isClient ? Lane.PEER == lane : Lane.REQUEST == lane || !principal.isBroker(ctx.get(BrokerContext.NAME)))
        {
            return deny(session, principal + (Lane.REQUEST == lane ? " is no user or admin" : " is no replica here"));
        }

        if (null != session.user && stored.isWithdrawn())
        {
            return deny(session, "it has no " + principal + " and no other, as after a restore; run 'access apply'");
        }
        if (null != session.user && !stored.policy().hasUser(principal.name()))
        {
            return deny(session, 0 == stored.version() ? "the broker has no policy yet" : "it has no " + principal);
        }

        return ErrorCode.OK;
    }

    /** Replicas keep their sessions after the expiry: their certificates usually end together. */
    private ErrorCode runningStatus(final Session session, final boolean isPolicyNew)
    {
        if (!session.isPeer() && isExpired(session.identity))
        {
            return ErrorCode.CREDENTIALS_EXPIRED;
        }

        final ErrorCode status = isPolicyNew ? policyStatus(session) : ErrorCode.OK;
        if (!isPolicyNew || ErrorCode.OK != status || null == session.user)
        {
            return status;
        }

        if (session.hasLostRight())
        {
            return deny(session, session.identity.principal() + " has lost the right to its group or topic");
        }

        return session.user.sessionCount > sessionQuota(session) ? overQuota(session) : ErrorCode.OK;
    }

    private void summarize(final List<? extends Session> sessions)
    {
        int plainCount = 0;
        int secureCount = 0;
        Identity next = null;
        for (int i = 0; i < sessions.size(); i++)
        {
            final Session session = sessions.get(i);
            final Identity identity = session.identity;
            if (session.isOpen() && null != identity)
            {
                secureCount++;
                next = !session.isPeer() && (null == next || identity.expiryMs() < next.expiryMs()) ? identity : next;
            }
            else if (session.isOpen() && !session.link().isSharedMemory())
            {
                plainCount++;
            }
        }

        ctx.counters().plainSessions().getAndAdd(plainCount - summary.plainCount);
        summary.plainCount = plainCount;
        summary.secureCount = secureCount;
        summary.nextExpiry = next;
    }

    private boolean isExpired(final Identity identity)
    {
        return ctx.epochClock().time() > identity.expiryMs();
    }

    private static long sessionQuota(final Session session)
    {
        return null == session.user ? Quotas.UNLIMITED : session.user.rights().quotas().sessions();
    }

    private static ErrorCode deny(final Session session, final String detail)
    {
        session.refusalDetail = ": " + detail;
        return ErrorCode.ACCESS_DENIED;
    }

    private static ErrorCode overQuota(final Session session)
    {
        session.refusalDetail = ": " + session.identity.principal() + " may have " + sessionQuota(session) +
            " sessions";
        return ErrorCode.QUOTA_EXCEEDED;
    }
}
