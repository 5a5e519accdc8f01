package io.perigee.transport.mux;

import io.perigee.protocol.ErrorCode;
import io.perigee.transport.AcceptorHandler;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Link;
import io.perigee.transport.LinkAcceptor;
import io.perigee.transport.TransportException;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.concurrent.TimeUnit;

import static io.perigee.transport.mux.TrunkLayout.HEADER_LENGTH;

/**
 * The server's end of trunks. The first frame of a link decides whether it is a trunk or a plain link, which passes
 * through. Frames of a branch are delivered in place; only those that the handler leaves go into its backlog.
 */
public final class MuxAcceptor implements LinkAcceptor, AcceptorHandler
{
    /** Silence after which a link without branches ends. Branches end by the timeouts of their sessions. */
    static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int WINDOW_LENGTH = 128 * 1024;

    private final LinkAcceptor acceptor;
    private final int maxBranches;
    private final NanoClock clock;
    private final ErrorHandler errorHandler;
    /** With the links that have sent no frame yet. */
    private final ArrayList<Trunk> trunks = new ArrayList<>();
    private final ArrayList<ServerBranch> branches = new ArrayList<>();
    private final ArrayList<ServerBranch> backlogged = new ArrayList<>();
    private volatile boolean isAnyClosed;
    private AcceptorHandler handler;
    private long nextCheckNs;
    private int nextBacklog;

    /**
     * @param acceptor     which is closed with this one.
     * @param errorHandler receives the errors that end a branch or a trunk.
     */
    public MuxAcceptor(
        final LinkAcceptor acceptor, final int maxBranches, final NanoClock clock, final ErrorHandler errorHandler)
    {
        this.acceptor = acceptor;
        this.maxBranches = maxBranches;
        this.clock = clock;
        this.errorHandler = errorHandler;
        this.nextCheckNs = clock.nanoTime();
    }

    @Override
    public int poll(final AcceptorHandler newHandler, final int frameLimit)
    {
        if (handler != newHandler)
        {
            handler = newHandler;
        }
        // Half of the limit at most, so that backlogs do not starve the other links.
        int workCount = backlogged.isEmpty() ? 0 : deliverBacklogs((frameLimit + 1) / 2);
        workCount += acceptor.poll(this, frameLimit - workCount);
        workCount += isAnyClosed ? removeClosed() : 0;
        if (!trunks.isEmpty())
        {
            serveTrunks();
        }
        return workCount;
    }

    @Override
    public void close()
    {
        branches.forEach(ServerBranch::close);
        acceptor.close();
    }

    @Override
    public void onLinkOpened(final Link link)
    {
        final Trunk trunk = new Trunk(link, clock.nanoTime());
        link.attachment(trunk);
        trunks.add(trunk);
    }

    @Override
    public void onLinkClosed(final Link link)
    {
        if (link.attachment() instanceof Trunk trunk)
        {
            trunks.remove(trunk);
            for (final ServerBranch branch : trunk.branches.values())
            {
                branch.onClosedByPeer();
                branch.close();
            }
        }
        else
        {
            handler.onLinkClosed(link);
        }
    }

    @Override
    public FrameAction onFrame(final Link link, final DirectBuffer buffer, final int offset, final int length)
    {
        if (!(link.attachment() instanceof Trunk trunk))
        {
            return handler.onFrame(link, buffer, offset, length);
        }

        final int type = TrunkLayout.type(buffer, offset, length);
        trunk.hasReceived = true;
        if (TrunkLayout.HELLO == type)
        {
            trunk.writer.open();
            trunk.writer.sayHello();
            return FrameAction.CONTINUE;
        }
        if (trunk.writer.isOpen())
        {
            return 0 != type ? onBranchFrame(trunk, type, buffer, offset, length) : reject(link);
        }

        trunks.remove(trunk);
        link.attachment(null);
        handler.onLinkOpened(link);
        return handler.onFrame(link, buffer, offset, length);
    }

    private FrameAction onBranchFrame(
        final Trunk trunk, final int type, final DirectBuffer buffer, final int offset, final int length)
    {
        final int branchId = TrunkLayout.branchId(buffer, offset);
        final ServerBranch branch = trunk.branches.get(branchId);
        if (TrunkLayout.OPEN == type)
        {
            return null == branch ? open(trunk, branchId) : reject(trunk.writer.link());
        }
        if (null == branch || branch.isClosed() || branch.isClosedByPeer())
        {
            return FrameAction.CONTINUE;
        }
        if (TrunkLayout.DATA == type)
        {
            return branch.tryReceive(length - HEADER_LENGTH) ?
                onData(branch, buffer, offset + HEADER_LENGTH, length - HEADER_LENGTH) : reject(trunk.writer.link());
        }
        if (TrunkLayout.CREDIT == type)
        {
            branch.onCredit(TrunkLayout.limit(buffer, offset));
        }
        else
        {
            branch.onClosedByPeer();
            branch.closeIfDrained();
        }
        return FrameAction.CONTINUE;
    }

    private FrameAction onData(final ServerBranch branch, final DirectBuffer buffer, final int offset, final int length)
    {
        if (branch.backlog.isEmpty())
        {
            final FrameAction action = branch.deliver(handler, buffer, offset, length);
            if (FrameAction.ABORT != action)
            {
                return action;
            }
            backlogged.add(branch);
        }
        branch.backlog.add(buffer, offset, length);
        return FrameAction.CONTINUE;
    }

    /** A branch beyond the limit gets no answer, like a link: the broker's limit of sessions is lower. */
    private FrameAction open(final Trunk trunk, final int branchId)
    {
        if (isAnyClosed && branches.size() >= maxBranches)
        {
            removeClosed(); // The refused branches of one user must not take the places of others.
        }
        if (branches.size() < maxBranches)
        {
            final ServerBranch branch = new ServerBranch(trunk, branchId);
            trunk.branches.put(branchId, branch);
            branches.add(branch);
            handler.onLinkOpened(branch);
        }
        return FrameAction.CONTINUE;
    }

    private FrameAction reject(final Link link)
    {
        link.close();
        errorHandler.onError(
            new TransportException(ErrorCode.FRAME_INVALID, "a client broke the rules of a shared connection"));
        return FrameAction.BREAK;
    }

    private int deliverBacklogs(final int frameLimit)
    {
        int count = 0;
        for (int turns = backlogged.size(); turns > 0 && count < frameLimit; turns--)
        {
            nextBacklog = nextBacklog < backlogged.size() ? nextBacklog : 0;
            final ServerBranch branch = backlogged.get(nextBacklog);
            count += branch.deliverBacklog(handler, frameLimit - count);
            if (branch.backlog.isEmpty() || branch.isClosed())
            {
                backlogged.remove(nextBacklog);
                branch.closeIfDrained();
            }
            else
            {
                nextBacklog++;
            }
        }
        return count;
    }

    private int removeClosed()
    {
        isAnyClosed = false;
        int count = 0;
        for (int i = branches.size() - 1; i >= 0; i--)
        {
            final ServerBranch branch = branches.get(i);
            if (branch.isClosed())
            {
                branches.remove(i);
                branch.trunk.branches.remove(branch.branchId());
                count++;
                try
                {
                    handler.onLinkClosed(branch);
                }
                catch (final RuntimeException ex)
                {
                    errorHandler.onError(ex);
                }
            }
        }
        limitLines();
        return count;
    }

    /** A removed branch stays in the line of its trunk, with its buffers, until the client reads. */
    private void limitLines()
    {
        Trunk worst = null;
        int total = 0;
        for (int i = 0; i < trunks.size(); i++)
        {
            final Trunk trunk = trunks.get(i);
            total += trunk.removedInLine();
            worst = null == worst || trunk.removedInLine() > worst.removedInLine() ? trunk : worst;
        }
        if (total > maxBranches)
        {
            reject(worst.writer.link());
        }
    }

    private void serveTrunks()
    {
        final long nowNs = clock.nanoTime();
        final boolean isCheckDue = nowNs - nextCheckNs >= 0;
        nextCheckNs = isCheckDue ? nowNs + CHECK_INTERVAL_NS : nextCheckNs;
        for (int i = 0; i < trunks.size(); i++)
        {
            final Trunk trunk = trunks.get(i);
            trunk.writer.flush();
            if (isCheckDue)
            {
                trunk.closeIfSilent(nowNs);
                trunk.closeIfUnused(trunks.size() > maxBranches / 2);
            }
        }
    }

    private static final class Trunk
    {
        private final TrunkWriter writer;
        private final Int2ObjectHashMap<ServerBranch> branches = new Int2ObjectHashMap<>();
        private boolean hasReceived;
        private boolean wasUnused;
        private long lastAliveNs;

        Trunk(final Link link, final long nowNs)
        {
            this.writer = new TrunkWriter(link);
            this.lastAliveNs = nowNs;
        }

        /** A lower bound. */
        int removedInLine()
        {
            return writer.link().isClosed() ? 0 : Math.max(0, writer.lineLength() - branches.size());
        }

        /** Quotas count sessions, so a user's trunks without any must not keep the links that others need. */
        void closeIfUnused(final boolean areLinksScarce)
        {
            if (areLinksScarce && wasUnused && branches.isEmpty() && null != writer.link().identity())
            {
                writer.link().close();
            }
            wasUnused = branches.isEmpty();
        }

        void closeIfSilent(final long nowNs)
        {
            if (hasReceived || writer.link().hasUnread())
            {
                hasReceived = false;
                lastAliveNs = nowNs;
            }
            else if (branches.isEmpty() && nowNs - lastAliveNs >= SILENCE_NS)
            {
                writer.link().close();
            }
        }
    }

    private final class ServerBranch extends Branch
    {
        private final Trunk trunk;

        ServerBranch(final Trunk trunk, final int branchId)
        {
            super(trunk.writer, branchId, new Backlog(false), true);
            this.trunk = trunk;
        }

        /** An unread frame of the trunk may be one of this branch. */
        @Override
        public boolean hasUnread()
        {
            return !backlog.isEmpty() || !isClosed() && trunk.writer.link().hasUnread();
        }

        @Override
        int windowLength()
        {
            return WINDOW_LENGTH;
        }

        @Override
        void onClosed()
        {
            isAnyClosed = true;
        }

        @Override
        void onHandlerFailure(final Throwable failure)
        {
            errorHandler.onError(failure);
        }

        void closeIfDrained()
        {
            if (isClosedByPeer() && backlog.isEmpty())
            {
                close();
            }
        }
    }
}
