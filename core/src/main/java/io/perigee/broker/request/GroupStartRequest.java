package io.perigee.broker.request;

import io.perigee.broker.group.GroupStart;
import io.perigee.protocol.GroupStartAction;
import io.perigee.protocol.GroupStartReplyEncoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.transport.Link;

/**
 * A request about the start of a group, and its answer. Ingress creates it, the sequencer enters the answer, and the
 * ack stage sends that.
 */
final class GroupStartRequest
{
    /** One of {@link GroupStartAction}. */
    final int action;
    final int startId;
    final int replacedId;

    long nowMs;
    /** Null if none is stored. */
    GroupStart stored;
    boolean hasOffsets;

    GroupStartRequest(final int action, final int startId, final int replacedId)
    {
        this.action = action;
        this.startId = startId;
        this.replacedId = replacedId;
    }

    /** Returns false if the transport has no room. */
    boolean reply(final ClientSession session, final Reply row)
    {
        final Link link = session.link();
        final boolean isClaimed =
            session.tryClaim(MessageHeaderEncoder.ENCODED_LENGTH + GroupStartReplyEncoder.BLOCK_LENGTH);
        if (isClaimed)
        {
            new GroupStartReplyEncoder()
                .wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), new MessageHeaderEncoder())
                .sessionId(session.id)
                .sequence(session.nextSendSequence)
                .requestSequence(row.requestSequence)
                .nowMs(nowMs)
                .startMs(null == stored ? 0 : stored.timeMs())
                .startId(null == stored ? GroupStart.NONE : stored.id())
                .hasOffsets(hasOffsets ? 1 : 0)
                .status(row.status);
            link.commit();
        }

        return isClaimed;
    }
}
