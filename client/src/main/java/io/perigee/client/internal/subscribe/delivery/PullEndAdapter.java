package io.perigee.client.internal.subscribe.delivery;

import io.perigee.client.Subscription;
import io.perigee.client.internal.subscribe.queue.QueueSubscription;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PullEndDecoder;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;

import java.util.Locale;

/**
 * Applies the PullEnd frames of a delivery session: the next offset of a queue, and the calls of the listener.
 */
final class PullEndAdapter
{
    private final BrokerSession session;
    private final Pulls pulls;
    private final Subscription subscription;
    private final boolean isAtSlave;
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final PullEndDecoder endDecoder = new PullEndDecoder();

    PullEndAdapter(
        final BrokerSession session, final Pulls pulls, final Subscription subscription, final boolean isAtSlave)
    {
        this.session = session;
        this.pulls = pulls;
        this.subscription = subscription;
        this.isAtSlave = isAtSlave;
    }

    void onFrame(final DirectBuffer buffer, final int offset)
    {
        endDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
        final QueueSubscription queue = pulls.find(endDecoder.pullId());
        if (null == queue)
        {
            return;
        }

        final ErrorCode status = ErrorCode.of(endDecoder.status());
        final long fromOffset = queue.position().nextOffset();
        final long toOffset = endDecoder.nextQueueOffset();
        pulls.onPullEnd(queue, status);
        if (isAtSlave && ErrorCode.LONG_POLL_EXPIRED != status || ErrorCode.OFFSET_NOT_AVAILABLE == status)
        {
            // The next pull starts at the same offset.
            return;
        }

        if (isRefusal(status))
        {
            pulls.onRefused(queue, status);
            return;
        }

        queue.minOffset(endDecoder.minQueueOffset());
        queue.maxOffset(endDecoder.maxQueueOffset());
        switch (status)
        {
            case OK, LONG_POLL_EXPIRED, PULL_STOPPED:
                queue.onConfirmed();
                queue.onReadTo(toOffset);
                break;

            case CORRUPT:
                queue.onMissed(1);
                queue.onMoved(toOffset);
                subscription.listener().onMessageDamaged(
                    queue.topic().name(), queue.queueId(), toOffset - 1, endDecoder.damagedPosition(),
                    String.format(Locale.ROOT, "commitlog/%020d", endDecoder.damagedFile()));
                break;

            case OFFSET_TOO_SMALL, OFFSET_TOO_LARGE, OFFSET_MOVED, LOG_CHANGED:
                queue.onMissed(ErrorCode.OFFSET_TOO_SMALL == status ? toOffset - fromOffset : 0);
                // The group may have committed offsets in this log.
                queue.onMoved(ErrorCode.LOG_CHANGED == status ? Math.max(queue.groupOffset(), toOffset) : toOffset);
                subscription.listener().onOffsetMoved(
                    queue.topic().name(), queue.queueId(), fromOffset, queue.position().nextOffset(), status);
                break;

            default:
                session.end(status, queue.toString());
                break;
        }
    }

    private static boolean isRefusal(final ErrorCode status)
    {
        return switch (status)
        {
            case OK, LONG_POLL_EXPIRED, PULL_STOPPED, CORRUPT -> false;
            case OFFSET_TOO_SMALL, OFFSET_TOO_LARGE, OFFSET_MOVED, LOG_CHANGED -> false;
            // Only the next session can get the lease again.
            case QUEUE_TAKEN -> false;
            default -> true;
        };
    }
}
