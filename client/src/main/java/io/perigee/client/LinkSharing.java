package io.perigee.client;

/**
 * Whether the publishers, subscribers and admins of a {@link PerigeeClient} have their own links (transport
 * connections) to a broker, or share them.
 */
public enum LinkSharing
{
    /**
     * The client decides whether its sessions share links (transport connections). All links are shared if there is
     * less than 256 MiB of shared memory, as in a container by default, and no {@link ClientContext#aeronContext} is
     * set. Otherwise a session over shared memory has its own link. Over UDP, publishers and processors send on their
     * own links. Of the client's other sessions with a broker, up to two have their own link for requests, and up to
     * two for deliveries; the rest share one link of each kind. Two clients do not share these links.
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
