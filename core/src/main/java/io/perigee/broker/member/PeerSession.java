package io.perigee.broker.member;

import io.perigee.broker.session.Session;
import io.perigee.raft.Member;
import io.perigee.transport.Link;

/** A session that another member has opened. Owned by the sequencer. */
final class PeerSession extends Session
{
    /** Null until its hello is accepted. */
    Member member;
    /** As that member is configured. */
    String members;
    boolean hasToken;

    final long openedNs;

    PeerSession(final Link link, final long openedNs)
    {
        super(link);
        this.openedNs = openedNs;
    }
}
