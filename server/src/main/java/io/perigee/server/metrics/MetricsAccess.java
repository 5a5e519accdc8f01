package io.perigee.server.metrics;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;

/**
 * Decides which clients may read the metrics. Called by the threads of the HTTP endpoint.
 */
@FunctionalInterface
public interface MetricsAccess
{
    /**
     * @param client null without a certificate.
     * @param source its address.
     * @return OK, or the reason for a refusal.
     */
    ErrorCode check(Identity client, String source);
}
