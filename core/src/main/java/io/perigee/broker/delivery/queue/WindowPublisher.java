package io.perigee.broker.delivery.queue;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.Prefetch;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.metadata.RecordVersions;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.WindowLayout;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.pipeline.Position;
import io.perigee.protocol.DirectStartEncoder;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.WindowReplyEncoder;
import io.perigee.transport.Link;

import java.nio.charset.StandardCharsets;

/**
 * Hands pulls over to clients that read the tail window themselves, and publishes how far they may read. The broker
 * never waits for such a client. Part of delivery.
 */
public final class WindowPublisher
{
    private static final long NO_POSITION = -1;
    /** An older client would return its pulls at each packed batch record. */
    private static final int PACKED_SCHEMA_VERSION = 13;
    private static final byte[] NO_PATH = {};

    private final CommitLog log;
    private final Position dispatch;
    private final int windowLength;
    private final RecordVersions versions;
    private final byte[] path;
    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final WindowReplyEncoder replyEncoder = new WindowReplyEncoder();
    private final DirectStartEncoder startEncoder = new DirectStartEncoder();
    /** 0 until a client asks for the window. Nothing is published before, because a store can cause a page fault. */
    private long epoch;
    private long visiblePosition;

    public WindowPublisher(final BrokerContext ctx, final CommitLog log)
    {
        this.log = log;
        this.dispatch = ctx.positions().dispatch();
        this.windowLength = ctx.journal().get(JournalContext.SEGMENT_LENGTH);
        this.versions = ctx.versions();
        final byte[] name = ctx.journal().get(JournalContext.DIRECTORY).toAbsolutePath()
            .resolve(DirectoryLayout.WINDOW_FILE).toString().getBytes(StandardCharsets.UTF_8);
        this.path = name.length > FrameGuard.MAX_TEXT_LENGTH_BYTES ? NO_PATH : name;
    }

    /** Let direct readers read all that was dispatched. */
    public int publish()
    {
        final long position = 0 == epoch ? visiblePosition : dispatch.get();
        if (position == visiblePosition)
        {
            return 0;
        }
        visiblePosition = position;
        log.showInWindow(position);
        return 1;
    }

    /** A client asks for the window, or names the epoch of the one that it has mapped. */
    public void onWindowRequest(final DeliverySession session, final long mappedEpoch, final int schemaVersion)
    {
        session.readsPacked = schemaVersion >= PACKED_SCHEMA_VERSION;
        session.isWindowReplyDue = 0 == mappedEpoch;
        session.hasWindow = 0 != mappedEpoch && epoch == mappedEpoch && null == session.identity;
        sendWindowReply(session);
    }

    /** Send the reply if it is due, and there is room. */
    public void sendWindowReply(final DeliverySession session)
    {
        if (!session.isWindowReplyDue)
        {
            return;
        }
        final Link link = session.link();
        final boolean isLocal = session.isLocal();
        epoch = isLocal && 0 == epoch ? log.shareWindow() : epoch;
        final byte[] shownPath = isLocal ? path : NO_PATH;
        if (session.tryClaim(MessageHeaderEncoder.ENCODED_LENGTH + WindowReplyEncoder.BLOCK_LENGTH +
            WindowReplyEncoder.pathHeaderLength() + shownPath.length))
        {
            replyEncoder.wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), headerEncoder)
                .sessionId(session.id)
                .sequence(session.nextSendSequence++)
                .epoch(isLocal ? epoch : 0)
                .lengthBytes(windowLength)
                .recordVersion(versions.hasPackedRecords() ? WindowLayout.READER_VERSION :
                Math.min(versions.required(), WindowLayout.UNPACKED_READER_VERSION))
                .putPath(shownPath, 0, shownPath.length);
            link.commit();
            session.isWindowReplyDue = false;
        }
    }

    /**
     * Hand a pull over if its next message is in the newer half of the window. A pull first sends a record itself, so
     * that a client which returns it at once makes progress.
     *
     * @return whether the client reads on.
     */
    boolean tryHandOver(final QueueCursor cursor, final long nowNs)
    {
        final DeliverySession session = cursor.pull.session();
        if (!session.hasWindow || 0 == cursor.pull.sentBytes || 0 != cursor.pull.partOffset ||
            !session.readsPacked && versions.hasPackedRecords())
        {
            return false;
        }
        final long position = nextPosition(cursor, nowNs);
        if (position < Math.max(log.windowPosition(), log.appendPosition() - windowLength / 2) ||
            !session.tryClaim(MessageHeaderEncoder.ENCODED_LENGTH + DirectStartEncoder.BLOCK_LENGTH))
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
        cursor.pull.transition(PullSession.State.DIRECT, "the next messages are in the window");
        return true;
    }

    /** Position of the next message of a pull, or of a record before it. */
    private long nextPosition(final QueueCursor cursor, final long nowNs)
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
            entry.position() : NO_POSITION;
    }
}
