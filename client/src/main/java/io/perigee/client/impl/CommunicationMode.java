package io.perigee.client.impl;

/**
 * How the caller of a send gets its outcome.
 */
public enum CommunicationMode
{
    /** The caller waits for the outcome. */
    SYNC,
    /** A callback gets the outcome. */
    ASYNC,
    /** The outcome is not reported. */
    ONEWAY
}
