package io.perigee.transport.aeron;

import io.perigee.platform.address.HostNames;
import io.perigee.platform.address.HostPort;
import io.perigee.transport.BrokerAddress;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a client reaches brokers whose advertised addresses are closed to it, as at the published ports of a container.
 */
final class AddressMap
{
    static final String FORM = "HOST:PORT=HOST:PORT with commas between the entries, and each first address only once";

    private static final int MAX_PORT = 65_535;
    private static final Pattern ADDRESS = Pattern.compile("(?:\\[(.+)]|([^:]+)):([1-9]\\d{0,4})");

    /** Unresolved addresses, by the advertised ones. */
    private final Map<InetSocketAddress, InetSocketAddress> targets = new HashMap<>();

    /** Returns null if the text does not have the {@link #FORM}. */
    static AddressMap parse(final String text)
    {
        final AddressMap map = new AddressMap();
        for (final String entry : text.split("[,;]"))
        {
            if (!entry.isBlank() && !map.tryAdd(entry.split("=", -1)))
            {
                return null;
            }
        }
        return map;
    }

    /** The port of the responses keeps its distance from that of the requests, unless it has an entry too. */
    BrokerAddress apply(final BrokerAddress address)
    {
        final InetSocketAddress requests = targets.get(unresolved(address.host(), address.requestPort()));
        if (null == requests)
        {
            return address;
        }

        final InetSocketAddress control = targets.get(unresolved(address.host(), address.controlPort()));
        return new BrokerAddress(address.bootIdHigh(), address.bootIdLow(), address.driverDirectory(),
            requests.getHostString(), requests.getPort(),
            null == control ? requests.getPort() + address.controlPort() - address.requestPort() : control.getPort());
    }

    /** Where to reach a further port of a broker: by an entry of its own, or else at the host of the requests. */
    InetSocketAddress apply(final BrokerAddress address, final int port)
    {
        return targets.getOrDefault(
            unresolved(address.host(), port), InetSocketAddress.createUnresolved(apply(address).host(), port));
    }

    /** What the map has to do with the result of {@link #apply}, for the end of a message; empty without entries. */
    String origin(final BrokerAddress address)
    {
        final boolean isMapped = targets.containsKey(unresolved(address.host(), address.requestPort()));
        return targets.isEmpty() ? "" : (isMapped ? " (mapped from " : " (the address map has no entry for ") +
            HostPort.text(address.host(), address.requestPort()) + ")";
    }

    private boolean tryAdd(final String[] sides)
    {
        final InetSocketAddress from = 2 == sides.length ? address(sides[0]) : null;
        final InetSocketAddress to = null == from ? null : address(sides[1]);
        return null != to && null == targets.put(from, to);
    }

    private static InetSocketAddress address(final String text)
    {
        final Matcher matcher = ADDRESS.matcher(text.strip());
        if (!matcher.matches())
        {
            return null;
        }

        final String host = null == matcher.group(1) ? matcher.group(2) : matcher.group(1);
        final int port = Integer.parseInt(matcher.group(3));
        return HostNames.isHost(host) && port <= MAX_PORT ? unresolved(host, port) : null;
    }

    /** A route can name any number as a port. */
    private static InetSocketAddress unresolved(final String host, final int port)
    {
        return InetSocketAddress.createUnresolved(
            host.replaceAll("[\\[\\]]", "").toLowerCase(Locale.ROOT), port < 0 || port > MAX_PORT ? 0 : port);
    }
}
