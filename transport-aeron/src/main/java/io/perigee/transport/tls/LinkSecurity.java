package io.perigee.transport.tls;

import io.perigee.protocol.ErrorCode;

/**
 * How a transport secures its UDP links.
 *
 * @param credentials    which are reread for each new link.
 * @param isOptional     whether a server accepts plain links too, and a client uses one to a broker without TLS.
 * @param refusalHandler for the audit log of a server.
 */
public record LinkSecurity(CredentialsFile credentials, boolean isOptional, RefusalHandler refusalHandler)
{
    /** Receives the links that a server refuses. Called by threads that may wait, never by a hot one. */
    @FunctionalInterface
    public interface RefusalHandler
    {
        /**
         * @param source address of the other end.
         * @param reason a sentence without its full stop.
         */
        void onRefusal(String source, ErrorCode code, String reason);
    }

    /** For a client, which never uses plain UDP. */
    public LinkSecurity(final CredentialsFile credentials)
    {
        this(credentials, false, (source, code, reason) -> {});
    }
}
