package io.perigee.broker.replication;

import io.perigee.broker.state.ReplicaDisks;
import io.perigee.broker.state.ReplicaState;
import io.perigee.pipeline.Position;
import io.perigee.protocol.ErrorCode;

/** The difference between shipping to slaves and to the followers of a Raft leader. */
public interface FetchRule
{
    /** Whether other fetches than repairs are admitted. */
    default boolean ships()
    {
        return true;
    }

    /** OK or a refusal for a new fetch; null if the loader is to compare the records. */
    ErrorCode decide(FetchSession fetch);

    /** Whether nothing is to be updated while there are no fetches. */
    boolean isAtRest();

    /** On the thread of the loader, after it has decided about these fetches. May wait. */
    default void onLoaded(final FetchSession[] fetches, final long nowNs)
    {
    }

    /** Where the reports about the disks of its replicas go. */
    ReplicaDisks disks(ReplicaState state);

    /** Up to where the log is shipped. */
    Position shipped();

    /** Take the reports of the replicas, before the log is sent up to a position. */
    void update(FetchSession[] fetches, long endPosition, long nowNs);

    /** Up to where a replica may deliver what it has. */
    long visiblePosition(FetchSession fetch);
}
