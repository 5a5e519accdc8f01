package io.perigee.client;

/**
 * Whether the publishers, subscribers and admins of a {@link PerigeeClient} have their own links (transport
 * connections) to a broker, or share them.
 */
public enum LinkSharing
{
    /**
     * The client decides which of its sessions with brokers share a link (a transport connection). If the host has less
     * than 256 MiB of shared memory, as a container has by default, and no {@link ClientContext#aeronContext} is set,
     * all sessions share links. Otherwise each session over shared memory has its own link. Over UDP, publishers and
     * processors send on their own links. Among the client's other UDP sessions with one broker, up to two get their
     * own link for requests, and up to two for message deliveries; the rest share one request link and one delivery
     * link. Different clients do not share these links.
     */
    AUTO,
    /**
     * Each publisher, subscriber and admin has its own links (transport connections) to the broker, which take 6 to 10
     * MiB of memory. This is the fastest mode, except with many subscribers over UDP.
     */
    OWN,
    /**
     * All publishers, subscribers and admins of the process share their links (transport connections) to a broker. This
     * costs one extra copy of each frame, and buffer allocations during bursts of traffic.
     */
    SHARED
}
