package io.perigee.client.internal.lowlatency.request;

import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.client.ReplyHandler;
import io.perigee.client.Requester;
import io.perigee.client.internal.lowlatency.session.Deadline;
import io.perigee.client.internal.lowlatency.session.PairedPublisher;
import io.perigee.client.internal.lowlatency.session.SendDrain;
import io.perigee.client.internal.shared.CompressedRecords;
import io.perigee.client.internal.shared.FaultReporter;
import io.perigee.client.internal.shared.Replies;
import io.perigee.client.internal.shared.ReplyInbox;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.NanoClock;

import java.time.Duration;
import java.util.function.BiFunction;

/**
 * A requester at the broker of its publisher. Its requests have consecutive ids and one timeout, so they are
 * acknowledged and expire in the order of their ids. A request is <i>open</i> from its first reply to its last, and has
 * no deadline then.
 */
public final class DefaultRequester extends PairedPublisher implements Requester
{
    private static final long MISSING = Long.MIN_VALUE;
    private static final float LOAD_FACTOR = 0.55f;

    /** Times count from the start. Of refused requests the value is the negative status. */
    private final Long2LongHashMap deadlinesNs = new Long2LongHashMap(4 * MAX_PENDING, LOAD_FACTOR, MISSING);
    private final LongHashSet open = new LongHashSet();
    private final StringBuilder idText = new StringBuilder();
    private final MessageHandler onReply = this::onReply;
    private final NanoClock clock;
    private final BiFunction<String, String, ReplyInbox> inboxes;
    private final String tag;
    private final String ttl;
    private final long timeoutNs;
    private final long startNs;
    /** Null until the publisher has connected. */
    private ReplyInbox inbox;
    /** That of the current poll. */
    private ReplyHandler handler;
    private long lastId;
    private long acknowledgedId;
    /** No earlier request is pending. */
    private long oldestId = 1;
    /** No refused request is earlier; the largest number while none is to be reported. */
    private long refusedId = Long.MAX_VALUE;
    private long droppedReplies;
    private int knownGaps;

    /**
     * @param inboxes opens one for the name of a broker and a tag.
     */
    public DefaultRequester(
        final ClientContext context,
        final Publisher publisher,
        final BiFunction<String, String, ReplyInbox> inboxes,
        final Duration timeout,
        final FaultReporter reporter)
    {
        super(context, publisher);
        this.clock = context.nanoClock();
        publisher.ackHandler(
            (sequence, count, status, queueId, queueOffset, position, recordLengthBytes) -> onAck(count, status));
        this.inboxes = inboxes;
        this.tag = Replies.tag(context);
        this.timeoutNs = Deadline.nanos(timeout);
        this.ttl = Long.toString(Duration.ofNanos(timeoutNs).toMillis());
        this.startNs = clock.nanoTime();
        guard.sender(this);
        guard.topics((topicId) -> Replies.TOPIC);
        guard.reporter(reporter.sample(this::fault, this::faultDetail));
    }

    @Override
    public long request(final int queueId, final DirectBuffer buffer, final int offset, final int length)
    {
        return offer(queueId, buffer, offset, length);
    }

    @Override
    public long request(final OutgoingMessage message)
    {
        return offer(message);
    }

    @Override
    protected long send(final OutgoingMessage message)
    {
        if (publisher.isClosed())
        {
            return Publisher.CLOSED;
        }
        if (null == inbox || !inbox.isStarted())
        {
            if (ErrorCode.OK != publisher.topic().refusal() || null != inbox && inbox.isDenied())
            {
                return Publisher.REFUSED;
            }
            return ErrorCode.TOPIC_NOT_FOUND == publisher.fault() ? Publisher.TOPIC_NOT_FOUND : Publisher.NOT_CONNECTED;
        }
        if (deadlinesNs.size() >= MAX_PENDING || open.size() >= MAX_OPEN)
        {
            return Publisher.BACK_PRESSURED;
        }

        final int propertiesLength = message.propertiesLength();
        idText.setLength(0);
        final long result = publisher.offer(message
            .property(MessageConst.PROPERTY_MESSAGE_REPLY_TO_CLIENT, tag)
            .property(MessageConst.PROPERTY_CORRELATION_ID, idText.append(lastId + 1))
            .property(MessageConst.PROPERTY_MESSAGE_TTL, ttl));
        message.truncateProperties(propertiesLength);
        if (result < 0)
        {
            return result;
        }
        deadlinesNs.put(++lastId, clock.nanoTime() - startNs + timeoutNs);
        return lastId;
    }

    @Override
    public int poll(final ReplyHandler replyHandler, final int limit)
    {
        final long outer = guard.enter();
        try
        {
            handler = replyHandler;
            guard.reporter().poll();
            final int workCount = pollSessions(limit);
            return publisher.isClosed() && !guard.isClientClosed() ?
                0 : workCount + reportRefused() + reportExpired() + reportMissed();
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public int pending()
    {
        return deadlinesNs.size() + open.size();
    }

    @Override
    public boolean abandon(final long requestId)
    {
        final long outer = guard.enter();
        try
        {
            return MISSING != deadlinesNs.remove(requestId) || open.remove(requestId);
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public long droppedReplies()
    {
        return droppedReplies;
    }

    @Override
    protected boolean isCompanionConnected()
    {
        return null != inbox && inbox.isConnected();
    }

    @Override
    protected ErrorCode companionFault()
    {
        return null == inbox ? ErrorCode.OK : inbox.fault();
    }

    @Override
    protected String companionFaultDetail()
    {
        return inbox.failure().getMessage();
    }

    @Override
    public void awaitConnected(final Duration timeout)
    {
        final Deadline deadline = new Deadline(context, timeout);
        publisher.awaitConnected(timeout);
        while (!isConnected())
        {
            deadline.idle(pollSessions(0));
            deadline.checkInterrupt();
            if (!isConnected() && (deadline.isOver() || null != inbox && inbox.isRefused()))
            {
                throw null != inbox && !inbox.isConnected() ?
                    inbox.failure() : new PerigeeException(ErrorCode.BROKER_UNREACHABLE, "");
            }
        }
    }

    @Override
    public int unanswered()
    {
        return deadlinesNs.isEmpty() ? 0 : publisher.inFlight();
    }

    @Override
    public int pollAnswers()
    {
        return guard.run(publisher::poll);
    }

    @Override
    public void endSends()
    {
        publisher.closeNow();
    }

    @Override
    public PerigeeException unreported()
    {
        ErrorCode code = ErrorCode.OUTCOME_UNKNOWN;
        int count = 0;
        for (long id = oldestId; id <= lastId; id++)
        {
            final long value = deadlinesNs.get(id);
            if (MISSING != value && (value < 0 || id > acknowledgedId))
            {
                code = value < 0 ? ErrorCode.of((int)-value) : ErrorCode.OUTCOME_UNKNOWN;
                count++;
            }
        }
        return SendDrain.failure(code, count, "requests to '" + publisher.topic().name() + "'");
    }

    @Override
    public void closeNow()
    {
        CloseHelper.closeAll(inbox, publisher::closeNow);
        guard.close();
    }

    private int pollSessions(final int limit)
    {
        if (publisher.isClosed())
        {
            return 0;
        }
        if (null == inbox && publisher.isConnected())
        {
            inbox = inboxes.apply(publisher.broker().name(), tag);
        }
        return (null == inbox ? 0 : inbox.poll(onReply, limit)) + publisher.poll();
    }

    private void onReply(final RecordView reply)
    {
        // The last reply must not hide that an earlier one is missing.
        reportMissed();
        final long id = Replies.requestId(reply);
        final boolean isFirst = MISSING != deadlinesNs.remove(id);
        if (!isFirst && !open.remove(id))
        {
            droppedReplies++;
        }
        else if (isFirst && !Replies.isFirst(reply))
        {
            handler.onFailure(id, ErrorCode.REPLY_MISSED);
        }
        else
        {
            if (!Replies.isLast(reply))
            {
                open.add(id);
            }
            guard.beginCallback("onReply", reply.topicId(), reply.queueId(), reply.queueOffset());
            handler.onReply(id, CompressedRecords.restoreOrKeep(reply, guard, false));
            guard.endCallback();
        }
    }

    /** Only notes refusals, because a wait for the connection has no handler. */
    private void onAck(final int count, final int status)
    {
        if (publisher.isClosed())
        {
            return;
        }
        final long firstId = acknowledgedId + 1;
        acknowledgedId += count;
        // With these a reply may still come.
        if (0 != status && ErrorCode.OUTCOME_UNKNOWN.status() != status &&
            ErrorCode.SLAVE_NOT_AVAILABLE.status() != status)
        {
            refusedId = Math.min(refusedId, firstId);
            for (long id = firstId; id <= acknowledgedId; id++)
            {
                deadlinesNs.replace(id, -status);
            }
        }
    }

    private int reportRefused()
    {
        int count = 0;
        while (refusedId <= acknowledgedId)
        {
            final long id = refusedId;
            final long value = deadlinesNs.get(id);
            refusedId = id < acknowledgedId ? id + 1 : Long.MAX_VALUE;
            if (MISSING != value && value < 0)
            {
                deadlinesNs.remove(id);
                handler.onFailure(id, ErrorCode.of((int)-value));
                count++;
            }
        }
        return count;
    }

    /** No timeout would end the open requests. */
    private int reportMissed()
    {
        final boolean isClientClosed = guard.isClientClosed();
        if (null == inbox || knownGaps == inbox.gapCount() && !isClientClosed)
        {
            return 0;
        }

        knownGaps = inbox.gapCount();
        final long[] ids = open.stream().mapToLong(Long::longValue).sorted().toArray();
        for (final long id : ids)
        {
            if (open.remove(id))
            {
                handler.onFailure(id, isClientClosed ? ErrorCode.CLIENT_CLOSED : ErrorCode.REPLY_MISSED);
            }
        }

        return ids.length;
    }

    private int reportExpired()
    {
        int count = 0;
        for (; oldestId <= lastId; oldestId++)
        {
            final long deadlineNs = deadlinesNs.get(oldestId);
            if (MISSING != deadlineNs)
            {
                final boolean isClientClosed = guard.isClientClosed();
                if (!isClientClosed && clock.nanoTime() - startNs < deadlineNs)
                {
                    break;
                }
                deadlinesNs.remove(oldestId);
                handler.onFailure(oldestId, isClientClosed ? ErrorCode.CLIENT_CLOSED : ErrorCode.NO_REPLY);
                count++;
            }
        }
        return count;
    }
}
