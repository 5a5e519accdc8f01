package io.perigee.broker.delivery.queue;

import io.perigee.broker.delivery.pull.PullSource;
import io.perigee.broker.delivery.pull.Stretch;
import io.perigee.broker.lastvalue.LastValue;
import io.perigee.broker.watch.Selection;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PullEndEncoder;

/**
 * The common part of the sources that follow a queue. A frame has three steps, of which the first that is due runs:
 * check the start of the pull, apply a change of its keys, send messages.
 */
public abstract class CursorSource implements PullSource
{
    /** How a key that is added to the watch list of a source gets its last value. */
    public enum AddedValues
    {
        NEVER,
        /** The value precedes the key's messages, if the client wants it. */
        ON_REQUEST,
        /** The source sends nothing but last values. */
        ALWAYS
    }

    public final QueueCursor cursor;
    protected final QueuePulls pulls;

    protected CursorSource(final QueueCursor cursor, final QueuePulls pulls)
    {
        this.cursor = cursor;
        this.pulls = pulls;
    }

    @Override
    public final boolean send(final long nowNs)
    {
        if (null != cursor.startSearch)
        {
            if (!pulls.catchUp.findStart(cursor))
            {
                return false;
            }
            beginTurn();
        }
        return cursor.changes.isFrameDue() ? cursor.changes.send() : sendMessages(nowNs);
    }

    @Override
    public long position()
    {
        return cursor.position;
    }

    @Override
    public final ErrorCode readStatus()
    {
        return cursor.readStatus();
    }

    @Override
    public final long prefetch(final long from, final Stretch stretch)
    {
        return stretch.addMessages(cursor.entries(), from, cursor.selection);
    }

    @Override
    public final void describeEnd(final PullEndEncoder end)
    {
        final boolean isShown = null != cursor.queue && !cursor.pull.isDenied();
        final long minOffset = isShown ? cursor.entries().minOffset() : 0;
        // More may have been removed while the link had no room.
        final boolean isRemoved = ErrorCode.OFFSET_TOO_SMALL == cursor.pull.endStatus();
        end.nextQueueOffset(isRemoved ? Math.max(cursor.nextOffset, minOffset) : cursor.nextOffset)
            .minQueueOffset(minOffset)
            .maxQueueOffset(isShown ? cursor.entries().maxOffset() : 0);
    }

    /** Follow the router, once the start of the pull is certain. */
    @Override
    public void beginTurn()
    {
        if (Selection.ALL != cursor.selection && null == cursor.startSearch)
        {
            skipUnwanted();
            pulls.router.passTo(cursor.selection, seenOffset());
        }
    }

    @Override
    public final void await()
    {
        beginTurn();
        cursor.position = AT_END;
        pulls.await(cursor);
    }

    @Override
    public final void stopWaiting()
    {
        pulls.stopWaiting(cursor);
    }

    @Override
    public void onTick(final long nowNs)
    {
        if (cursor.selection.isRouted())
        {
            pulls.checkRouted(cursor, nowNs);
        }
    }

    @Override
    public final void close()
    {
        pulls.router.close(cursor.selection);
        cursor.leavePass();
    }

    public abstract AddedValues addedValues();

    /** The value of an added key was sent. */
    public void onValueAdded(final LastValue value)
    {
    }

    /** Whether the frames of a change of the keys may be sent at all. */
    public boolean hasStarted()
    {
        return true;
    }

    /** Whether a new change of the keys may start here. */
    public boolean isBetweenMessages()
    {
        return 0 == cursor.pull.partOffset && 0 == cursor.longValueLength;
    }

    @Override
    public final long endOffset()
    {
        return cursor.entries().maxOffset();
    }

    @Override
    public long sentOffset()
    {
        return cursor.nextOffset;
    }

    /** All wanted messages or values from this offset on are still to be examined. */
    public long seenOffset()
    {
        return cursor.nextOffset;
    }

    /** Each wanted key with a message before this offset has had that one, or a newer one. */
    public long settledOffset()
    {
        return cursor.nextOffset;
    }

    /** As {@link #send}, after the start and between changes. */
    protected abstract boolean sendMessages(long nowNs);

    /** Move past the messages that the router has ruled out. */
    protected void skipUnwanted()
    {
        cursor.nextOffset = cursor.nextCandidate(cursor.nextOffset);
    }

    /** The first offset from this one on that the catch-up reader must examine. */
    protected long nextCandidate(final long queueOffset)
    {
        return cursor.nextCandidate(queueOffset);
    }

    /** The offset at which an excerpt that starts with a wanted message must end. */
    protected long excerptLimit(final long queueOffset)
    {
        return Long.MAX_VALUE;
    }
}
