package io.perigee.gateway.consume;

/**
 * Where a new group starts. RocketMQ's clients start at the end by default, and the gateway cannot distinguish that
 * default from the choice of an application.
 */
public enum GroupStart
{
    /** At the first message, unless its members start by time. */
    FIRST,
    /** Where its client says. */
    CLIENT
}
