package io.perigee.nameserver;

import java.util.List;

/**
 * The topics that a broker registers. Written by the broker, read by its {@link RegistrationAgent}, which may run on
 * another thread: {@link #version()} is raised (release) after each change.
 */
public interface RegisteredTopics
{
    /**
     * Rises with every change of the topics.
     *
     * @return the version, read with acquire semantics.
     */
    long version();

    /**
     * How many topics there are.
     *
     * @return the count, without deleted topics.
     */
    int count();

    /**
     * The topics that were created or changed after a version. Deleted ones may be left out.
     *
     * @param version that is known; 0 for all topics.
     * @return the topics in the order of their creation: a deleted one comes before a new one of the same name.
     */
    List<RegisteredTopic> changedSince(long version);

    /** Which brokers of the cluster have which topics, as this broker stores it. */
    PlacementStore placements();
}
