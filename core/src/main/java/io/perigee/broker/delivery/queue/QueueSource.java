package io.perigee.broker.delivery.queue;

import io.perigee.broker.watch.Selection;

/**
 * The messages of a queue. The pull starts with the catch-up reader, continues with the tail reader, and may be handed
 * over to the {@link Pass} of its session. It returns to the catch-up reader when it falls behind.
 */
public final class QueueSource extends CursorSource
{
    public QueueSource(final QueueCursor cursor, final QueuePulls pulls)
    {
        super(cursor, pulls);
    }

    @Override
    public AddedValues addedValues()
    {
        return AddedValues.ON_REQUEST;
    }

    @Override
    public boolean sendsEachMessage()
    {
        return Selection.ALL == cursor.selection;
    }

    @Override
    protected boolean sendMessages(final long nowNs)
    {
        skipUnwanted();
        pulls.passes.count(cursor);
        if (!cursor.changes.isChanging() && pulls.passes.tryHandOver(cursor, nowNs))
        {
            pulls.router.detach(cursor.selection);
            return false;
        }
        if (cursor.isCatchingUp)
        {
            final boolean isSent = pulls.catchUp.send(cursor, nowNs);
            if (cursor.isCatchingUp)
            {
                return isSent;
            }
        }
        return pulls.tail.send(cursor, nowNs);
    }
}
