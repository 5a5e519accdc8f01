package io.perigee.client;

/**
 * Whether the publishers, subscribers and admins of a {@link PerigeeClient} have their own links (transport
 * connections) to a broker, or share them.
 */
public enum LinkSharing
{
    /**
     * The client chooses. It shares all links if there is less than 256 MiB of shared memory, as in a container by
     * default, and it has no {@link ClientContext#aeronContext}. Otherwise each session in shared memory has its own
     * link. Over UDP, publishers and processors send on their own links. A client has up to two further unshared links
     * for each broker and lane (requests or deliveries), and its other sessions there share one link. Two clients do
     * not share that link.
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
