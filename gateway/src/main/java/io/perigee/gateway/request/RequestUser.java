package io.perigee.gateway.request;

import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.protocol.access.Right;

/**
 * The user behind a request. It may be kept: each check uses the current policy.
 */
public interface RequestUser
{
    /** The name of a client that has not proved one. */
    String ANONYMOUS = "anonymous";

    String name();

    /**
     * The key of its share of the gateway's limits: the user, or else the client's end of the connection.
     */
    Object owner();

    /**
     * The same user under the policy of another broker. Throws a {@link Refusal} if that cannot be read.
     */
    RequestUser at(Broker other);

    /**
     * Whether the user has a right to a topic or group.
     */
    boolean may(Right right, String name);

    boolean seesTopic(String topic);

    boolean seesGroup(String group);

    /**
     * Throw a {@link Refusal} unless the user has a right.
     */
    void require(Right right, String name);

    /**
     * Throw a {@link Refusal} unless the caller may change the broker itself, which no rule allows a user.
     */
    void requireAdmin();

    /**
     * Count a send against the user's quotas, or throw a {@link Refusal}.
     */
    void charge(long bytes);

    /**
     * Count a message against the user's quota until it is due, or throw a {@link Refusal}.
     *
     * @return the action that takes the charge back.
     */
    Runnable chargeWaiting(int delayKind, long delay);

    /**
     * The same for the broker's limit of waiting bytes for each user.
     */
    Runnable chargeWaitingBytes(int delayKind, long delay, long payloadLength);

    /**
     * Audit an administrative change.
     */
    void onChange(String action, String resource);
}
