package io.perigee.nameserver;

import io.perigee.protocol.BrokerRegisterEncoder;
import io.perigee.protocol.RegisterReplyDecoder;

import java.util.List;

/**
 * A broker's exchange of placements with one NameServer. Each registration brings a page of those that the NameServer
 * lacks, and each reply a page of those that the broker lacks. Both start again when the NameServer has restarted.
 */
final class PlacementExchange
{
    private final PlacementStore store;
    /** Of the NameServer's process; 0 before the first reply. */
    private long nameServerId;
    /** Of the broker's copy, up to which the NameServer has all changes. */
    private long sentVersion;
    private long pageVersion;
    /** Of the NameServer's copy, up to which the broker has all changes. */
    private long fetchedVersion;
    private boolean isFetchDue;

    PlacementExchange(final PlacementStore store)
    {
        this.store = store;
    }

    /** Whether the next registration should not wait for the beat. */
    boolean isDue()
    {
        return isFetchDue || sentVersion < store.committed().version();
    }

    /** What the last term has fetched may not be committed. */
    void onNewTerm()
    {
        fetchedVersion = 0;
    }

    /** Set the fixed fields and the last one of a registration that has room for so many bytes of placements. */
    void encode(final BrokerRegisterEncoder register, final int roomBytes)
    {
        final Placements.Page page = store.committed().pageAfter(sentVersion, roomBytes);
        final byte[] bytes = Placement.encode(page.placements());
        pageVersion = page.version();
        register.nameServerId(nameServerId)
            .sentVersion(sentVersion)
            .fetchedVersion(fetchedVersion)
            .hasMorePlacements(pageVersion < store.committed().version() ? 1 : 0)
            .putPlacements(bytes, 0, bytes.length);
    }

    /** The NameServer has accepted the last registration. */
    void onReply(final RegisterReplyDecoder reply)
    {
        if (nameServerId != reply.nameServerId())
        {
            nameServerId = reply.nameServerId();
            pageVersion = 0 == sentVersion ? pageVersion : 0;
            fetchedVersion = 0;
        }
        sentVersion = pageVersion;

        final byte[] bytes = new byte[reply.placementsLength()];
        reply.getPlacements(bytes, 0, bytes.length);
        final List<Placement> page = Placement.decode(bytes);
        final boolean isTaken = null != page && (page.isEmpty() || store.fetched().offer(page));
        fetchedVersion = isTaken ? reply.fetchedVersion() : fetchedVersion;
        isFetchDue = isTaken && reply.hasMorePlacements() > 0;
    }
}
