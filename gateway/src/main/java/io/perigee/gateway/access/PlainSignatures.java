package io.perigee.gateway.access;

import java.net.InetAddress;

/** The clients whose signatures count without TLS. An eavesdropper can replay a signed request. */
public enum PlainSignatures
{
    LOOPBACK, ALL, NONE;

    boolean includes(final InetAddress client)
    {
        return ALL == this || LOOPBACK == this && client.isLoopbackAddress();
    }
}
