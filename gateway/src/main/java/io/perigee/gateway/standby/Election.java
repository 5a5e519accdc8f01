package io.perigee.gateway.standby;

import io.perigee.client.PerigeeClient;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.session.Futures;
import io.perigee.gateway.session.GroupSession;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.SystemTopics;

import java.util.regex.Pattern;

/**
 * Decides whether this gateway serves a broker. The active gateway is the only member of a reserved group there, with
 * its address as the client id. A standby names that address in its routes, and joins when the group stays empty.
 * A gateway is active until it finds another one; the broker still gives each consumer group to only one.
 */
final class Election
{
    private static final String GROUP = SystemTopics.GATEWAY;
    private static final long POLL_INTERVAL_MS = 500;
    /** Longer than the active gateway takes to rejoin after a restart or failover of the broker. */
    private static final int VACANT_POLLS = 8;
    private static final Pattern LOOPBACK = Pattern.compile("(127\\.[0-9.]+|localhost|\\[[0:]+1]):[0-9]+");

    private final Loop loop;
    private final Broker broker;
    private final String ownAddress;
    private final GroupSession session;
    private final Runnable onStandby;
    private int vacantPolls;

    Election(final Loop loop, final PerigeeClient client, final Broker broker, final Runnable onStandby)
    {
        this.loop = loop;
        this.broker = broker;
        this.onStandby = onStandby;
        ownAddress = broker.routeAddress();
        session = new GroupSession(client.auxiliary().context().clientId(ownAddress), broker.name(), () -> {});
        loop.add(session::poll);
        loop.onClose(session::close);
    }

    /** Clients on other hosts cannot reach an elected gateway that listens on loopback. */
    static String choose(final String own, final String elected)
    {
        return LOOPBACK.matcher(elected).matches() && !LOOPBACK.matcher(own).matches() ? own : elected;
    }

    void join()
    {
        session.join(GROUP).whenComplete((membership, failure) ->
        {
            if (null == failure)
            {
                routeTo(ownAddress);
                loop.after(POLL_INTERVAL_MS, this::join);
            }
            else
            {
                observe();
            }
        });
    }

    private void observe()
    {
        broker.admin((admin) -> admin.describeGroup(GROUP).members(), (members, failure) ->
        {
            final boolean isVacant =
                null == failure ? members.isEmpty() : ErrorCode.GROUP_NOT_FOUND == Futures.code(failure);
            vacantPolls = isVacant ? vacantPolls + 1 : 0;
            if (null == failure && !isVacant)
            {
                routeTo(choose(ownAddress, members.get(0)));
            }
            final boolean isWaiting = broker.isServedElsewhere() && vacantPolls < VACANT_POLLS;
            loop.after(POLL_INTERVAL_MS, isWaiting ? this::observe : this::join);
        });
    }

    private void routeTo(final String address)
    {
        if (!address.equals(broker.routeAddress()))
        {
            broker.routeAddress(address);
            final boolean isStandby = broker.isServedElsewhere();
            loop.notice((isStandby ? "standing by for " : "taking over ") + broker.name() + " at " + address);
            if (isStandby)
            {
                onStandby.run();
            }
        }
    }
}
