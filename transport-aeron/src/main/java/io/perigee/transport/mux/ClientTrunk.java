package io.perigee.transport.mux;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyDecoder;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.FrameHandler;
import io.perigee.transport.Lane;
import io.perigee.transport.Link;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import static io.perigee.transport.mux.TrunkLayout.HEADER_LENGTH;

/**
 * The client's end of a trunk. Any thread may poll it, and reads for all branches then.
 */
final class ClientTrunk implements FrameHandler
{
    static final long HELLO_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Time without an answer after which new branches get another trunk. */
    static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(2);
    /** Time without branches after which the trunk ends. */
    static final long UNUSED_NS = TimeUnit.SECONDS.toNanos(30);

    /** One poll empties the link, so that the frames of other branches do not hold back a branch that polls rarely. */
    private static final int FRAME_LIMIT = 8192;
    /** Bounds of the time for which the poll of one branch also counts for another one. */
    private static final long MIN_FRESH_NS = TimeUnit.MICROSECONDS.toNanos(50);
    private static final long MAX_FRESH_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    private final BrokerAddress address;
    private final Lane lane;
    private final ClientLink link;
    private final TrunkWriter writer;
    private final NanoClock clock;
    private final TrunkPolicy policy;
    private final AtomicInteger pollCount = new AtomicInteger();
    private final AtomicLong polledNs = new AtomicLong();
    private final AtomicBoolean isPolled = new AtomicBoolean();
    /** Each change replaces the map under the lock of this trunk, so that a look-up needs no lock. */
    private volatile Int2ObjectHashMap<ClientBranch> branches = new Int2ObjectHashMap<>();
    private int lastBranchId;
    private long lastUsedNs;
    private long nextHelloNs;
    private long askedNs;
    private boolean isAnswerDue;
    private boolean hasData;
    /** Whether frames of branches have arrived between the last two ticks. */
    private volatile boolean hasRecentData;
    private volatile int windowLength;
    private volatile boolean isSilent;
    private volatile boolean hasEnded;

    ClientTrunk(
        final BrokerAddress address,
        final Lane lane,
        final ClientLink link,
        final NanoClock clock,
        final TrunkPolicy policy)
    {
        this.address = address;
        this.lane = lane;
        this.link = link;
        this.writer = new TrunkWriter(link);
        this.clock = clock;
        this.policy = policy;
        this.lastUsedNs = clock.nanoTime();
        this.nextHelloNs = lastUsedNs + HELLO_INTERVAL_NS;
        writer.sayHello();
    }

    /** Whether a new branch belongs here. */
    boolean serves(final BrokerAddress otherAddress, final Lane otherLane)
    {
        return lane == otherLane && address.equals(otherAddress) && !isSilent && !link.isClosed() &&
            !link.isOutdated() && (!writer.isOpen() || link.isConnected());
    }

    TrunkPolicy policy()
    {
        return policy;
    }

    /** The receive window of each branch. */
    int windowLength()
    {
        return windowLength;
    }

    boolean isProgressing()
    {
        return link.isProgressing();
    }

    boolean hasRecentData()
    {
        return hasRecentData;
    }

    String target()
    {
        return link.target(address);
    }

    boolean hasEnded()
    {
        return hasEnded;
    }

    boolean isUnused()
    {
        return branches.isEmpty();
    }

    /** Returns null if the trunk takes no more branches. */
    ClientBranch tryOpen(final Runnable wake)
    {
        final ClientBranch branch;
        synchronized (this)
        {
            if (hasEnded || Integer.MAX_VALUE == lastBranchId)
            {
                return null;
            }
            branch = new ClientBranch(this, writer, ++lastBranchId, wake);
            final Int2ObjectHashMap<ClientBranch> more = new Int2ObjectHashMap<>(branches);
            more.put(branch.branchId(), branch);
            branches = more;
            windowLength = policy.windowLength(branches.size());
        }
        branch.getInLine();
        return branch;
    }

    void remove(final ClientBranch branch)
    {
        synchronized (this)
        {
            final Int2ObjectHashMap<ClientBranch> fewer = new Int2ObjectHashMap<>(branches);
            fewer.remove(branch.branchId());
            branches = fewer;
            windowLength = policy.windowLength(branches.size());
            lastUsedNs = clock.nanoTime();
            if (policy.outlivesBranches() || !branches.isEmpty())
            {
                return;
            }
            hasEnded = true;
        }
        link.close();
    }

    /**
     * Like {@link #poll()}, unless another caller has polled in the second half of the pause of this branch. A poll may
     * make system calls, so a thread with many branches must not make more of them when its rounds get longer.
     */
    int pollUnlessFresh(final ClientBranch branch)
    {
        final long nowNs = clock.nanoTime();
        final long freshNs = Math.max(MIN_FRESH_NS, Math.min(MAX_FRESH_NS, (nowNs - branch.polledNs) / 2));
        final int steps = branch.seenPollCount != pollCount.get() && nowNs - polledNs.get() < freshNs ? 0 : poll();
        branch.polledNs = nowNs;
        branch.seenPollCount = pollCount.get();
        return steps;
    }

    /**
     * Read and write for all branches, unless another thread does.
     *
     * @return steps that the link has made to connect.
     */
    int poll()
    {
        if (hasEnded || isPolled.get() || !isPolled.compareAndSet(false, true))
        {
            return 0;
        }
        try
        {
            return hasEnded ? 0 : exchange();
        }
        finally
        {
            isPolled.setRelease(false);
        }
    }

    /** End the trunk. No thread touches its memory after this. */
    void close()
    {
        writer.flush();
        end(ErrorCode.BROKER_UNREACHABLE, "the transport is closed");
        final long startNs = System.nanoTime();
        while ((isPolled.get() || !writer.tryTake()) && System.nanoTime() - startNs < CLOSE_TIMEOUT_NS)
        {
            Thread.yield();
        }
    }

    @Override
    public FrameAction onFrame(final Link from, final DirectBuffer buffer, final int offset, final int length)
    {
        final int type = TrunkLayout.type(buffer, offset, length);
        if (!writer.isOpen())
        {
            onFirstFrame(type, buffer, offset, length);
        }
        else if (0 == type)
        {
            end(ErrorCode.FRAME_INVALID, "the broker sent a frame that is not valid");
        }
        else if (TrunkLayout.HELLO != type)
        {
            hasData = true;
            onBranchFrame(type, buffer, offset, length);
        }
        return hasEnded ? FrameAction.BREAK : FrameAction.CONTINUE;
    }

    private int exchange()
    {
        final boolean wasOpen = writer.isOpen();
        final int workCount = link.poll(this, FRAME_LIMIT);
        writer.flush();
        if (workCount > 0)
        {
            isAnswerDue = false;
            if (isSilent)
            {
                isSilent = false;
            }
        }
        else if (link.isClosed())
        {
            end(link.fault(), link.explanation());
        }

        final long nowNs = clock.nanoTime();
        polledNs.setRelease(nowNs);
        pollCount.setRelease(pollCount.getPlain() + 1);
        if (nowNs - nextHelloNs >= 0)
        {
            nextHelloNs = nowNs + HELLO_INTERVAL_NS;
            onTick(nowNs);
        }
        return wasOpen ? 0 : workCount;
    }

    private void onTick(final long nowNs)
    {
        hasRecentData = hasData;
        hasData = false;
        if (!isAnswerDue)
        {
            isAnswerDue = true;
            askedNs = nowNs;
        }
        if (writer.isOpen())
        {
            writer.sayHello();
            writer.flush();
        }
        // A link that does not connect ends by itself.
        isSilent = nowNs - askedNs >= SILENCE_NS && (writer.isOpen() || link.isConnected());
        if (isSilent)
        {
            // Open sessions have their own timeouts.
            branches().stream().filter((branch) -> !branch.hasReceived()).forEach(this::abandon);
        }
        if (tryEndUnused(nowNs))
        {
            link.close();
        }
    }

    private void abandon(final ClientBranch branch)
    {
        branch.explain(ErrorCode.BROKER_UNREACHABLE, "the broker did not answer at " + target());
        branch.close();
        branch.wake();
    }

    private synchronized boolean tryEndUnused(final long nowNs)
    {
        final boolean isUnused = branches.isEmpty() && (isSilent || nowNs - lastUsedNs >= UNUSED_NS);
        hasEnded |= isUnused;
        return isUnused;
    }

    private void onFirstFrame(final int type, final DirectBuffer buffer, final int offset, final int length)
    {
        if (TrunkLayout.HELLO == type)
        {
            writer.open();
            branches().forEach(ClientBranch::wake);
        }
        else if (FrameGuard.INVALID != FrameGuard.check(buffer, offset, length) &&
            FrameGuard.hasLayoutOf(ErrorReplyDecoder.TEMPLATE_ID, buffer, offset, length))
        {
            // The broker refuses the link itself, as one that requires TLS does.
            final ErrorReplyDecoder error =
                new ErrorReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
            end(ErrorCode.of(error.status()), error.explanation());
        }
        else
        {
            end(ErrorCode.FRAME_INVALID, "the broker did not answer the Hello first");
        }
    }

    private void onBranchFrame(final int type, final DirectBuffer buffer, final int offset, final int length)
    {
        final ClientBranch branch = branches.get(TrunkLayout.branchId(buffer, offset));
        if (null == branch || branch.isClosedByPeer())
        {
            return;
        }
        switch (type)
        {
            case TrunkLayout.DATA -> onData(branch, buffer, offset + HEADER_LENGTH, length - HEADER_LENGTH);
            case TrunkLayout.CREDIT -> branch.onCredit(TrunkLayout.limit(buffer, offset));
            case TrunkLayout.CLOSE -> branch.end(ErrorCode.BROKER_UNREACHABLE, "the broker ended the connection");
            default -> reject();
        }
    }

    private void onData(final ClientBranch branch, final DirectBuffer buffer, final int offset, final int length)
    {
        if (branch.tryReceive(length))
        {
            branch.onFrame(buffer, offset, length);
        }
        else
        {
            reject();
        }
    }

    private void reject()
    {
        end(ErrorCode.FRAME_INVALID, "the broker sent a frame that is not allowed");
    }

    private void end(final ErrorCode code, final String why)
    {
        synchronized (this)
        {
            hasEnded = true;
        }
        branches().forEach((branch) -> branch.end(code, why));
        link.close();
    }

    private synchronized List<ClientBranch> branches()
    {
        final List<ClientBranch> copy = new ArrayList<>();
        branches.values().forEach(copy::add);
        return copy;
    }
}
