package io.perigee.broker.delivery.keys;

import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.queue.CursorSource;
import io.perigee.broker.delivery.queue.QueueCursor;
import io.perigee.broker.delivery.queue.QueuePulls;
import io.perigee.broker.session.SessionReceiver;
import io.perigee.broker.watch.SessionList;
import io.perigee.broker.watch.WatchLists;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PullDecoder;
import io.perigee.protocol.WatchDecoder;
import io.perigee.protocol.WatchReplyEncoder;
import io.perigee.protocol.watch.KeyPattern;
import io.perigee.protocol.watch.WatchAction;
import io.perigee.protocol.watch.WatchList;
import io.perigee.transport.FrameAction;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntHashSet;

import java.nio.charset.StandardCharsets;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * Receives the watch lists of sessions and their changes, replies, and gives pulls the lists that they name. A change
 * is accepted or refused as a whole. Part of delivery.
 */
public final class WatchAdapter
{
    /** After a part with more patterns, the other sessions have their turn. */
    private static final int PATTERNS_PER_TURN = 16;

    /** The change that a session is sending. */
    private static final class Change
    {
        private final int listId;
        private final int number;
        private final int action;
        private ErrorCode status = ErrorCode.OK;
        private String explanation = "";
        private boolean isReceived;

        private Change(final WatchDecoder first)
        {
            listId = first.listId();
            number = first.number();
            action = first.action();
        }

        private boolean isDefinition()
        {
            return WatchAction.DEFINE_KEYS == action || WatchAction.DEFINE_TAGS == action;
        }

        private void refuse(final ErrorCode newStatus, final String newExplanation)
        {
            status = newStatus;
            explanation = newExplanation;
        }
    }

    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final WatchDecoder part = new WatchDecoder();
    private final WatchReplyEncoder reply = new WatchReplyEncoder();
    private final WatchLists lists;
    private final Map<DeliverySession, Change> changes = new IdentityHashMap<>();
    private final QueuePulls pulls;
    private final WatchReader reader;
    private final SessionReceiver<DeliverySession> receiver;
    /** Steps of rollbacks in this cycle. The transport does not count a frame that stays. */
    private int rollbackCount;

    public WatchAdapter(
        final WatchLists lists,
        final QueuePulls pulls,
        final WatchReader reader,
        final SessionReceiver<DeliverySession> receiver)
    {
        this.reader = reader;
        this.receiver = receiver;
        this.lists = lists;
        this.pulls = pulls;
    }

    /** The last part of a change stays with the transport until it is answered. */
    public FrameAction onPart(final DeliverySession session, final DirectBuffer buffer, final int offset)
    {
        part.wrapAndApplyHeader(buffer, offset, headerDecoder);
        if (WatchAction.DROP == part.action())
        {
            lists.release(session.lists.remove(part.listId()));
            return FrameAction.CONTINUE;
        }
        final Change change = changes.containsKey(session) ? changes.get(session) : begin(session);
        if (change.listId != part.listId() || change.number != part.number() || change.action != part.action())
        {
            receiver.end(session, ErrorCode.REQUEST_INVALID);
            return FrameAction.CONTINUE;
        }

        final boolean isLast = 1 == part.isLast();
        final WatchDecoder.PatternsDecoder patterns = part.patterns();
        while (!change.isReceived && ErrorCode.OK == change.status && patterns.hasNext())
        {
            onPattern(session, change, patterns.next().value(), patterns.pattern());
        }
        change.isReceived = isLast;

        return isLast && !tryFinish(session, change) ? FrameAction.ABORT :
            patterns.count() > PATTERNS_PER_TURN ? FrameAction.BREAK : FrameAction.CONTINUE;
    }

    /** Let a new pull select by the lists or the tags of its frame, or end it. */
    public void open(final QueueCursor cursor, final PullDecoder frame, final PullDecoder.TagHashesDecoder rows)
    {
        if (cursor.pull.isOver())
        {
            return;
        }
        final IntHashSet tagHashes = tagHashes(rows);
        final SessionList keys = named(cursor, frame.keyListId(), false);
        final SessionList tags = named(cursor, frame.tagListId(), true);
        cursor.wantsAll = 0 == (frame.keyListId() | frame.tagListId() | frame.startedNumber()) && null == tagHashes;
        if (!fits(frame, keys, tags) || null != tags && null != tagHashes)
        {
            cursor.pull.end(ErrorCode.REQUEST_INVALID);
        }
        else if (null != keys || null != tags || null != tagHashes)
        {
            final SessionList unnamed =
                null == tagHashes ? null : lists.share(cursor.queue.topicId(), tagHashes, cursor.pull.session().user);
            pulls.select(cursor, keys, null == tags ? unnamed : tags);
            if (null != keys)
            {
                cursor.changes = new WatchPull(cursor, frame, reader);
            }
            lists.release(unnamed);
        }
    }

    public int doWork()
    {
        final int workCount = rollbackCount + lists.doWork();
        rollbackCount = 0;

        return workCount;
    }

    /** A session is over. */
    public void remove(final DeliverySession session)
    {
        session.lists.values().forEach(lists::release);
        session.lists.clear();
        endChange(session);
    }

    private void endChange(final DeliverySession session)
    {
        lists.release(session.changedList);
        session.changedList = null;
        changes.remove(session);
    }

    /** Null for all tags. No message has a hash of more than 32 bits. */
    private static IntHashSet tagHashes(final PullDecoder.TagHashesDecoder tags)
    {
        final IntHashSet hashes = 0 == tags.count() ? null : new IntHashSet();
        while (tags.hasNext())
        {
            final long hash = tags.next().tagHash();
            if ((int)hash == hash)
            {
                hashes.add((int)hash);
            }
        }

        return hashes;
    }

    /** Whether the lists of a pull were found, and its keys can have led to the numbers of the client. */
    private static boolean fits(final PullDecoder frame, final SessionList keys, final SessionList tags)
    {
        final boolean areInOrder = 0 <= frame.completeNumber() && frame.completeNumber() <= frame.appliedNumber() &&
            frame.appliedNumber() <= frame.startedNumber();
        return (0 == frame.tagListId() || null != tags) &&
            (0 == frame.keyListId() || null != keys && areInOrder && frame.startedNumber() <= keys.number());
    }

    private static SessionList named(final QueueCursor cursor, final int listId, final boolean hasTags)
    {
        final SessionList list = cursor.pull.session().lists.get(listId);
        return null != list && hasTags == list.hasTags() && cursor.queue.topicId() == list.topicId() ? list : null;
    }

    private Change begin(final DeliverySession session)
    {
        final Change change = new Change(part);
        final SessionList known = session.lists.get(change.listId);
        changes.put(session, change);
        if (change.listId <= 0 || change.number <= 0 || WatchList.NEVER == change.number ||
            change.action < 0 || change.action > WatchAction.DROP)
        {
            change.refuse(ErrorCode.REQUEST_INVALID, "the id, number or action of the change is out of range");
        }
        else if (change.isDefinition())
        {
            define(session, change);
        }
        else if (null == known || known.hasTags() || change.number <= known.number())
        {
            change.refuse(ErrorCode.REQUEST_INVALID, "the session has no list of keys with this id and a lower number");
        }
        else
        {
            session.changedList = lists.retain(known);
        }

        return change;
    }

    private void define(final DeliverySession session, final Change change)
    {
        final ErrorCode status = session.admitWatch(part.topicId());
        if (ErrorCode.OK != status)
        {
            change.refuse(status, "a watch list needs the right to read its topic");
            return;
        }

        session.changedList = lists.create(part.topicId(), WatchAction.DEFINE_TAGS == change.action, session.user);
        if (null == session.changedList)
        {
            change.refuse(ErrorCode.TOO_MANY_PATTERNS, lists.limit(null, session.user));
        }
    }

    private void onPattern(final DeliverySession session, final Change change, final int value, final String text)
    {
        final SessionList list = session.changedList;
        final String defect = list.hasTags() ? null : KeyPattern.defect(text);
        final int since = change.isDefinition() ? Math.min(value, change.number) : change.number;
        if (WatchAction.REMOVE == change.action)
        {
            if (null == defect)
            {
                lists.remove(list, KeyPattern.parse(text));
            }
        }
        else if (null != defect)
        {
            change.refuse(ErrorCode.PATTERN_INVALID, defect);
        }
        else if (list.hasTags() ?
            !lists.tryAddTag(list, value) : !lists.tryAdd(list, KeyPattern.parse(text), since, change.number))
        {
            change.refuse(ErrorCode.TOO_MANY_PATTERNS, lists.limit(list, session.user));
        }
    }

    private void commit(final DeliverySession session, final Change change)
    {
        session.changedList.commit(change.number);
        if (change.isDefinition())
        {
            lists.release(session.lists.put(change.listId, lists.retain(session.changedList)));
            return;
        }

        for (final PullSession pull : session.pulls.values())
        {
            if (!pull.isOver() && pull.source() instanceof final CursorSource source &&
                session.changedList == source.cursor.selection.keys())
            {
                source.cursor.changes.onKeysChanged();
                pulls.scheduler.interrupt(pull, "its keys have changed");
            }
        }
    }

    private boolean tryFinish(final DeliverySession session, final Change change)
    {
        final boolean isAccepted = ErrorCode.OK == change.status;
        if (!isAccepted && !change.isDefinition() && null != session.changedList &&
            !lists.rollBack(session.changedList))
        {
            rollbackCount++;
            return false;
        }
        final byte[] explanation = change.explanation.getBytes(StandardCharsets.UTF_8);
        if (!session.tryClaim(reply, WatchReplyEncoder.explanationHeaderLength() + explanation.length))
        {
            return false;
        }

        reply.listId(change.listId)
            .number(change.number)
            .status(change.status.status())
            .putExplanation(explanation, 0, explanation.length);
        session.commit();
        if (isAccepted)
        {
            commit(session, change);
        }
        endChange(session);

        return true;
    }
}
