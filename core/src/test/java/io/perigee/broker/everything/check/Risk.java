package io.perigee.broker.everything.check;

/** Consequences of faults under which the manual makes a weaker promise. */
public enum Risk
{
    /** A member can lose its queues without a hand-over, so its calls can overlap with those of the next owner. */
    LEASES,
    /** A broker can leave the routes of a topic, so keys can move if there are other brokers. */
    ROUTES,
    /** A topic can lose queues, or end with all its settings and offsets. */
    QUEUES
}
