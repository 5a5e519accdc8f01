package io.perigee.client;

import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.SecurityMode;

/**
 * The state of access control at one replica of a broker. Times are epoch milliseconds, and 0 if there is none.
 *
 * @param mode                the access control mode in which the replica runs.
 * @param policyVersion       the number of the current policy, which rises with each change; 0 without a policy.
 * @param policyDigest        the {@link Policy#digest()}, which is equal at brokers with the same policy; 0 without a
 *                            policy.
 * @param appliedMs           when the policy was stored.
 * @param plainSessions       number of sessions over UDP without TLS.
 * @param secureSessions      number of sessions with TLS.
 * @param ownExpiryMs         when the broker's certificate expires.
 * @param nextExpiryMs        earliest expiry among the certificates of the replica's sessions.
 * @param nextExpiryPrincipal the identity (its kind and name) in the client certificate that expires first among the
 *                            replica's sessions; empty if there is none.
 */
public record AccessStatus(
    SecurityMode mode,
    long policyVersion,
    long policyDigest,
    long appliedMs,
    int plainSessions,
    int secureSessions,
    long ownExpiryMs,
    long nextExpiryMs,
    String nextExpiryPrincipal)
{
}
