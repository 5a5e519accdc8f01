package io.perigee.broker.search;

import io.perigee.broker.request.Clients;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.MessageQueryDecoder;
import io.perigee.protocol.MessageQueryReplyEncoder;
import io.perigee.transport.Link;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Searches for messages. Housekeeping does the search, so the answer may follow those of later requests. */
final class MessageQueryRequest extends Request
{
    private static final int HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH +
        MessageQueryReplyEncoder.BLOCK_LENGTH + MessageQueryReplyEncoder.MessagesEncoder.HEADER_SIZE;
    private static final int ROW_LENGTH = MessageQueryReplyEncoder.MessagesEncoder.sbeBlockLength();

    private final MessageQueryDecoder frame = new MessageQueryDecoder();
    private final SearchRequestPool searches;
    private final MessageQueryReplyEncoder reply = new MessageQueryReplyEncoder();
    /** Null if no further search may be open. */
    private SearchRequest search;
    private int sentRows;

    MessageQueryRequest(final SearchRequestPool searches)
    {
        super(MessageQueryDecoder.TEMPLATE_ID);
        this.searches = searches;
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
        }

        return RequestKind.MESSAGE_QUERY;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        return true;
    }

    @Override
    public void complete(final Clients clients)
    {
        if (null == search)
        {
            clients.answer(this);
            return;
        }

        // Also without a session that waits for it, so that the search returns to its pool.
        search.transition(SearchRequest.State.SUBMITTED);
        clients.answerLater(this::send);
    }

    /** The answer to a search that was refused. */
    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        reply.wrapAndApplyHeader(buffer, 0, header)
            .status(status).remaining(0).cut(0).backlogBytes(0).ageMs(0).messagesCount(0);

        return reply.encodedLength();
    }

    private boolean send(final long nowNs)
    {
        final boolean isOver =
            SearchRequest.State.ANSWERED == search.state() && (!session.isReplying || sendFrames(nowNs));
        if (isOver)
        {
            search.transition(SearchRequest.State.FREE);
        }

        return isOver;
    }

    private boolean sendFrames(final long nowNs)
    {
        do
        {
            if (!sendFrame())
            {
                session.blockedSinceNs = 0 == session.blockedSinceNs ? nowNs : session.blockedSinceNs;
                return false;
            }
            session.lastSentNs = nowNs;
        }
        while (sentRows < search.rowCount);
        session.onAnswered(1);
        if (session.replies.isEmpty())
        {
            session.blockedSinceNs = 0;
        }

        return true;
    }

    private boolean sendFrame()
    {
        final Link link = session.link();
        final int first = sentRows;
        final int rows = Math.min(
            search.rowCount - first, (link.maxFrameLengthBytes() - HEADER_LENGTH) / ROW_LENGTH);
        if (!session.tryClaim(HEADER_LENGTH + rows * ROW_LENGTH))
        {
            return false;
        }

        final MessageQueryReplyEncoder.MessagesEncoder messages = reply
            .wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), new MessageHeaderEncoder())
            .sessionId(session.id)
            .sequence(session.nextSendSequence++)
            .requestSequence(sequence)
            .status(search.status)
            .remaining(search.rowCount - first - rows)
            .cut(search.isCut ? 1 : 0)
            .backlogBytes(search.backlogBytes)
            .ageMs(search.ageMs)
            .messagesCount(rows);
        for (int row = first; row < first + rows; row++)
        {
            messages.next()
                .position(search.position(row))
                .queueOffset(search.queueOffset(row))
                .storeTimestampMs(search.storeTimestampMs(row))
                .topicId(search.topicId(row))
                .queueId(search.queueId(row));
        }
        link.commit();
        sentRows = first + rows;

        return true;
    }
}
