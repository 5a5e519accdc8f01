package io.perigee.client.internal.lowlatency.subscribe.stream;

import io.perigee.client.ClientContext;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.protocol.BlockPartDecoder;
import io.perigee.protocol.FrameGuard;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.FrameAction;
import io.perigee.transport.FrameHandler;
import io.perigee.transport.Link;
import io.perigee.transport.SharedStreamSource;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/** The broker's shared stream, in which frames may be missing, or belong to another broker or term. */
final class SharedStreamReceiver extends CommonStream implements FrameHandler
{
    private final Key key;
    /** Null if the transport cannot listen. */
    private final SharedStreamSource source;
    private long lastSequence;

    // The stream key stands in the frames in place of a session id.
    record Key(BrokerAddress address, String channel, long streamKey)
    {
    }

    SharedStreamReceiver(final ClientContext context, final Key key)
    {
        super(context);
        this.key = key;
        this.source = transport.join(key.address, key.channel);
    }

    @Override
    public FrameAction onFrame(final Link link, final DirectBuffer buffer, final int offset, final int length)
    {
        if (BlockPartDecoder.TEMPLATE_ID != FrameGuard.check(buffer, offset, length))
        {
            return FrameAction.CONTINUE;
        }
        final BlockPartDecoder part = decode(buffer, offset);
        if (key.streamKey != part.sessionId())
        {
            return FrameAction.CONTINUE;
        }
        final boolean followsGap = lastSequence + 1 != part.sequence();
        lastSequence = part.sequence();
        return onPart(part, followsGap);
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(source, transport);
    }

    @Override
    boolean carries(final QueueSubscription queue)
    {
        return queue.pull().direct().isShared;
    }

    @Override
    String explanation()
    {
        return null == source || source.explanation().isEmpty() ?
            "nothing arrives from " + key.channel.split("/")[0] : source.explanation();
    }

    @Override
    void receive(final boolean isWanted, final long nowNs)
    {
        if (isWanted && null != source)
        {
            source.poll(this, FRAME_LIMIT);
        }
    }
}
