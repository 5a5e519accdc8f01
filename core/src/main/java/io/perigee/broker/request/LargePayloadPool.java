package io.perigee.broker.request;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.session.User;
import io.perigee.journal.record.BatchLayout;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;

/**
 * The memory for sends that come in parts. A payload takes pages as its bytes arrive. Its first page is always granted,
 * so a message that fits a run never waits. Each further page comes from one budget, and is granted only if all missing
 * pages of the payload are free, and these reserves with them:
 * <ul>
 * <li>half of the payload's length, for shorter messages;
 * <li>if its process or user has other unfinished payloads: as much as the process would hold, or two thirds of what
 *     the user would hold, for other clients.
 * </ul>
 * While a payload waits, each process may overtake it with an eighth of the budget at a time, so that a stream of
 * shorter messages does not starve it. Invariants:
 * <ul>
 * <li>The payload that got the last page can be finished while all others stand still, so they never deadlock.
 * <li>Pages are allocated at their first use, and kept.
 * </ul>
 * Belongs to ingress, except for {@link #release}.
 */
public final class LargePayloadPool
{
    private static final int OVERTAKING_DIVISOR = 8;

    private final OneToOneConcurrentArrayQueue<LargePayload> returned;
    private final ArrayDeque<LargePayload> freePayloads = new ArrayDeque<>();
    private final ArrayDeque<UnsafeBuffer> freePages = new ArrayDeque<>();
    private final HashMap<String, ProcessShare> processes = new HashMap<>();
    private final int pageLength;
    private final long budgetCount;
    private long usedCount;
    private int waitingCount;

    public LargePayloadPool(final BrokerContext ctx)
    {
        // A payload of one page is copied into the slab.
        pageLength = Math.max(1, Math.min(BatchLayout.MAX_LENGTH, ctx.get(BrokerContext.SLAB_LENGTH) / 4));
        budgetCount = (long)ctx.get(BrokerContext.LARGE_MESSAGES) * furtherPages(ctx.maxPayloadLength());
        returned = new OneToOneConcurrentArrayQueue<>(2 * ctx.get(BrokerContext.RING_CAPACITY));
    }

    /** An empty payload with its first page, for the fields of a first frame. */
    public LargePayload take(final BrokerEvent send)
    {
        reclaim();
        final LargePayload payload = freePayloads.isEmpty() ? new LargePayload(pageLength) : freePayloads.pop();
        payload.send.begin(send.session);
        payload.send.copyMessage(send);
        addPage(payload);
        return payload;
    }

    /** Add the pages for so many bytes of a payload. Returns false if it has to wait. */
    public boolean tryGrow(final LargePayload payload, final int length)
    {
        if (length <= (long)payload.pages.size() * pageLength)
        {
            return true;
        }

        reclaim();
        final ProcessShare process = processOf(payload.send.session);
        final int heldCount = payload.pages.size() - 1;
        final boolean isOvertaking = 0 == heldCount && waitingCount > 0 && !payload.isWaiting;
        if (isOvertaking && process.overtakingCount > budgetCount / OVERTAKING_DIVISOR)
        {
            return false;
        }

        final int neededCount = furtherPages(payload.send.payloadLength);
        isWaiting(payload, neededCount - heldCount + reserve(payload, process) > budgetCount - usedCount);
        if (payload.isWaiting)
        {
            return false;
        }

        if (isOvertaking)
        {
            payload.isOvertaking = true;
            process.overtakingCount += neededCount;
        }
        final int count = furtherPages(length) - heldCount;
        for (int i = 0; i < count; i++)
        {
            addPage(payload);
        }
        usedCount += count;
        charge(payload.send.session, count);
        return true;
    }

    /** Whether a payload waits for pages. */
    public boolean isShort()
    {
        return waitingCount > 0;
    }

    /** A complete payload enters the ring. All its pages count for the budget, but no longer for its client. */
    public void handOver(final LargePayload payload)
    {
        reclaim();
        discharge(payload);
        usedCount++;
    }

    /** Return a payload that never reached the ring. */
    public void putBack(final LargePayload payload)
    {
        discharge(payload);
        usedCount -= payload.pages.size() - 1;
        recycle(payload);
    }

    /** Return a payload that came with an event. The sequencer only. */
    public void release(final LargePayload payload)
    {
        // Each hand-over empties the queue, so it holds at most the events of one ring.
        returned.offer(payload);
    }

    /** A session has ended, and has no payload any more. */
    public void onEnd(final ClientSession session)
    {
        if (null != session.process && 0 == --session.process.sessionCount)
        {
            processes.remove(session.process.name);
        }
        session.process = null;
    }

    private long reserve(final LargePayload payload, final ProcessShare process)
    {
        final User user = payload.send.session.user;
        final long heldCount = payload.pages.size() - 1;
        final long neededCount = furtherPages(payload.send.payloadLength);
        final long ofProcess = process.pageCount > heldCount ? process.pageCount - heldCount + neededCount : 0;
        final long ofUser = null != user && user.pageCount > heldCount ? user.pageCount - heldCount + neededCount : 0;

        return Math.min(neededCount / 2, budgetCount - neededCount) + Math.max(ofProcess, 2 * ofUser / 3);
    }

    private ProcessShare processOf(final ClientSession session)
    {
        if (null == session.process)
        {
            session.process = processes.computeIfAbsent(
                session.info.link().address() + " " + session.info.client().processId(), ProcessShare::new);
            session.process.sessionCount++;
        }
        return session.process;
    }

    private void charge(final ClientSession session, final int count)
    {
        session.process.pageCount += count;
        if (null != session.user)
        {
            session.user.pageCount += count;
        }
    }

    private void discharge(final LargePayload payload)
    {
        isWaiting(payload, false);
        if (payload.pages.size() > 1)
        {
            final ClientSession session = payload.send.session;
            charge(session, 1 - payload.pages.size());
            session.process.overtakingCount -= payload.isOvertaking ? furtherPages(payload.send.payloadLength) : 0;
            payload.isOvertaking = false;
        }
    }

    private void isWaiting(final LargePayload payload, final boolean isWaiting)
    {
        if (isWaiting != payload.isWaiting)
        {
            payload.isWaiting = isWaiting;
            waitingCount += isWaiting ? 1 : -1;
        }
    }

    private void reclaim()
    {
        LargePayload payload;
        while (null != (payload = returned.poll()))
        {
            usedCount -= payload.pages.size();
            recycle(payload);
        }
    }

    private void addPage(final LargePayload payload)
    {
        payload.pages.add(
            freePages.isEmpty() ? new UnsafeBuffer(ByteBuffer.allocateDirect(pageLength)) : freePages.pop());
    }

    private void recycle(final LargePayload payload)
    {
        for (int i = payload.pages.size() - 1; i >= 0; i--)
        {
            freePages.push(payload.pages.remove(i));
        }
        payload.send.session = null;
        freePayloads.push(payload);
    }

    /** The pages after the first one that so many bytes take. */
    private int furtherPages(final int length)
    {
        return Math.max(0, length - 1) / pageLength;
    }

    /** The pages of the budget that the sessions of one client process hold. */
    static final class ProcessShare
    {
        private final String name;
        private int sessionCount;
        private long pageCount;
        /** All pages that its overtaking payloads will take. */
        private long overtakingCount;

        private ProcessShare(final String name)
        {
            this.name = name;
        }
    }
}
