package io.perigee.broker.connection;

import io.perigee.broker.request.Clients;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.protocol.ClientQueryDecoder;
import io.perigee.protocol.ClientRow;
import io.perigee.protocol.ClientRowsEncoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;

/** Lists one page of the connections, in several frames. A session gets one page at a time. */
final class ClientQueryRequest extends Request
{
    private final ConnectionTable table;
    private final List<ClientRow> rows = new ArrayList<>();
    private long afterKey;
    private long nextKey;
    private String topic;
    private boolean hasPage;
    private int sentCount;

    ClientQueryRequest(final ConnectionTable table)
    {
        super(ClientQueryDecoder.TEMPLATE_ID);
        this.table = table;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        final ClientQueryDecoder frame = new ClientQueryDecoder().wrapAndApplyHeader(buffer, offset, header);
        afterKey = frame.afterKey();
        topic = frame.topicName();
        return RequestKind.CLIENT_QUERY;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        if (session.hasClientPage)
        {
            return finish(ErrorCode.SEARCH_BUSY);
        }

        hasPage = true;
        session.hasClientPage = true;
        nextKey = table.addPage(afterKey, topic, rows);
        return true;
    }

    @Override
    public void complete(final Clients clients)
    {
        if (hasPage)
        {
            clients.answerLater(this::send);
        }
        else
        {
            clients.answer(this);
        }
    }

    /** The answer to a query that was refused. */
    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        return ClientRow.encode(
            new ClientRowsEncoder().wrapAndApplyHeader(buffer, 0, header).status(status).remaining(0).nextKey(0), rows);
    }

    private boolean send(final long nowNs)
    {
        if (!session.isReplying)
        {
            return true;
        }

        final UnsafeBuffer frame = new UnsafeBuffer(new byte[Clients.MAX_FRAME_LENGTH]);
        do
        {
            if (!sendFrame(frame))
            {
                session.blockedSinceNs = 0 == session.blockedSinceNs ? nowNs : session.blockedSinceNs;
                return false;
            }
            session.lastSentNs = nowNs;
        }
        while (sentCount < rows.size());

        session.hasClientPage = false;
        session.onAnswered(1);
        session.blockedSinceNs = session.replies.isEmpty() ? 0 : session.blockedSinceNs;
        return true;
    }

    private boolean sendFrame(final UnsafeBuffer frame)
    {
        final List<ClientRow> part = ClientRow.firstFrame(rows.subList(sentCount, rows.size()));
        final ClientRowsEncoder reply = new ClientRowsEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
            .sessionId(session.id)
            .sequence(session.nextSendSequence)
            .requestSequence(sequence)
            .status(status)
            .remaining(rows.size() - sentCount - part.size())
            .nextKey(nextKey);
        if (!session.offer(frame, MessageHeaderEncoder.ENCODED_LENGTH + ClientRow.encode(reply, part)))
        {
            return false;
        }

        session.nextSendSequence++;
        sentCount += part.size();
        return true;
    }
}
