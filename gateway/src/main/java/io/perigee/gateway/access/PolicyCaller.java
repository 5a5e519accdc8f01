package io.perigee.gateway.access;

import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.Refusals;
import io.perigee.gateway.request.RequestUser;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.Right;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.protocol.access.SystemTopics;
import io.perigee.protocol.access.UserRules;

import java.util.Objects;

/** Gives a client the rights that its login would have at the broker itself. */
final class PolicyCaller implements RequestUser
{
    private final AccessControl access;
    private final BrokerPolicy broker;
    private final Login login;
    private final RemotingConnection connection;
    private final AuditHandler audit;

    /** @param broker null at the port of the NameServer, where no client has a right. */
    PolicyCaller(
        final BrokerPolicy broker, final Login login, final RemotingConnection connection, final AccessControl access)
    {
        this.access = access;
        this.broker = broker;
        this.login = login;
        this.connection = connection;
        this.audit = access.audit;
    }

    @Override
    public String name()
    {
        return Objects.toString(login.principal(), ANONYMOUS);
    }

    @Override
    public Object owner()
    {
        return null == login.principal() ? connection.remoteAddress() : login.principal();
    }

    @Override
    public RequestUser at(final Broker other)
    {
        final BrokerPolicy policy = access.policyOf(other);
        return new PolicyCaller(
            policy, SecurityMode.OFF == policy.mode() ? new Login.Anonymous() : login, connection, access);
    }

    @Override
    public boolean may(final Right right, final String name)
    {
        if (null == broker || ErrorCode.OK != status() || SystemTopics.GATEWAY.equals(name))
        {
            return false;
        }
        if (null == login.principal())
        {
            return Right.MANAGE != right || access.isLocal(connection);
        }

        final boolean readsAllReplies = Right.READ == right && SystemTopics.REPLY.equals(name);

        return is(Principal.Kind.ADMIN) ||
            rules().allows(right, name) && (!readsAllReplies || rules().allows(Right.MANAGE, name));
    }

    @Override
    public boolean seesTopic(final String topic)
    {
        return may(Right.MONITOR, topic) || may(Right.READ, topic) || may(Right.WRITE, topic) ||
            may(Right.MANAGE, topic);
    }

    @Override
    public boolean seesGroup(final String group)
    {
        return may(Right.MONITOR, group) || may(Right.GROUPS, group) || may(Right.MANAGE, group);
    }

    @Override
    public void require(final Right right, final String name)
    {
        if (!may(right, name))
        {
            onRefusal(right.toString(), name, ErrorCode.ACCESS_DENIED);
            if (null == login.principal() && Right.MANAGE == right && !SystemTopics.GATEWAY.equals(name))
            {
                throw new Refusal(ResultCode.NO_PERMISSION, "Without a user, only clients on a trusted loopback " +
                    "address may manage topics and groups. Use the perigee command, or set up access control.");
            }
            throw Refusals.of(
                ErrorCode.ACCESS_DENIED, name() + " lacks the right " + right + (name.isEmpty() ? "" : " for " + name));
        }
    }

    @Override
    public void requireAdmin()
    {
        if (null != login.principal() && !is(Principal.Kind.ADMIN))
        {
            onRefusal("admin", "", ErrorCode.ACCESS_DENIED);
            throw Refusals.of(ErrorCode.ACCESS_DENIED, name() + " is not an admin");
        }
        require(Right.MANAGE, "");
    }

    @Override
    public void charge(final long bytes)
    {
        if (null != rules() && !broker.tryCharge(login.principal().name(), rules(), bytes))
        {
            throw Refusals.of(ErrorCode.QUOTA_EXCEEDED, "bytes-per-second of " + name());
        }
    }

    @Override
    public Runnable chargeWaiting(final int delayKind, final long delay)
    {
        final Runnable refund =
            null == rules() ? () -> {} : broker.tryChargeWaiting(login.principal().name(), rules(), delayKind, delay);
        if (null == refund)
        {
            onRefusal("send-delayed", "", ErrorCode.QUOTA_EXCEEDED);
            throw Refusals.of(ErrorCode.QUOTA_EXCEEDED, "waiting messages of " + name());
        }
        return refund;
    }

    @Override
    public Runnable chargeWaitingBytes(final int delayKind, final long delay, final long payloadLength)
    {
        final Runnable refund = null == rules() ? () -> {} :
            broker.tryChargeWaitingBytes(login.principal().name(), delayKind, delay, payloadLength);
        if (null == refund)
        {
            onRefusal("send-delayed", "", ErrorCode.TOO_MUCH_WAITING);
            throw Refusals.of(ErrorCode.TOO_MUCH_WAITING, name());
        }
        return refund;
    }

    @Override
    public void onChange(final String action, final String resource)
    {
        audit.onEvent(name(), login.serial(), connection.source(), action, resource, ErrorCode.OK, true);
    }

    void chargeConnection()
    {
        if (null != rules() && !broker.tryAdmit(login.principal().name(), rules(), connection))
        {
            onRefusal("connect", "", ErrorCode.QUOTA_EXCEEDED);
            throw Refusals.of(ErrorCode.QUOTA_EXCEEDED, "sessions of " + name());
        }
    }

    void onRefusal(final String action, final String detail, final ErrorCode code)
    {
        audit.onEvent(name(), login.serial(), connection.source(), action, detail, code, false);
    }

    /** OK, or the reason why the broker would refuse a session. */
    ErrorCode status()
    {
        if (null != broker && SecurityMode.OFF == broker.mode() && !access.mayUseOpenBrokers(connection))
        {
            return ErrorCode.SERVER_NOT_SECURED;
        }
        final boolean isKnown = null == login.principal() || is(Principal.Kind.ADMIN) || null != rules();

        return isKnown ? login.status(broker) : ErrorCode.ACCESS_DENIED;
    }

    private UserRules rules()
    {
        return is(Principal.Kind.USER) ? broker.policy().users().get(login.principal().name()) : null;
    }

    private boolean is(final Principal.Kind kind)
    {
        return null != login.principal() && kind == login.principal().kind();
    }
}
