package io.perigee.gateway.cluster;

import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.gateway.loop.Loop;
import io.perigee.platform.address.HostNames;
import io.perigee.protocol.ClusterName;
import io.perigee.protocol.ErrorCode;

import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The brokers that the NameServers name, registered or away. Each gets its ports when it is first seen, and keeps them.
 */
public final class Cluster
{
    /** A producer takes the route of this topic for one that is missing, and its first send may create that one. */
    public static final String DEFAULT_TOPIC = "TBW102";
    public static final int DEFAULT_QUEUE_COUNT = 4;

    private static final String ALL_BROKERS = "";
    private static final int MAX_TOPIC_LENGTH = 255;
    private static final long REFRESH_INTERVAL_MS = 1_000;
    private static final long SEARCH_INTERVAL_MS = 100;
    /** A route is partial for 1.5 s after the creation of its topic. A client's query times out after 3 s. */
    private static final long PARTIAL_WAIT_MS = 2_000;

    private final Map<String, Broker> brokerByName = new TreeMap<>();
    private final Set<String> withoutPort = new HashSet<>();
    private final List<Consumer<Broker>> listeners = new ArrayList<>();
    private final Loop loop;
    private final PerigeeClient client;
    private final Ports ports;
    private final String nameServerAddress;
    private final RouteLookups lookups;
    private List<Broker> registered = List.of();
    private ErrorCode lastResult = ErrorCode.OK;

    public Cluster(final Loop loop, final PerigeeClient client, final Ports ports, final String nameServerAddress)
    {
        this.loop = loop;
        this.client = client;
        this.ports = ports;
        this.nameServerAddress = nameServerAddress;
        this.lookups = new RouteLookups(loop, client.context());
        loop.add(lookups);
        refresh();
    }

    public PerigeeClient client()
    {
        return client;
    }

    /**
     * The cluster of the first broker.
     */
    public String name()
    {
        return registered.isEmpty() ? ClusterName.DEFAULT : registered.get(0).info().cluster();
    }

    /**
     * HOST:PORT of the gateway as a NameServer.
     */
    public String nameServerAddress()
    {
        return nameServerAddress;
    }

    /**
     * The brokers in the last answer of the NameServers, sorted by name.
     */
    public Collection<Broker> brokers()
    {
        return registered;
    }

    /**
     * Null if no broker ever had that name.
     */
    public Broker broker(final String name)
    {
        return brokerByName.get(name);
    }

    /**
     * Report each broker once: the known ones now, and others when they are found.
     */
    public void onBroker(final Consumer<Broker> listener)
    {
        listeners.add(listener);
        brokerByName.values().forEach(listener);
    }

    /**
     * Query the NameServers for the brokers of a topic. Each broker of the answer is known to {@link #broker}. An
     * answer that may lack a broker has the code ROUTE_INCOMPLETE.
     *
     * @param topic empty for all brokers.
     */
    public void route(final String topic, final BiConsumer<ErrorCode, List<BrokerInfo>> onRoute)
    {
        route(topic, PARTIAL_WAIT_MS, onRoute);
    }

    /**
     * The same, without a wait for the rest of a partial route.
     */
    public void routeSoFar(final String topic, final BiConsumer<ErrorCode, List<BrokerInfo>> onRoute)
    {
        route(topic, 0, onRoute);
    }

    private void route(final String topic, final long waitMs, final BiConsumer<ErrorCode, List<BrokerInfo>> onRoute)
    {
        if (topic.length() > MAX_TOPIC_LENGTH)
        {
            onRoute.accept(ErrorCode.TOPIC_NOT_FOUND, List.of());
            return;
        }

        lookups.add(topic, waitMs, (code, route) ->
        {
            if (ErrorCode.OK == code && ALL_BROKERS.equals(topic))
            {
                ports.assign(route, () -> onAllBrokers(route, onRoute));
            }
            else if (ErrorCode.OK == code && served(route).size() < route.size())
            {
                // Ports are given in the order of all brokers, whichever topic is queried first.
                route(ALL_BROKERS, waitMs, (ignore, all) -> onRoute.accept(
                    served(route).size() < route.size() ? ErrorCode.ROUTE_INCOMPLETE : code, served(route)));
            }
            else
            {
                onRoute.accept(code, served(route));
            }
        });
    }

    private void onAllBrokers(final List<BrokerInfo> route, final BiConsumer<ErrorCode, List<BrokerInfo>> onRoute)
    {
        final List<BrokerInfo> assigned = route.stream().filter((info) -> ports.isAssigned(info.name())).toList();
        assigned.forEach(this::update);
        registered = served(route).stream().map((info) -> broker(info.name())).toList();
        onRoute.accept(assigned.size() < route.size() ? ErrorCode.ROUTE_INCOMPLETE : ErrorCode.OK, served(route));
    }

    private void refresh()
    {
        route(ALL_BROKERS, (code, route) ->
        {
            loop.after(registered.isEmpty() ? SEARCH_INTERVAL_MS : REFRESH_INTERVAL_MS, this::refresh);
            if (code != lastResult)
            {
                lastResult = code;
                loop.notice("NameServers " + client.context().nameServers() + ": " + (ErrorCode.OK == code ?
                    "brokers found" : code.sentence() + " (" + code.label() + "). " + hint(code)));
            }
        });
    }

    private String hint(final ErrorCode code)
    {
        return client.context().nameServerAddresses().stream().map(InetSocketAddress::getHostString)
            .filter((host) -> ErrorCode.NAMESERVER_UNREACHABLE == code && null == HostNames.SYSTEM.lastAddress(host))
            .findFirst().map((host) -> "For " + host + ", " + HostNames.SYSTEM.explain(host) + ".").orElse(code.hint());
    }

    private List<BrokerInfo> served(final List<BrokerInfo> route)
    {
        return route.stream().filter((info) -> brokerByName.containsKey(info.name())).toList();
    }

    private void update(final BrokerInfo info)
    {
        if (brokerByName.containsKey(info.name()))
        {
            broker(info.name()).info(info);
            return;
        }

        try
        {
            final List<ServerSocketChannel> sockets = ports.bindBroker(info.name());
            final Broker broker = new Broker(
                info, ports.addressOf(sockets.get(0)), sockets, new AdminCalls(loop, client.admin(info.name())));
            brokerByName.put(info.name(), broker);
            loop.notice("serving broker " + info.name() + " at " + broker.routeAddress());
            listeners.forEach((listener) -> listener.accept(broker));
        }
        catch (final PerigeeException ex)
        {
            if (withoutPort.add(info.name()))
            {
                loop.onError(ex);
            }
        }
    }
}
