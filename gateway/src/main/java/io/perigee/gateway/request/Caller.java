package io.perigee.gateway.request;

import io.perigee.gateway.remoting.Refusal;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;

/**
 * The user behind a request. It may be kept: each check uses the current policy.
 */
public interface Caller
{
    String name();

    /**
     * Whether the user has a right to a topic or group.
     */
    boolean may(Right right, String name);

    boolean seesTopic(String topic);

    boolean seesGroup(String group);

    /**
     * Throw a {@link Refusal} unless the user has a right.
     */
    default void require(final Right right, final String name)
    {
        if (!may(right, name))
        {
            throw Refusals.of(ErrorCode.ACCESS_DENIED, name() + " lacks the right " + right + " " + name);
        }
    }

    /**
     * Count a send against the user's quotas, or throw a {@link Refusal}.
     */
    default void charge(final int messages, final long bytes)
    {
    }
}
