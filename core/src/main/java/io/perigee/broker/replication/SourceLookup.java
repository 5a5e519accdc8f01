package io.perigee.broker.replication;

import io.perigee.transport.BrokerAddress;

/** Finds the broker that the next session fetches from. */
interface SourceLookup extends AutoCloseable
{
    /** Start or continue to look; true when that is over. */
    boolean poll(long nowNs);

    /** Null while none is known. */
    BrokerAddress address();

    @Override
    default void close()
    {
    }
}
