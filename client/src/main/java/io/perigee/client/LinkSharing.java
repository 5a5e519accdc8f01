package io.perigee.client;

/**
 * Whether the publishers, subscribers and admins of a {@link PerigeeClient} have links of their own to a broker.
 */
public enum LinkSharing
{
    /**
     * Shared links if there is less than 256 MiB of shared memory, as in a container by default, and the client has no
     * {@link ClientContext#aeronContext}. Otherwise own links in shared memory. Over UDP, publishers and processors
     * send on own links. A client has up to two further own links for each broker and lane, and its other sessions
     * there share one link. Two clients do not share that link.
     */
    AUTO,
    /**
     * Each publisher, subscriber and admin has its own links, of 6 to 10 MiB. That is the fastest way, except for many
     * subscribers over UDP.
     */
    OWN,
    /**
     * All publishers, subscribers and admins share the links of the process. Frames are copied once more, and bursts
     * allocate buffers.
     */
    SHARED
}
