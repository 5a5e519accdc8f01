package io.perigee.broker.request;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.session.PageShare;
import io.perigee.journal.record.BatchLayout;
import io.perigee.protocol.ClientName;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;

/**
 * The memory for sends that come in parts. A payload takes pages as its bytes arrive. Its first page is always granted,
 * so a message that fits a run never waits. Further pages come from one budget:
 * <ol>
 * <li>A page is granted only if all missing pages of the payload are free, and half of its length besides, which is
 *     left for shorter messages.
 * <li>A payload <em>starts</em> with its second page. If its process has started others, they must together fit half of
 *     the pages that other processes leave, and likewise for its user. The only payload of a process may take its
 *     user up to three fifths, so that a user's slow hosts do not stop its fast ones.
 * <li>While a payload waits, a process that competes with it starts others only until they exceed an eighth of the
 *     budget, so that a stream of shorter messages does not starve it. If it waits only for its shares, just its own
 *     process and user compete with it.
 * </ol>
 * Invariants:
 * <ul>
 * <li>The payload that got the last page can be finished while all others stand still, so they never deadlock.
 * <li>Pages are allocated at their first use, and kept.
 * </ul>
 * Belongs to ingress, except for {@link #release} and {@link #isShort}.
 */
public final class LargePayloadPool
{
    private static final int OVERTAKING_DIVISOR = 8;
    private static final int SHARE_TENTHS = 5;
    private static final int ONLY_PAYLOAD_TENTHS = 6;

    private final OneToOneConcurrentArrayQueue<LargePayload> returned;
    private final ArrayDeque<LargePayload> freePayloads = new ArrayDeque<>();
    private final ArrayDeque<UnsafeBuffer> freePages = new ArrayDeque<>();
    private final HashMap<String, ProcessShare> processes = new HashMap<>();
    private final int pageLength;
    private final long budgetCount;
    private long usedCount;
    /** Payloads that wait for the budget. */
    private volatile int waitingCount;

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
        final int heldCount = payload.pages.size() - 1;
        final int neededCount = furtherPages(payload.send.payloadLength);
        final long roomCount = budgetCount - usedCount - Math.min(neededCount / 2, budgetCount - neededCount);
        if (0 == heldCount)
        {
            if (!tryStart(payload, neededCount, roomCount))
            {
                return false;
            }
        }
        else if (waits(payload, neededCount - heldCount > roomCount ? Wait.BUDGET : Wait.NONE))
        {
            return false;
        }

        final int count = furtherPages(length) - heldCount;
        for (int i = 0; i < count; i++)
        {
            addPage(payload);
        }
        usedCount += count;
        charge(payload.send.session, count, 0);
        return true;
    }

    /** Whether a payload waits for pages that the budget lacks, and not only for its shares. */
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

    private boolean tryStart(final LargePayload payload, final int neededCount, final long roomCount)
    {
        final ClientSession session = payload.send.session;
        final ProcessShare process = processOf(session);
        final int ownCount = Wait.SHARE == payload.wait ? 1 : 0;
        final boolean isOvertaking = waitingCount > (Wait.BUDGET == payload.wait ? 1 : 0) ||
            process.waitingCount > ownCount || null != session.user && session.user.pages.waitingCount > ownCount;
        if (isOvertaking && process.overtakingCount > budgetCount / OVERTAKING_DIVISOR)
        {
            return false;
        }

        final int userTenths = 0 == process.announcedCount ? ONLY_PAYLOAD_TENTHS : SHARE_TENTHS;
        final boolean fitsShares = fitsShare(process, SHARE_TENTHS, neededCount, roomCount) &&
            (null == session.user || fitsShare(session.user.pages, userTenths, neededCount, roomCount));
        if (waits(payload, neededCount > roomCount ? Wait.BUDGET : fitsShares ? Wait.NONE : Wait.SHARE))
        {
            return false;
        }

        payload.isOvertaking = isOvertaking;
        process.overtakingCount += isOvertaking ? neededCount : 0;
        charge(session, 0, neededCount);
        return true;
    }

    private static boolean fitsShare(
        final PageShare share, final int tenths, final int neededCount, final long roomCount)
    {
        return 0 == share.announcedCount ||
            10 * (share.announcedCount + neededCount) <= tenths * (roomCount + share.heldCount);
    }

    private ProcessShare processOf(final ClientSession session)
    {
        if (null == session.process)
        {
            // Containers behind one NAT have the same address, and often the same process id.
            final ClientName client = session.info.client();
            session.process = processes.computeIfAbsent(session.info.link().address() + " " + client.host() + " " +
                client.processId() + " " + client.user(), ProcessShare::new);
            session.process.sessionCount++;
        }
        return session.process;
    }

    private static void charge(final ClientSession session, final int heldCount, final int announcedCount)
    {
        session.process.heldCount += heldCount;
        session.process.announcedCount += announcedCount;
        if (null != session.user)
        {
            session.user.pages.heldCount += heldCount;
            session.user.pages.announcedCount += announcedCount;
        }
    }

    private void discharge(final LargePayload payload)
    {
        waits(payload, Wait.NONE);
        if (payload.pages.size() > 1)
        {
            final ClientSession session = payload.send.session;
            final int neededCount = furtherPages(payload.send.payloadLength);
            charge(session, 1 - payload.pages.size(), -neededCount);
            session.process.overtakingCount -= payload.isOvertaking ? neededCount : 0;
        }
    }

    /** Note what a payload waits for. Returns whether it waits. */
    private boolean waits(final LargePayload payload, final Wait wait)
    {
        if (wait != payload.wait)
        {
            countWaiting(payload, -1);
            payload.wait = wait;
            countWaiting(payload, 1);
        }
        return Wait.NONE != wait;
    }

    private void countWaiting(final LargePayload payload, final int added)
    {
        final ClientSession session = payload.send.session;
        if (Wait.BUDGET == payload.wait)
        {
            waitingCount += added;
        }
        else if (Wait.SHARE == payload.wait)
        {
            session.process.waitingCount += added;
            if (null != session.user)
            {
                session.user.pages.waitingCount += added;
            }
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

    /** What has refused the next page of a payload. */
    enum Wait
    {
        NONE, SHARE, BUDGET
    }

    /** The share of the sessions of one client process. */
    static final class ProcessShare extends PageShare
    {
        private final String name;
        private int sessionCount;
        /** All pages that its overtaking payloads will take. */
        private long overtakingCount;

        private ProcessShare(final String name)
        {
            this.name = name;
        }
    }
}
