package io.perigee.platform.address;

/**
 * Addresses as users write them.
 */
public final class HostPort
{
    private HostPort()
    {
    }

    /** HOST:PORT, with an IPv6 address in brackets. */
    public static String text(final String host, final int port)
    {
        return (host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }
}
