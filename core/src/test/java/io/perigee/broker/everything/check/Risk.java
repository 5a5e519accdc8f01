package io.perigee.broker.everything.check;

/** Consequences of faults under which the manual makes a weaker promise. */
public enum Risk
{
    /** A member can lose its queues without a hand-over, so its calls can overlap with those of the next owner. */
    LEASES,
    /** The operator adds or removes a broker, so keys move. */
    BROKERS,
    /** A topic can lose queues, or end with all its settings and offsets. */
    QUEUES
}
