package io.perigee.gateway.session;

/**
 * The session's membership of a group.
 *
 * @param groupId    at the broker.
 * @param generation that commits carry.
 */
public record Membership(int groupId, long generation)
{
}
