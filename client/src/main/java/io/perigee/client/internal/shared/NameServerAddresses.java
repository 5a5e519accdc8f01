package io.perigee.client.internal.shared;

import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses the addresses of NameServers.
 */
public final class NameServerAddresses
{
    private static final int PORT_DEFAULT = 9876;
    private static final int MAX_PORT = 65_535;

    private NameServerAddresses()
    {
    }

    /** Addresses of the form HOST or HOST:PORT with ';' or ',' between them, not resolved. */
    public static List<InetSocketAddress> parse(final String text)
    {
        final List<InetSocketAddress> addresses = new ArrayList<>();
        for (final String part : text.split("[;,]"))
        {
            if (!part.isBlank())
            {
                addresses.add(parseOne(part.trim()));
            }
        }
        if (addresses.isEmpty())
        {
            throw invalid(text);
        }

        return List.copyOf(addresses);
    }

    private static InetSocketAddress parseOne(final String text)
    {
        final String address = text.contains(":") ? text : text + ":" + PORT_DEFAULT;
        final int colon = address.lastIndexOf(':');
        final String port = address.substring(colon + 1);
        if (colon <= 0 || !port.matches("\\d{1,5}") || 0 == Integer.parseInt(port) || Integer.parseInt(port) > MAX_PORT)
        {
            throw invalid(address);
        }

        final String host = address.substring(0, colon).replaceFirst("^\\[(.*)]$", "$1");
        return InetSocketAddress.createUnresolved(host, Integer.parseInt(port));
    }

    private static PerigeeException invalid(final String address)
    {
        return new PerigeeException(
            ErrorCode.CONFIGURATION_INVALID,
            "'" + address + "' is not a NameServer address of the form HOST or HOST:PORT");
    }
}
