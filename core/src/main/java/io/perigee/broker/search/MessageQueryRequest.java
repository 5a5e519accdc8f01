package io.perigee.broker.search;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.request.Clients;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.broker.session.Rights;
import io.perigee.broker.timer.WaitingTimers;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.record.RecordTimes;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.MessageQueryDecoder;
import io.perigee.protocol.MessageQueryReplyEncoder;
import io.perigee.protocol.RecordSearch;
import io.perigee.protocol.RecordsReplyEncoder;
import io.perigee.transport.Link;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Searches for messages. Another agent does the search, so the answer may follow those of later requests. */
final class MessageQueryRequest extends Request
{
    private static final int HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH +
        MessageQueryReplyEncoder.BLOCK_LENGTH + MessageQueryReplyEncoder.MessagesEncoder.HEADER_SIZE;
    private static final int ROW_LENGTH = MessageQueryReplyEncoder.MessagesEncoder.sbeBlockLength();
    private static final int PART_HEADER_LENGTH =
        MessageHeaderEncoder.ENCODED_LENGTH + RecordsReplyEncoder.BLOCK_LENGTH + RecordsReplyEncoder.partHeaderLength();

    private final MessageQueryDecoder frame = new MessageQueryDecoder();
    private final SearchRequestPool searches;
    private final TopicTable topics;
    private final WaitingTimers.Source timers;
    private final RecordWriter writer;
    private final MessageQueryReplyEncoder reply = new MessageQueryReplyEncoder();
    /** Null if no further search may be open. */
    private SearchRequest search;
    private boolean findsRecords;
    private int topicId;
    private int sentRows;
    private int sentLength;

    MessageQueryRequest(
        final SearchRequestPool searches,
        final TopicTable topics,
        final WaitingTimers.Source timers,
        final RecordWriter writer)
    {
        super(MessageQueryDecoder.TEMPLATE_ID);
        this.searches = searches;
        this.topics = topics;
        this.timers = timers;
        this.writer = writer;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        search = searches.claim(session);
        if (null == search)
        {
            finish(ErrorCode.SEARCH_BUSY);
        }
        else
        {
            search.kind = frame.kind();
            search.topicId = frame.topicId();
            search.queueId = frame.queueId();
            search.maxCount = frame.maxCount();
            search.beginTimestampMs = frame.beginTimestampMs();
            search.endTimestampMs = frame.endTimestampMs();
            search.position = frame.position();
            search.keyLength = frame.getKey(search.key, 0, search.key.capacity());
            findsRecords = RecordSearch.isKind(search.kind);
            topicId = search.topicId;
        }

        return RequestKind.MESSAGE_QUERY;
    }

    @Override
    public String topicName()
    {
        return findsRecords ? topics.nameOf(topicId) : super.topicName();
    }

    @Override
    public boolean isAllowed(final Rights rights)
    {
        return findsRecords && null != topicName() ? rights.mayReadAll(topicName()) : super.isAllowed(rights);
    }

    /** No pull follows a search that finds records, so the checks of a pull apply here. */
    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        if (!findsRecords)
        {
            search.appendPosition = writer.appendPosition();
            search.nextStoreTimestampUs = server.writesLog() ?
                writer.storeTimestampUs() : writer.appender().lastStoreTimestampMs() * RecordTimes.US_PER_MS;
            return true;
        }

        final Topic topic = topics.byId(topicId);
        final ErrorCode readStatus = null == topic ? ErrorCode.TOPIC_NOT_FOUND : topic.queue(0).readStatus();
        if (ErrorCode.OK != readStatus)
        {
            return finish(readStatus);
        }
        if (RecordSearch.LAST_VALUE != search.kind && search.keyLength > RecordSearch.MAX_TEXT_LENGTH)
        {
            return finish(ErrorCode.REQUEST_INVALID);
        }

        search.records = new FoundRecords();
        if (RecordSearch.DELAYED == search.kind)
        {
            search.delayed = new DelayedScan(timers.open(topicId, search.beginTimestampMs, search.position), search);
        }
        return true;
    }

    @Override
    public void complete(final Clients clients)
    {
        if (findsRecords && ErrorCode.OK.status() != status)
        {
            search.release();
            search = null;
        }
        if (null == search)
        {
            clients.answer(this);
            return;
        }

        // Also without a session that waits for it, so that the search returns to its pool.
        searches.submit(search);
        clients.answerLater(this::send);
    }

    /** The answer to a search that was refused. */
    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        reply.wrapAndApplyHeader(buffer, 0, header)
            .status(status).remaining(0).cut(0).backlogBytes(0).ageMs(0).lastPosition(0).messagesCount(0);

        return reply.encodedLength();
    }

    private boolean send(final long nowNs)
    {
        final boolean isOver =
            SearchRequest.State.ANSWERED == search.state() && (!session.isReplying || sendFrames(nowNs));
        if (isOver)
        {
            search.release();
        }

        return isOver;
    }

    private boolean sendFrames(final long nowNs)
    {
        final boolean hasRecords = findsRecords && ErrorCode.OK.status() == search.status;
        do
        {
            if (!(hasRecords ? sendPart(search.records) : sendFrame()))
            {
                session.blockedSinceNs = 0 == session.blockedSinceNs ? nowNs : session.blockedSinceNs;
                return false;
            }
            session.lastSentNs = nowNs;
        }
        while (hasRecords ? sentLength < search.records.length : sentRows < search.rowCount);
        session.onAnswered(1);
        if (session.replies.isEmpty())
        {
            session.blockedSinceNs = 0;
        }

        return true;
    }

    private boolean sendPart(final FoundRecords records)
    {
        final Link link = session.link();
        final int length = Math.min(records.length - sentLength, link.maxFrameLengthBytes() - PART_HEADER_LENGTH);
        final RecordsReplyEncoder part = new RecordsReplyEncoder();
        if (!session.tryClaim(part, RecordsReplyEncoder.partHeaderLength() + length))
        {
            return false;
        }

        part.requestSequence(sequence)
            .nextDueTimestampMs(records.nextDueTimestampMs)
            .matchCount(records.matchCount)
            .remaining(records.length - sentLength - length)
            .putPart(records.rows, sentLength, length);
        session.commit();
        sentLength += length;

        return true;
    }

    private boolean sendFrame()
    {
        final Link link = session.link();
        final int first = sentRows;
        final int rows = Math.min(
            search.rowCount - first, (link.maxFrameLengthBytes() - HEADER_LENGTH) / ROW_LENGTH);
        if (!session.tryClaim(reply, MessageQueryReplyEncoder.MessagesEncoder.HEADER_SIZE + rows * ROW_LENGTH))
        {
            return false;
        }

        final MessageQueryReplyEncoder.MessagesEncoder messages = reply.requestSequence(sequence)
            .status(search.status)
            .remaining(search.rowCount - first - rows)
            .cut(search.isCut ? 1 : 0)
            .backlogBytes(search.backlogBytes)
            .ageMs(search.ageMs)
            .lastPosition(search.lastPosition)
            .messagesCount(rows);
        for (int row = first; row < first + rows; row++)
        {
            messages.next()
                .position(search.position(row))
                .queueOffset(search.queueOffset(row))
                .storeTimestampUs(search.storeTimestampUs(row))
                .topicId(search.topicId(row))
                .queueId(search.queueId(row));
        }
        session.commit();
        sentRows = first + rows;

        return true;
    }
}
