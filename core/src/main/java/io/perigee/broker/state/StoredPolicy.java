package io.perigee.broker.state;

import io.perigee.protocol.access.EncodedPolicy;
import io.perigee.protocol.access.Policy;

/**
 * A policy of the log.
 *
 * @param version   counts the policies of the log.
 * @param appliedMs when it was stored, since 1970.
 * @param policy    for lookups.
 * @param bytes     of the encoding; never changed.
 * @param digest    of the bytes.
 */
public record StoredPolicy(long version, long appliedMs, EncodedPolicy policy, byte[] bytes, long digest)
{
    public static final StoredPolicy NONE = new StoredPolicy(0, 0, EncodedPolicy.EMPTY, new byte[0], 0);

    /** @throws IllegalArgumentException if the bytes are no policy. */
    public static StoredPolicy of(final long version, final long appliedMs, final byte[] bytes)
    {
        return new StoredPolicy(version, appliedMs, new EncodedPolicy(bytes), bytes, Policy.digest(bytes));
    }

    /** Whether the log has a policy, but one without users, as after a restore. */
    public boolean isWithdrawn()
    {
        return version > 0 && !policy.hasUsers();
    }
}
