package io.perigee.broker.request;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

import static io.perigee.broker.request.Server.FOLLOWER;
import static io.perigee.broker.request.Server.LEADER;
import static io.perigee.broker.request.Server.MASTER;
import static io.perigee.broker.request.Server.SLAVE;
import static io.perigee.broker.request.Server.STAND_IN;

/**
 * What a request does, with the rules that the stages apply to it. A frame that queries or changes has two kinds.
 */
public enum RequestKind
{
    /** Ends the memberships of a session that is over. */
    CLOSE(ServedBy.NOT_FOLLOWERS, RequestRight.SESSION, Quorum.NONE),

    TOPIC_DESCRIBE(ServedBy.ALL, RequestRight.SEE_TOPIC, Quorum.CONFIRMS),
    /** Creates a topic at its first use, if the broker allows that. */
    TOPIC_USE(ServedBy.WRITERS, RequestRight.USE_TOPIC, Quorum.CONFIRMS),
    TOPIC_CREATE(ServedBy.WRITERS, RequestRight.MANAGE_TOPIC, Quorum.CONFIRMS),
    TOPIC_ALTER(ServedBy.WRITERS, RequestRight.MANAGE_TOPIC, Quorum.CONFIRMS),
    TOPIC_DELETE(ServedBy.WRITERS, RequestRight.MANAGE_TOPIC, Quorum.CONFIRMS),
    LAST_VALUES_DESCRIBE(ServedBy.ALL, RequestRight.SEE_TOPIC, Quorum.CONFIRMS),
    LAST_VALUES_ALTER(ServedBy.WRITERS, RequestRight.MANAGE_TOPIC, Quorum.CONFIRMS),
    BROKER_DESCRIBE(ServedBy.ALL, RequestRight.SESSION, Quorum.CONFIRMS),
    BROKER_ALTER(ServedBy.WRITERS, RequestRight.ADMIN, Quorum.CONFIRMS),

    GROUP_DESCRIBE(ServedBy.ALL, RequestRight.SEE_GROUP, Quorum.CONFIRMS),
    GROUP_QUERY(ServedBy.NOT_FOLLOWERS, RequestRight.SEE_GROUP, Quorum.CONFIRMS),
    GROUP_JOIN(ServedBy.COORDINATORS, RequestRight.CONSUME, Quorum.CONFIRMS),
    GROUP_LEAVE(ServedBy.COORDINATORS, RequestRight.CONSUME, Quorum.NONE),
    GROUP_POLL(ServedBy.COORDINATORS, RequestRight.CONSUME, Quorum.CONFIRMS),
    GROUP_DELETE(ServedBy.WRITERS, RequestRight.MANAGE_GROUP, Quorum.CONFIRMS),
    GROUP_START_READ(ServedBy.ALL, RequestRight.SEE_GROUP, Quorum.CONFIRMS),
    GROUP_START_STORE(ServedBy.WRITERS, RequestRight.CONSUME, Quorum.CONFIRMS),
    LEASE(ServedBy.COORDINATORS, RequestRight.CONSUME, Quorum.CONFIRMS),
    OFFSET_QUERY(ServedBy.ALL, RequestRight.SEE_GROUP, Quorum.CONFIRMS),
    LOG_START_QUERY(ServedBy.ALL, RequestRight.SEE_GROUP, Quorum.NONE),
    OFFSET_COMMIT(ServedBy.COORDINATORS, RequestRight.CONSUME, Quorum.NONE),
    OFFSET_COMMIT_DURABLE(ServedBy.WRITERS, RequestRight.CONSUME, Quorum.NONE),
    OFFSET_RESET(ServedBy.WRITERS, RequestRight.MANAGE_GROUP, Quorum.CONFIRMS),

    SEND_BACK(ServedBy.WRITERS, RequestRight.CONSUME, Quorum.CONFIRMS),
    TRANSACTION_END(ServedBy.WRITERS, RequestRight.TRANSACT, Quorum.CONFIRMS),
    /** Ends a transaction of any producer group. */
    TRANSACTION_FORCE(ServedBy.WRITERS, RequestRight.MANAGE_GROUP, Quorum.CONFIRMS),
    /** Takes checks, or reads a half message. */
    TRANSACTION_CHECK(ServedBy.WRITERS, RequestRight.TRANSACT, Quorum.NONE),
    TRANSACTION_LIST(ServedBy.ALL, RequestRight.SEE_GROUP, Quorum.CONFIRMS),
    FEED_OPEN(ServedBy.WRITERS, RequestRight.TRANSACT, Quorum.CONFIRMS),
    FEED_DELETE(ServedBy.WRITERS, RequestRight.ADMIN, Quorum.CONFIRMS),
    FEED_QUERY(ServedBy.ALL, RequestRight.MONITOR, Quorum.CONFIRMS),
    MESSAGE_QUERY(ServedBy.ALL, RequestRight.SEARCH, Quorum.CONFIRMS),
    LATENCY_QUERY(ServedBy.ALL, RequestRight.MONITOR, Quorum.NONE),
    SETTINGS_QUERY(ServedBy.ALL, RequestRight.MONITOR, Quorum.NONE),
    WAIT_QUERY(ServedBy.ALL, RequestRight.SESSION, Quorum.NONE),
    CLIENT_QUERY(ServedBy.ALL, RequestRight.MONITOR, Quorum.NONE),
    CLIENT_DISCONNECT(ServedBy.ALL, RequestRight.ADMIN, Quorum.NONE),
    CLIENT_REPORT(ServedBy.ALL, RequestRight.GATEWAY, Quorum.NONE),
    REPLICA_QUERY(ServedBy.ALL, RequestRight.MONITOR, Quorum.NONE),
    REPLICA_CHANGE(ServedBy.NOT_FOLLOWERS, RequestRight.ADMIN, Quorum.NONE),
    LOG_TRIM(ServedBy.ALL, RequestRight.ADMIN, Quorum.NONE),
    DAMAGE_GIVE_UP(ServedBy.ALL, RequestRight.ADMIN, Quorum.NONE),
    MEMBER_QUERY(ServedBy.NOT_SLAVES, RequestRight.MONITOR, Quorum.NONE),
    MEMBER_CHANGE(ServedBy.WRITERS, RequestRight.ADMIN, Quorum.NONE),

    ACCESS_QUERY(ServedBy.ALL, RequestRight.MONITOR, Quorum.NONE),
    POLICY_READ(ServedBy.ALL, RequestRight.ADMIN, Quorum.NONE),
    POLICY_APPLY(ServedBy.WRITERS, RequestRight.ADMIN, Quorum.CONFIRMS);

    private enum ServedBy
    {
        WRITERS(MASTER, LEADER),
        COORDINATORS(MASTER, LEADER, STAND_IN),
        NOT_FOLLOWERS(MASTER, LEADER, STAND_IN, SLAVE),
        NOT_SLAVES(MASTER, LEADER, FOLLOWER),
        ALL(Server.values());

        private final Set<Server> servers;

        ServedBy(final Server... servers)
        {
            this.servers = EnumSet.copyOf(List.of(servers));
        }
    }

    private enum Quorum
    {
        /** A leader's answer waits until a quorum has confirmed that no newer leader exists. */
        CONFIRMS,
        /** The answer waits only for the records that the request names. */
        NONE
    }

    private final ServedBy servedBy;
    private final RequestRight right;
    private final Quorum quorum;
    private final String action = name().toLowerCase(Locale.ROOT).replace('_', '-');

    RequestKind(final ServedBy servedBy, final RequestRight right, final Quorum quorum)
    {
        this.servedBy = servedBy;
        this.right = right;
        this.quorum = quorum;
    }

    public boolean isServedBy(final Server server)
    {
        return servedBy.servers.contains(server);
    }

    public RequestRight right()
    {
        return right;
    }

    /** A gateway may do what any user may, and read the policy. */
    public boolean isOpenToGateways()
    {
        return RequestRight.ADMIN != right || POLICY_READ == this;
    }

    public boolean waitsForQuorum()
    {
        return Quorum.CONFIRMS == quorum;
    }

    /** Its name in the audit log. */
    public String action()
    {
        return action;
    }
}
