package io.perigee.broker.delivery.queue;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.WindowReplyEncoder;

import java.nio.charset.StandardCharsets;

/**
 * Offers the tail window to clients that read it themselves, and publishes how far they may read. The broker never
 * waits for such a client. Part of delivery.
 */
final class WindowPublisher
{
    private static final byte[] NO_PATH = {};

    private final CommitLog log;
    private final int windowLength;
    private final byte[] path;
    private final WindowReplyEncoder replyEncoder = new WindowReplyEncoder();
    /** 0 until a client gets the window. Nothing is published before, because a store can cause a page fault. */
    private long epoch;
    private long visiblePosition;

    WindowPublisher(final BrokerContext ctx, final CommitLog log)
    {
        this.log = log;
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

    /** Name the window to a session, or tell it that it cannot have it. Returns false if there is no room. */
    boolean trySendOffer(final DeliverySession session)
    {
        final boolean isOffered = session.isLocal();
        epoch = isOffered && 0 == epoch ? log.shareWindow() : epoch;
        final byte[] shownPath = isOffered ? path : NO_PATH;
        if (!session.tryClaim(replyEncoder, WindowReplyEncoder.pathHeaderLength() + shownPath.length))
        {
            return false;
        }
        replyEncoder.epoch(isOffered ? epoch : 0)
            .lengthBytes(windowLength)
            .putPath(shownPath, 0, shownPath.length);
        session.commit();
        return true;
    }

    /** A reader that starts here or later has time before the broker overwrites its records. */
    long newerHalfPosition()
    {
        return Math.max(log.windowPosition(), log.appendPosition() - windowLength / 2);
    }
}
