package io.perigee.protocol;

/**
 * What a broker does with its log. The ordinal is the number in frames.
 */
public enum ReplicaRole
{
    /** Appends messages. */
    MASTER,
    /** Copies the log of its master, counts for acknowledgements, and takes readers that are far behind. */
    SLAVE,
    /** A slave that only copies, for another site. */
    MIRROR
}
