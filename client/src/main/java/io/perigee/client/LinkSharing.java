package io.perigee.client;

/**
 * Whether the publishers, subscribers and admins of a {@link PerigeeClient} have links of their own to a broker.
 */
public enum LinkSharing
{
    /**
     * Shared links if there is less than 256 MiB of shared memory, as in a container by default, and the client has no
     * {@link ClientContext#aeronContext}. Otherwise own links; but over UDP the subscribers and admins of a client
     * after the first two share one link for each broker and lane.
     */
    AUTO,
    /** Each has its own links, of 6 to 10 MiB. That is the fastest way, except for many subscribers over UDP. */
    OWN,
    /** All use the links of the process. Frames are copied once more, and bursts allocate buffers. */
    SHARED
}
