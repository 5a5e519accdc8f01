package io.perigee.broker.request;

import java.util.EnumSet;
import java.util.List;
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
    CLOSE(ServedBy.NOT_FOLLOWERS, Right.CLIENT, Quorum.NONE),

    TOPIC_DESCRIBE(ServedBy.ALL, Right.CLIENT, Quorum.CONFIRMS),
    /** Creates a topic at its first use, if the broker allows that. */
    TOPIC_USE(ServedBy.WRITERS, Right.CLIENT, Quorum.CONFIRMS),
    TOPIC_CREATE(ServedBy.WRITERS, Right.OPERATOR, Quorum.CONFIRMS),
    TOPIC_ALTER(ServedBy.WRITERS, Right.OPERATOR, Quorum.CONFIRMS),
    TOPIC_DELETE(ServedBy.WRITERS, Right.OPERATOR, Quorum.CONFIRMS),
    LAST_VALUES_DESCRIBE(ServedBy.ALL, Right.CLIENT, Quorum.CONFIRMS),
    LAST_VALUES_ALTER(ServedBy.WRITERS, Right.OPERATOR, Quorum.CONFIRMS),
    BROKER_DESCRIBE(ServedBy.ALL, Right.CLIENT, Quorum.CONFIRMS),
    BROKER_ALTER(ServedBy.WRITERS, Right.OPERATOR, Quorum.CONFIRMS),

    GROUP_DESCRIBE(ServedBy.ALL, Right.CLIENT, Quorum.CONFIRMS),
    GROUP_QUERY(ServedBy.NOT_FOLLOWERS, Right.CLIENT, Quorum.CONFIRMS),
    GROUP_JOIN(ServedBy.COORDINATORS, Right.CLIENT, Quorum.CONFIRMS),
    GROUP_POLL(ServedBy.COORDINATORS, Right.CLIENT, Quorum.CONFIRMS),
    GROUP_DELETE(ServedBy.WRITERS, Right.OPERATOR, Quorum.CONFIRMS),
    GROUP_START_READ(ServedBy.ALL, Right.CLIENT, Quorum.CONFIRMS),
    GROUP_START_STORE(ServedBy.WRITERS, Right.CLIENT, Quorum.CONFIRMS),
    LEASE(ServedBy.COORDINATORS, Right.CLIENT, Quorum.CONFIRMS),
    OFFSET_QUERY(ServedBy.ALL, Right.CLIENT, Quorum.CONFIRMS),
    OFFSET_COMMIT(ServedBy.COORDINATORS, Right.CLIENT, Quorum.NONE),
    OFFSET_COMMIT_DURABLE(ServedBy.WRITERS, Right.CLIENT, Quorum.NONE),
    OFFSET_RESET(ServedBy.WRITERS, Right.OPERATOR, Quorum.CONFIRMS),

    SEND_BACK(ServedBy.WRITERS, Right.CLIENT, Quorum.CONFIRMS),
    TRANSACTION_END(ServedBy.WRITERS, Right.CLIENT, Quorum.CONFIRMS),
    /** Ends a transaction of any producer group. */
    TRANSACTION_FORCE(ServedBy.WRITERS, Right.OPERATOR, Quorum.CONFIRMS),
    /** Takes checks, or reads a half message. */
    TRANSACTION_CHECK(ServedBy.WRITERS, Right.CLIENT, Quorum.NONE),
    TRANSACTION_LIST(ServedBy.ALL, Right.CLIENT, Quorum.CONFIRMS),
    MESSAGE_QUERY(ServedBy.ALL, Right.CLIENT, Quorum.CONFIRMS),
    LATENCY_QUERY(ServedBy.ALL, Right.CLIENT, Quorum.NONE),
    REPLICA_QUERY(ServedBy.ALL, Right.CLIENT, Quorum.NONE),
    REPLICA_CHANGE(ServedBy.NOT_FOLLOWERS, Right.OPERATOR, Quorum.NONE),
    MEMBER_QUERY(ServedBy.NOT_SLAVES, Right.CLIENT, Quorum.NONE),
    MEMBER_CHANGE(ServedBy.WRITERS, Right.OPERATOR, Quorum.NONE);

    /** The right that a session needs. */
    public enum Right
    {
        /** Any session has it. */
        CLIENT,
        /** A session of the broker's host has it, and one that has shown the operator's token. */
        OPERATOR
    }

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
    private final Right right;
    private final Quorum quorum;

    RequestKind(final ServedBy servedBy, final Right right, final Quorum quorum)
    {
        this.servedBy = servedBy;
        this.right = right;
        this.quorum = quorum;
    }

    public boolean isServedBy(final Server server)
    {
        return servedBy.servers.contains(server);
    }

    public Right right()
    {
        return right;
    }

    public boolean waitsForQuorum()
    {
        return Quorum.CONFIRMS == quorum;
    }
}
