package io.perigee.gateway.stats;

import io.perigee.client.PerigeeException;
import io.perigee.client.internal.lowlatency.admin.ClientCalls;
import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.session.Futures;
import io.perigee.gateway.session.GroupSession;
import io.perigee.protocol.ClientRow;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reports the clients of one broker's port to that broker, which lists them with its own. Each second it sends the
 * rows that have changed, and the answers name the connections that an administrator has disconnected.
 */
public final class ClientReporter
{
    private static final long INTERVAL_MS = 1000;

    /** The rows that the broker may have, by their keys. */
    private final Map<Long, ClientRow> reported = new HashMap<>();
    /** The keys of rows for which the broker may have had no room. Each report repeats one frame of them. */
    private final Set<Long> unlisted = new LinkedHashSet<>();
    private final Loop loop;
    private final String brokerName;
    private final BrokerClients clients;
    private final GroupSession session;

    /** The session that has all {@link #reported} rows; 0 for none. */
    private long currentSessionId;

    /** A session whose broker refuses the reports. */
    private long refusedSessionId;
    private int unansweredCount;
    private boolean hasWarned;

    private ClientReporter(final Loop loop, final Broker broker, final ClientTable table, final GroupSession session)
    {
        this.loop = loop;
        this.session = session;
        brokerName = broker.name();
        clients = new BrokerClients(loop, broker, table, session);
        loop.every(INTERVAL_MS, this::report);
    }

    /** Start a reporter for each broker. */
    public static void start(
        final Loop loop,
        final Cluster cluster,
        final ClientTable table,
        final HandlerTable requests,
        final Function<Broker, GroupSession> sessions)
    {
        final Map<Broker, ClientReporter> reporters = new HashMap<>();
        cluster.onBroker(
            (broker) -> reporters.put(broker, new ClientReporter(loop, broker, table, sessions.apply(broker))));
        requests.observeStarts((request) ->
            meter(reporters.get(request.broker()), (clients) -> clients.onStart(request)));
        requests.observe((request, response) ->
            meter(reporters.get(request.broker()), (clients) -> clients.onResponse(request, response)));
    }

    /** @param reporter null at the NameServer's port. */
    private static void meter(final ClientReporter reporter, final Consumer<BrokerClients> action)
    {
        try
        {
            if (null != reporter)
            {
                action.accept(reporter.clients);
            }
        }
        catch (final Refusal | PerigeeException ignore)
        {
            // The handler refuses a malformed request.
        }
    }

    private void report()
    {
        final List<ClientRow> rows = clients.sample();
        final long sessionId = session.sessionId();
        if (unansweredCount > 0 || 0 == sessionId || refusedSessionId == sessionId ||
            rows.isEmpty() && reported.isEmpty())
        {
            return;
        }

        List<ClientRow> changes = takeChanges(rows, currentSessionId != sessionId);
        currentSessionId = sessionId;
        do
        {
            final List<ClientRow> frame = ClientRow.firstFrame(changes);
            changes = changes.subList(frame.size(), changes.size());
            unansweredCount++;
            session.report(frame).whenComplete((orders, failure) -> onAnswer(sessionId, frame, orders, failure));
        }
        while (!changes.isEmpty());
    }

    /** Removals come first, because they make room. */
    private List<ClientRow> takeChanges(final List<ClientRow> rows, final boolean needsAll)
    {
        final List<ClientRow> changed = new ArrayList<>();
        for (final ClientRow row : rows)
        {
            if (!row.equals(reported.remove(row.key())) || needsAll)
            {
                changed.add(row);
                unlisted.remove(row.key());
            }
        }
        final List<ClientRow> changes = new ArrayList<>();
        reported.values().forEach((row) -> changes.add(row.removal()));
        changes.addAll(changed);
        reported.clear();
        rows.forEach((row) -> reported.put(row.key(), row));
        unlisted.retainAll(reported.keySet());
        for (final ClientRow row : ClientRow.firstFrame(unlisted.stream().map(reported::get).toList()))
        {
            changes.add(row);
            unlisted.remove(row.key());
        }

        return changes;
    }

    private void onAnswer(
        final long sessionId, final List<ClientRow> frame, final ClientCalls.Orders orders, final Throwable failure)
    {
        unansweredCount--;
        if (null == failure)
        {
            orders.disconnected().forEach(clients::disconnect);
            if (!orders.hasRoom())
            {
                frame.forEach((row) -> unlisted.add(row.key()));
                warn("lists only " + ClientRow.MAX_GATEWAY_ROWS + " connections of gateways; the others are served");
            }
            return;
        }

        currentSessionId = 0;
        if (ErrorCode.ACCESS_DENIED == Futures.code(failure))
        {
            refusedSessionId = sessionId;
            warn("does not list the clients of this gateway: issue credentials of the kind 'gateway' for it");
        }
    }

    private void warn(final String text)
    {
        if (!hasWarned)
        {
            hasWarned = true;
            loop.notice("broker " + brokerName + " " + text);
        }
    }
}
