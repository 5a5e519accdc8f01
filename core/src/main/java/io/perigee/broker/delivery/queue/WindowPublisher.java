package io.perigee.broker.delivery.queue;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.Prefetch;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.pipeline.Position;
import io.perigee.protocol.DirectStartEncoder;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.WindowReplyEncoder;
import io.perigee.transport.Link;

import java.nio.charset.StandardCharsets;

/**
 * Offers the tail window to clients that read it themselves, and publishes how far they may read. The broker never
 * waits for such a client. Part of delivery.
 */
public final class WindowPublisher
{
    static final long NO_POSITION = -1;

    private static final byte[] NO_PATH = {};

    private final CommitLog log;
    private final Position dispatch;
    private final int windowLength;
    private final byte[] path;
    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final WindowReplyEncoder replyEncoder = new WindowReplyEncoder();
    private final DirectStartEncoder startEncoder = new DirectStartEncoder();
    /** 0 until a client gets the window. Nothing is published before, because a store can cause a page fault. */
    private long epoch;
    private long visiblePosition;

    public WindowPublisher(final BrokerContext ctx, final CommitLog log)
    {
        this.log = log;
        this.dispatch = ctx.positions().dispatch();
        this.windowLength = ctx.journal().get(JournalContext.SEGMENT_LENGTH);
        final byte[] name = ctx.journal().get(JournalContext.DIRECTORY).toAbsolutePath()
            .resolve(DirectoryLayout.WINDOW_FILE).toString().getBytes(StandardCharsets.UTF_8);
        this.path = name.length > FrameGuard.MAX_TEXT_LENGTH_BYTES ? NO_PATH : name;
    }

    /** Let direct readers read all that was dispatched. */
    int publish(final long dispatchPosition)
    {
        final long position = 0 == epoch ? visiblePosition : dispatchPosition;
        if (position == visiblePosition)
        {
            return 0;
        }
        visiblePosition = position;
        log.showInWindow(position);
        return 1;
    }

    /** A client asks for the window, or names the epoch of the one that it has mapped. */
    void onRequest(final Pass pass, final long mappedEpoch)
    {
        if (0 == mappedEpoch)
        {
            pass.insistsOnWindow = true;
            pass.window = pass.session.isLocal() ? Pass.Window.OFFERED : Pass.Window.NONE;
            pass.isWindowReplyDue = true;
            sendReply(pass);
        }
        else if (epoch == mappedEpoch && Pass.Window.OFFERED == pass.window)
        {
            pass.window = Pass.Window.MAPPED;
        }
    }

    /** Offer the window to a client that welcomes it, or withdraw it. */
    void offer(final Pass pass, final boolean isOffered)
    {
        pass.window = isOffered ? Pass.Window.OFFERED : Pass.Window.WELCOME;
        pass.isWindowReplyDue = true;
        sendReply(pass);
    }

    /** Send the reply if it is due, and there is room. */
    void sendReply(final Pass pass)
    {
        if (!pass.isWindowReplyDue)
        {
            return;
        }
        final DeliverySession session = pass.session;
        final Link link = session.link();
        final boolean isOffered = Pass.Window.OFFERED == pass.window || Pass.Window.MAPPED == pass.window;
        epoch = isOffered && 0 == epoch ? log.shareWindow() : epoch;
        final byte[] shownPath = isOffered ? path : NO_PATH;
        if (session.tryClaim(MessageHeaderEncoder.ENCODED_LENGTH + WindowReplyEncoder.BLOCK_LENGTH +
            WindowReplyEncoder.pathHeaderLength() + shownPath.length))
        {
            replyEncoder.wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), headerEncoder)
                .sessionId(session.id)
                .sequence(session.nextSendSequence++)
                .epoch(isOffered ? epoch : 0)
                .lengthBytes(windowLength)
                .putPath(shownPath, 0, shownPath.length);
            link.commit();
            pass.isWindowReplyDue = false;
        }
    }

    /** Whether a client has mapped the window. */
    boolean isReadable(final Pass pass)
    {
        return Pass.Window.MAPPED == pass.window;
    }

    /**
     * Position of the record with the next message of a pull, or of a record before it.
     *
     * @return {@link #NO_POSITION} unless that is in the newer half of the window.
     */
    long nextRecordPosition(final QueueCursor cursor, final long nowNs)
    {
        final long position = findNext(cursor, nowNs);
        return position < Math.max(log.windowPosition(), log.appendPosition() - windowLength / 2) ?
            NO_POSITION : position;
    }

    /** Tell the client that a pull is handed over; false if there is no room. */
    boolean trySendStart(final QueueCursor cursor, final long position)
    {
        final DeliverySession session = cursor.pull.session();
        if (!session.tryClaim(MessageHeaderEncoder.ENCODED_LENGTH + DirectStartEncoder.BLOCK_LENGTH))
        {
            return false;
        }

        final Link link = session.link();
        startEncoder.wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence++)
            .pullId(cursor.pull.id())
            .nextQueueOffset(cursor.nextOffset)
            .position(position);
        link.commit();
        return true;
    }

    private long findNext(final QueueCursor cursor, final long nowNs)
    {
        // Read first: the messages before this position are in their queues.
        final long dispatchPosition = dispatch.get();
        final ConsumeQueue queue = cursor.entries();
        if (cursor.nextOffset >= queue.maxOffset())
        {
            return RecordLayout.nextPosition(dispatchPosition, windowLength);
        }

        final boolean isInMemory =
            nowNs - cursor.pull.lastActivityNs < Prefetch.RESIDENT_NS || queue.isEntryInMemory(cursor.nextOffset);
        return isInMemory && ConsumeQueue.FOUND == queue.read(cursor.nextOffset, entry) && !entry.isLost() ?
            entry.recordPosition() : NO_POSITION;
    }
}
