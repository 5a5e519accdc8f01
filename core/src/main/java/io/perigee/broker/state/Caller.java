package io.perigee.broker.state;

import io.perigee.protocol.access.Identity;
import io.perigee.transport.Link;

/**
 * The other end of a link, as the audit log names it.
 *
 * @param principal kind and name, {@code local} or {@code plain}.
 * @param serial    empty without a certificate.
 * @param source    its address; may be empty.
 */
public record Caller(String principal, String serial, String source)
{
    public static Caller of(final Link link)
    {
        final Identity identity = link.identity();
        return null == identity ? new Caller(link.isSharedMemory() ? "local" : "plain", "", link.source()) :
            new Caller(identity.principal().toString(), identity.serial(), link.source());
    }
}
