package io.perigee.gateway.access;

/** The clients whose signatures count without TLS. An eavesdropper can replay a signed request. */
public enum PlainSignatures
{
    LOOPBACK, ALL, NONE;

    boolean includes(final boolean isLocal)
    {
        return ALL == this || LOOPBACK == this && isLocal;
    }
}
