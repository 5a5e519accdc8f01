package io.perigee.gateway.access;

import io.perigee.protocol.ErrorCode;

/** Receives the refusals and administrative changes of the gateway's clients, on the thread of the loop. */
@FunctionalInterface
public interface AuditHandler
{
    AuditHandler NONE = (principal, serial, source, action, detail, result, isChange) -> {};

    /**
     * Record an event.
     *
     * @param serial of the client's certificate; empty without one.
     * @param detail can contain any text of the client.
     */
    void onEvent(
        String principal, String serial, String source, String action, String detail, ErrorCode result,
        boolean isChange);
}
