package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RouteScope;
import io.perigee.transport.session.NameServerQuery;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Queries all NameServers for the brokers of a topic, and combines the answers: a NameServer that was just started does
 * not have all brokers yet. For administration, which must not leave out a broker.
 */
public final class BrokerQuery
{
    /** How long to wait for the other NameServers when one has answered. */
    private static final long GRACE_NS = TimeUnit.MILLISECONDS.toNanos(300);
    /** Longer than routes are partial if the brokers have their default beat interval. */
    private static final long PARTIAL_NS = TimeUnit.MILLISECONDS.toNanos(2500);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final ClientContext context;
    private final List<NameServerQuery<BrokerInfo>> queries;

    public BrokerQuery(final ClientContext context)
    {
        this.context = context;
        this.queries = context.nameServerAddresses().stream()
            .map((address) -> Sessions.newQuery(context, List.of(address), RouteScope.REPLICAS)).toList();
    }

    /**
     * Send the queries, and wait for the answers.
     *
     * @param name of a topic; empty for all brokers.
     * @throws PerigeeException if no NameServer answered, no broker is registered, or the answers stay partial.
     */
    public List<BrokerInfo> await(final String name, final Duration timeout)
    {
        final String topic = Namespace.of(context).qualify(name);
        final Deadline patience = new Deadline(context, Math.min(Deadline.nanos(timeout), PARTIAL_NS));
        ErrorCode status = ask(topic, timeout);
        while (ErrorCode.ROUTE_INCOMPLETE == status && !patience.isOver())
        {
            final Deadline pause = new Deadline(context, RETRY_NS);
            while (!pause.isOver())
            {
                idle(pause, 0);
            }
            status = ask(topic, timeout);
        }
        final List<BrokerInfo> found = found();
        queries.forEach(NameServerQuery::close);
        if (context.monitor().isClosed())
        {
            throw new PerigeeException(ErrorCode.CLIENT_CLOSED, "");
        }
        if (ErrorCode.OK != status)
        {
            throw new PerigeeException(status, ErrorCode.TOPIC_NOT_FOUND == status ? topic : "asked " +
                queries.stream().map(NameServerQuery::servers).collect(Collectors.joining(", ")));
        }
        return found;
    }

    private ErrorCode ask(final String topic, final Duration timeout)
    {
        Deadline deadline = new Deadline(context, timeout);
        boolean isGrace = false;
        queries.forEach((query) -> query.begin(topic, context.nanoClock().nanoTime()));
        while (queries.stream().anyMatch(NameServerQuery::isPending) && !deadline.isOver())
        {
            int workCount = 0;
            for (final NameServerQuery<BrokerInfo> query : queries)
            {
                workCount += query.poll(context.nanoClock().nanoTime());
            }
            if (!isGrace && (hasEnded(ErrorCode.OK) || hasEnded(ErrorCode.ROUTE_INCOMPLETE)))
            {
                isGrace = true;
                deadline = new Deadline(context, GRACE_NS);
            }
            idle(deadline, workCount);
        }

        if (hasEnded(ErrorCode.OK))
        {
            return queries.stream().anyMatch((query) ->
                !query.isPending() && ErrorCode.OK == query.result() && !query.isPartial()) ?
                ErrorCode.OK : ErrorCode.ROUTE_INCOMPLETE;
        }
        return Stream.of(
            ErrorCode.TOPIC_NOT_FOUND, ErrorCode.ROUTE_INCOMPLETE, ErrorCode.NO_BROKER, ErrorCode.VERSION_UNSUPPORTED)
            .filter(this::hasEnded).findFirst().orElse(ErrorCode.NAMESERVER_UNREACHABLE);
    }

    private void idle(final Deadline deadline, final int workCount)
    {
        if (0 == workCount && Thread.currentThread().isInterrupted())
        {
            queries.forEach(NameServerQuery::close);
            throw new PerigeeException(ErrorCode.INTERRUPTED, "waiting for the NameServers");
        }
        deadline.idle(workCount);
    }

    private boolean hasEnded(final ErrorCode result)
    {
        return queries.stream().anyMatch((query) -> !query.isPending() && result == query.result());
    }

    /** Each broker as the answer with its highest term describes it. It is away only if no answer has a replica. */
    private List<BrokerInfo> found()
    {
        final Map<String, BrokerInfo> found = new TreeMap<>();
        queries.stream().filter((query) -> !query.isPending()).flatMap((query) -> query.brokers().stream()).forEach(
            (broker) -> found.merge(broker.name() + '/' + broker.replicaId(), broker,
                (first, second) -> second.term() > first.term() ? second : first));
        final Set<String> present =
            found.values().stream().filter((it) -> !it.isAway()).map(BrokerInfo::name).collect(Collectors.toSet());
        return found.values().stream().filter((it) -> !it.isAway() || !present.contains(it.name())).toList();
    }
}
