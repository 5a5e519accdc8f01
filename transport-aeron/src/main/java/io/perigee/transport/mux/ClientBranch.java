package io.perigee.transport.mux;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.KeepAliveDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameHandler;
import org.agrona.DirectBuffer;

import java.nio.ByteOrder;

/**
 * The client's end of a branch. Its frames always pass through the backlog: a handler never runs while its thread holds
 * the trunk, so one that blocks delays no other branch.
 */
final class ClientBranch extends Branch implements ClientLink
{
    /** The time of the last poll of this branch, and the number of the trunk's polls after it. */
    long polledNs;
    int seenPollCount;

    private final ClientTrunk trunk;
    private final Runnable wake;
    private volatile ErrorCode fault = ErrorCode.BROKER_UNREACHABLE;
    private volatile String explanation = "";
    private volatile boolean isEndUnread = true;

    ClientBranch(final ClientTrunk trunk, final TrunkWriter writer, final int branchId, final Runnable wake)
    {
        super(writer, branchId, new Backlog(trunk.policy().keepsBuffers()), false);
        this.trunk = trunk;
        this.wake = wake;
    }

    @Override
    public int poll(final FrameHandler handler, final int frameLimit)
    {
        if (isClosed())
        {
            return 0;
        }
        final int connectSteps = trunk.pollUnlessFresh(this);
        // Read first: frames that came before the end are delivered before it.
        final boolean hasEnded = isClosedByPeer();
        if (hasEnded && backlog.isEmpty())
        {
            close();
        }
        final int frames = deliverBacklog(handler, frameLimit);
        if (hasEnded && backlog.isEmpty())
        {
            isEndUnread = false;
        }
        return connectSteps + frames;
    }

    @Override
    public boolean hasUnread()
    {
        return !backlog.isEmpty();
    }

    @Override
    public boolean isProgressing()
    {
        return trunk.isProgressing();
    }

    @Override
    public boolean isQueuing()
    {
        return trunk.hasRecentData();
    }

    @Override
    public String explanation()
    {
        return explanation;
    }

    @Override
    public String target()
    {
        return trunk.target();
    }

    @Override
    public ErrorCode fault()
    {
        return fault;
    }

    @Override
    int windowLength()
    {
        return trunk.windowLength();
    }

    @Override
    boolean isEndUnread()
    {
        return isEndUnread;
    }

    @Override
    void onClosed()
    {
        explain(ErrorCode.BROKER_UNREACHABLE, "the connection was closed");
        trunk.remove(this);
    }

    @Override
    void onHandlerFailure(final Throwable failure)
    {
        explain(ErrorCode.BROKER_UNREACHABLE, "a handler failed: " + failure);
    }

    void onFrame(final DirectBuffer buffer, final int offset, final int length)
    {
        backlog.add(buffer, offset, length);
        // A keep-alive can wait for the owner's next poll.
        if (length < MessageHeaderDecoder.ENCODED_LENGTH || KeepAliveDecoder.TEMPLATE_ID !=
            buffer.getShort(offset + MessageHeaderDecoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN))
        {
            wake.run();
        }
    }

    /** The branch closes when its backlog is read. */
    void end(final ErrorCode code, final String why)
    {
        explain(code, why);
        onClosedByPeer();
        wake.run();
    }

    void wake()
    {
        wake.run();
    }

    /** The first reason stays. */
    void explain(final ErrorCode code, final String why)
    {
        if (explanation.isEmpty())
        {
            fault = code;
            explanation = why;
        }
    }
}
