package io.perigee.client;

/** The brokers to which a sender may address a key of a last-value topic, when it names the queue itself. */
public enum LastValueBroker
{
    /** Only the broker that has the key's queue. Each broker keeps its own values, so another would get a second. */
    KEY,
    /** Any broker. All senders of the topic must then choose the same broker for a key, also to delete it. */
    NAMED
}
