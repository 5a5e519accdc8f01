package io.perigee.client;

import io.perigee.protocol.ErrorCode;

import java.time.Duration;

/**
 * Runs one instance of a {@link Service} (a deterministic state machine) in the caller's thread, without allocating
 * memory per message. Among the instances with the same name, one is active and publishes the service's output
 * messages. The others compute the same outputs, compare them with the published ones, and take over when the active
 * instance stops publishing. Only one thread may use an instance.
 */
public interface ServiceInstance extends AutoCloseable
{
    /** The part that an instance plays. */
    enum Role
    {
        /** The instance connects, loads a snapshot, or replays the inputs after the snapshot. */
        STARTING,
        /**
         * The instance is a backup that processes the same input messages as the active instance, but does not publish
         * its outputs. It compares them with those that the active instance has stored, and is ready to take over. All
         * instances have this role until the first input message arrives.
         */
        STANDBY,
        /**
         * The instance publishes the service's output messages: as of its last poll, the most recently stored outputs
         * came from it. This role is not exclusive like a lock; two instances can report it at the same time.
         */
        ACTIVE,
        /** The instance has failed, or is closed. */
        STOPPED
    }

    /**
     * Pass input messages to the service, publish its outputs (or, in a backup instance, compare them with the
     * published ones), take state snapshots, and reconnect if necessary. Never waits. If the active instance is not
     * polled for {@link ClientContext#SERVICE_GRACE}, another instance takes over.
     *
     * @return how much was done; 0 if nothing.
     * @throws PerigeeException      with the cause, once the instance has failed. Later polls throw the same.
     * @throws IllegalStateException if the service calls it.
     */
    int poll();

    /** The role as of the last poll. */
    Role role();

    /**
     * The position in the broker's log of the last input message that has been applied to the service's state; 0 before
     * the first one.
     */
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
     * @throws PerigeeException      if the instance is still starting when the timeout expires, or earlier if the error
     *                               is permanent.
     * @throws IllegalStateException if the instance is closed.
     */
    void awaitReady(Duration timeout);

    /**
     * Close the instance's sessions with the broker, without waiting. Output messages that are not stored yet will be
     * published by the next instance of the service that becomes active. Further calls have no effect.
     *
     * @throws IllegalStateException if the service calls it.
     */
    @Override
    void close();
}
