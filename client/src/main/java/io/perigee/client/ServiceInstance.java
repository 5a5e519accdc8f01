package io.perigee.client;

import io.perigee.protocol.ErrorCode;

import java.time.Duration;

/**
 * Runs a {@link Service} in the caller's thread, without allocation for a message. Of the instances with one name, one
 * is active and publishes the outputs. The others compare these with their own outputs, and take over when the active
 * one stops publishing. Belongs to one thread.
 */
public interface ServiceInstance extends AutoCloseable
{
    /** The part that an instance plays. */
    enum Role
    {
        /** The instance connects, loads a snapshot, or replays the inputs after the snapshot. */
        STARTING,
        /**
         * The instance is a hot standby: it compares its own outputs with those that the active instance has stored,
         * and can take over. All instances have this role until the first input message arrives.
         */
        STANDBY,
        /**
         * The instance is the one that has stored the most recent outputs, according to its last poll. This role is not
         * a lock: two instances can report it at the same time.
         */
        ACTIVE,
        /** The instance has failed, or is closed. */
        STOPPED
    }

    /**
     * Apply inputs, publish or check outputs, take snapshots, and reconnect. Never waits. An active instance that is
     * not polled for {@link ClientContext#SERVICE_GRACE} is replaced.
     *
     * @return how much was done; 0 if nothing.
     * @throws PerigeeException      with the cause, once the instance has failed. Later polls throw the same.
     * @throws IllegalStateException if the service calls it.
     */
    int poll();

    /** The role as of the last poll. */
    Role role();

    /** Position in the log of the last input that the state includes; 0 before the first one. */
    long position();

    /**
     * Whether the instance has finished starting, and the broker has stored the output messages of all inputs that the
     * service has processed so far.
     */
    boolean isConfirmed();

    /**
     * The log position from which the service would replay its inputs after a restart. Retention must not delete the
     * log past this position.
     *
     * @return -1 while no snapshot is loaded.
     */
    long snapshotPosition();

    /** The number of damaged state snapshots that the instance has skipped while loading, in favour of older ones. */
    int damagedSnapshots();

    /** Why the instance has failed or is waiting; OK while no error is known. A reason that persists is also logged. */
    ErrorCode fault();

    /**
     * Poll until the instance is no longer {@link Role#STARTING}.
     *
     * @throws PerigeeException      with the reason, after the timeout or earlier if more time cannot help.
     * @throws IllegalStateException if the instance is closed.
     */
    void awaitReady(Duration timeout);

    /**
     * End all sessions, without waiting. The next active instance stores the remaining outputs. Idempotent.
     *
     * @throws IllegalStateException if the service calls it.
     */
    @Override
    void close();
}
