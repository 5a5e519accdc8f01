package io.perigee.broker.request;

import io.perigee.broker.session.Rights;
import io.perigee.protocol.access.Right;

/**
 * The right that a user needs for a kind of request. Admins have all. Sessions without an identity have all that are
 * not administrative; for those they need the broker's host or the operator's token.
 */
public enum RequestRight
{
    /** Every session has it. */
    SESSION(false),
    /** Any right to the topic, or monitor. */
    SEE_TOPIC(false),
    /** Any right to the topic. */
    USE_TOPIC(false),
    /** Any right to the group, or monitor; the same for the topic, if the request has one. */
    SEE_GROUP(false),
    /** The group, and read for the topic, if the request has one. */
    CONSUME(false),
    /** The producer group and write for the topic, as far as the request has them. */
    TRANSACT(false),
    /** Depends on the message that is found, so the searcher checks it. */
    SEARCH(false),
    MONITOR(false),

    /** Gateways and admins have it; without credentials, any client. */
    GATEWAY(false),
    MANAGE_TOPIC(true),
    /** Manage for the group; the topic must be visible, if the request has one. */
    MANAGE_GROUP(true),
    /** No user has it. */
    ADMIN(true);

    private final boolean isAdministrative;

    RequestRight(final boolean isAdministrative)
    {
        this.isAdministrative = isAdministrative;
    }

    public boolean isAdministrative()
    {
        return isAdministrative;
    }

    /** The names are those of {@link Request#topicName()} and {@link Request#groupName()}. */
    public boolean isGiven(final Rights rights, final String topic, final String group)
    {
        return switch (this)
        {
            case SESSION, SEARCH -> true;
            case SEE_TOPIC -> isVisible(rights, topic);
            case USE_TOPIC -> rights.mayUseTopic(topic);
            case SEE_GROUP -> (null == group || rights.maySeeGroup(group)) && isVisible(rights, topic);
            case CONSUME -> hasGroup(rights, group) && (null == topic || rights.mayReadAll(topic));
            case TRANSACT -> hasGroup(rights, group) && (null == topic || rights.allows(Right.WRITE, topic));
            case MONITOR -> rights.mayMonitor();
            case MANAGE_TOPIC -> rights.allows(Right.MANAGE, topic);
            case MANAGE_GROUP -> rights.allows(Right.MANAGE, null == group ? "" : group) && isVisible(rights, topic);
            case GATEWAY, ADMIN -> false;
        };
    }

    private static boolean isVisible(final Rights rights, final String topic)
    {
        return null == topic || rights.maySeeTopic(topic);
    }

    private static boolean hasGroup(final Rights rights, final String group)
    {
        return null == group || rights.allows(Right.GROUPS, group);
    }
}
