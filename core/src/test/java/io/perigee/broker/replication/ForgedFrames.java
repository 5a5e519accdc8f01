package io.perigee.broker.replication;

import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.PeerMessageEncoder;
import io.perigee.raft.RaftMessage;
import org.agrona.MutableDirectBuffer;

/** Changes frames between members, and gives them a valid checksum. */
public final class ForgedFrames
{
    private ForgedFrames()
    {
    }

    /** Make a PeerMessage announce the last possible term. */
    public static void raiseTerm(final MutableDirectBuffer buffer, final int offset)
    {
        new PeerMessageEncoder().wrap(buffer, offset + MessageHeaderEncoder.ENCODED_LENGTH)
            .kind(RaftMessage.Type.NEWER_TERM.ordinal()).term(Integer.MAX_VALUE - 1);
        FrameChecksum.seal(buffer, offset, PeerMessageEncoder.checksumEncodingOffset());
    }
}
