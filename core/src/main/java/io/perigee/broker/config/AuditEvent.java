package io.perigee.broker.config;

import io.perigee.protocol.ErrorCode;

/**
 * A refusal or an administrative change. All texts are printable ASCII.
 *
 * @param timeMs    since 1970.
 * @param principal such as {@code user risk}; {@code local} for shared memory, {@code plain} for UDP without TLS.
 * @param serial    of the certificate; empty without one.
 * @param source    address of the client; may be empty.
 * @param action    such as {@code connect}, {@code send} or {@code topic-create}; {@code dropped} stands for refusals
 *                  that were too many to report.
 * @param resource  such as {@code topic orders}; may be empty.
 * @param result    that the client has got.
 * @param count     of the refusals that the event stands for; 1 for a change.
 * @param isChange  whether it is a change that the principal had the right to request.
 */
public record AuditEvent(
    long timeMs,
    String principal,
    String serial,
    String source,
    String action,
    String resource,
    ErrorCode result,
    long count,
    boolean isChange)
{
}
