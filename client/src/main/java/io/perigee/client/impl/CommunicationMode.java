package io.perigee.client.impl;

/**
 * How the caller of a send gets its outcome.
 */
public enum CommunicationMode
{
    /** It waits. */
    SYNC,
    /** By a callback. */
    ASYNC,
    /** Not at all. */
    ONEWAY
}
