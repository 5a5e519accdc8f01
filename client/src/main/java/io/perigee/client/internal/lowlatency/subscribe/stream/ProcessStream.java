package io.perigee.client.internal.lowlatency.subscribe.stream;

import io.perigee.client.ClientContext;
import io.perigee.client.internal.lowlatency.session.Sessions;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.protocol.BlockPartDecoder;
import io.perigee.protocol.PassFrames;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.session.BrokerSession;
import io.perigee.transport.session.SessionFrameHandler;
import org.agrona.DirectBuffer;

import java.util.Arrays;
import java.util.List;

/**
 * The log stream of whole topics in a delivery session of its own, which opens when a second subscriber wants it. The
 * broker checks the rights, and counts the bytes once.
 */
final class ProcessStream extends CommonStream implements SessionFrameHandler
{
    private final Key key;
    private final int[] topicIds;
    private final long creditBytes;
    private final BrokerSession session;
    private final SubscriberProxy requests;
    private boolean isStarted;
    private boolean isWanted;
    private long receivedBytes;
    private long creditLimitBytes;

    // A position means something only in one log, and the broker's changes only in one term.
    record Key(BrokerAddress address, String brokerName, long logId, long term, List<Integer> topicIds)
    {
    }

    ProcessStream(final ClientContext context, final Key key, final long creditBytes)
    {
        super(context);
        this.key = key;
        this.topicIds = key.topicIds.stream().mapToInt(Integer::intValue).toArray();
        this.creditBytes = creditBytes;
        this.session = Sessions.newSession(context, transport, Lane.DELIVERY, this);
        this.requests = new SubscriberProxy(session, Namespace.NONE);
        session.bulk(true);
    }

    @Override
    public FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        if (BlockPartDecoder.TEMPLATE_ID != templateId || 0 == decode(buffer, offset).sliceLength())
        {
            end();
            return FrameAction.BREAK;
        }
        if (!isWanted)
        {
            return FrameAction.ABORT;
        }
        final BlockPartDecoder part = decode(buffer, offset);
        receivedBytes += part.sliceLength();
        return onPart(part, false);
    }

    @Override
    public void close()
    {
        session.close();
        transport.close();
    }

    @Override
    boolean carries(final QueueSubscription queue)
    {
        return Arrays.binarySearch(topicIds, queue.topic().topicId()) >= 0;
    }

    @Override
    String explanation()
    {
        return "";
    }

    @Override
    void receive(final boolean isBlockWanted, final long nowNs)
    {
        if (!isStarted && isWantedByMany())
        {
            isStarted = true;
            session.connect(key.address, key.brokerName, nowNs);
        }
        isWanted = isBlockWanted;
        session.poll(nowNs, FRAME_LIMIT);
        if (isStarted && session.isIdle() ||
            session.isOpen() && (key.logId != session.handshake().logId() || key.term != session.handshake().term()))
        {
            end();
        }
        else if (session.isOpen() && creditLimitBytes - receivedBytes <= creditBytes / 2 && requests.passRequest(
            PassFrames.Source.OWN_STREAM, PassFrames.Window.NONE, false, receivedBytes + creditBytes, topicIds) > 0)
        {
            creditLimitBytes = receivedBytes + creditBytes;
        }
    }
}
