package io.perigee.gateway.produce;

/**
 * The queue of a message in a last-value topic. RocketMQ's clients name a queue even if the application has not, so the
 * gateway cannot distinguish a plain send from one with a selector.
 */
public enum LastValueQueue
{
    /** The queue of its key. */
    KEY,
    /** The queue that the client names. */
    NAMED
}
