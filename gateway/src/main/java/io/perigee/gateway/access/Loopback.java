package io.perigee.gateway.access;

/** Whether a loopback address shows that a client is local. Behind a sidecar or a tunnel, every client has one. */
public enum Loopback
{
    TRUSTED, UNTRUSTED
}
