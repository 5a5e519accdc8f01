package io.perigee.broker.everything.workload;

/** The ways in which a {@link Program} differs from a fast and correct one. */
enum Trait
{
    NONE,
    /** Consecutive calls take far less than a session timeout each, and several timeouts together. */
    SLOW,
    /** One call takes longer than the session timeout, at each attempt. */
    OVERLONG,
    /** One call never returns. */
    STUCK,
    /** One call throws, at each attempt. */
    THROWS,
    /** One call has an output for a queue that does not exist. */
    NO_QUEUE,
    /** One call has an output that is longer than the broker allows. */
    TOO_LARGE,
    /** One call adds outputs until the client stops it. */
    ENDLESS,
    /** One call has an output for a topic that does not exist. */
    NO_TOPIC,
    /** The subscription names no broker, although its topic can be at several. */
    NO_BROKER,
    /** Outputs go by their keys to a topic with last values, to which a producer sends the same keys. */
    KEYED,
    /** Outputs have the properties of their inputs, which can be compressed or delayed. */
    FORWARDS;

    boolean sleeps()
    {
        return SLOW == this || OVERLONG == this || STUCK == this;
    }

    boolean hasWrongOutput()
    {
        return NO_QUEUE == this || TOO_LARGE == this || ENDLESS == this || NO_TOPIC == this;
    }

    /** Whether one of its calls may stop a queue. */
    boolean hasBadCall()
    {
        return OVERLONG == this || STUCK == this || THROWS == this || hasWrongOutput();
    }
}
