package io.perigee.gateway.stats;

import io.perigee.gateway.client.Member;
import io.perigee.gateway.consume.Requests;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.QueueName;

/** How far a client has come in a queue, as its pulls, commits and pops show it. */
final class QueueProgress
{
    /** The bit of a pull's flags that marks its commit as valid. */
    private static final int COMMITS = 1;

    /** When the last request has started or ended. */
    long activeNs;

    /** When the end of the queue was last read. */
    long endNs;

    private Request waiting;
    private long offset;
    private long endOffset;

    /** The first offset that it has pulled, raised by its commits; negative before a pull. */
    private long handledOffset = -1;
    private boolean isPopped;

    /**
     * A queue that a client reads for a group.
     *
     * @param group of the client.
     * @param queue its id is negative in a pop of all queues.
     */
    record Key(String group, QueueName queue)
    {
        static Key of(final Request request)
        {
            return new Key(Requests.group(request), Requests.queue(request));
        }
    }

    /** @param idleNs a time before the pulls of a member that is reading the queue. */
    QueueProgress(final long idleNs)
    {
        activeNs = idleNs;
        endNs = idleNs;
    }

    void onStart(final Request request, final long nowNs)
    {
        final Command command = request.command();
        waiting = request;
        activeNs = nowNs;
        isPopped = RequestCode.POP_MESSAGE == command.code();
        if (!isPopped)
        {
            offset = Math.max(0, command.longValue("queueOffset"));
            final boolean commits = 0 != (COMMITS & command.intValue("sysFlag"));
            handledOffset = commits ? command.longValue("commitOffset") : handledOffset < 0 ? offset : handledOffset;
        }
    }

    void onResponse(final Command response, final long nowNs)
    {
        waiting = null;
        activeNs = nowNs;
        endNs = nowNs;
        if (isPopped)
        {
            offset = 0;
            endOffset = response.longValue("restNum", 0);
        }
        else
        {
            offset = response.longValue("nextBeginOffset", offset);
            endOffset = response.longValue("maxOffset", endOffset);
        }
    }

    void onCommit(final long committedOffset)
    {
        handledOffset = Math.max(handledOffset, committedOffset);
        offset = Math.max(offset, committedOffset);
    }

    void onEnd(final long maxOffset)
    {
        endOffset = maxOffset;
    }

    boolean isWaiting()
    {
        return null != waiting && waiting.awaitsResponse();
    }

    /** Whether no response will name the end of the queue: a consumer with a full cache stops pulling. */
    boolean needsEnd()
    {
        return !isPopped && !isWaiting();
    }

    /**
     * A push consumer that shares its offsets commits in each pull, so its cached messages count too.
     *
     * @param member null if the client has sent no heartbeat for the group.
     */
    long lag(final Member member)
    {
        final boolean commits = !isPopped && null != member && member.isPush() && !member.isBroadcasting();
        return Math.max(0, endOffset - (commits ? handledOffset : offset));
    }
}
