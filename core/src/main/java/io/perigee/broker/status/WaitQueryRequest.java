package io.perigee.broker.status;

import io.perigee.broker.request.Clients;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.WaitListEncoder;
import io.perigee.protocol.WaitListEncoder.RowsEncoder;
import io.perigee.protocol.WaitQueryDecoder;
import io.perigee.protocol.WaitingQueue;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.ArrayList;
import java.util.List;

/** Lists the waiting queues that the user may see, from a row on, as far as a frame goes. */
public final class WaitQueryRequest extends Request
{
    private static final int ROWS_LENGTH = Clients.MAX_FRAME_LENGTH - MessageHeaderEncoder.ENCODED_LENGTH -
        WaitListEncoder.BLOCK_LENGTH - RowsEncoder.HEADER_SIZE;
    private static final int ROW_LENGTH =
        RowsEncoder.sbeBlockLength() + RowsEncoder.topicNameHeaderLength() + RowsEncoder.groupNameHeaderLength();

    private final ReaderGaps gaps;
    private final List<WaitingQueue> rows = new ArrayList<>();
    private int firstRow;
    private int rowCount;

    public WaitQueryRequest(final ReaderGaps gaps)
    {
        super(WaitQueryDecoder.TEMPLATE_ID);
        this.gaps = gaps;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        firstRow = Math.max(0, new WaitQueryDecoder().wrapAndApplyHeader(buffer, offset, header).firstRow());
        return RequestKind.WAIT_QUERY;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        final List<WaitingQueue> waits = gaps.waits().stream().filter(this::isVisible).toList();
        rowCount = waits.size();
        int room = ROWS_LENGTH;
        for (int i = firstRow; i < rowCount && room >= 0; i++)
        {
            // Names are ASCII.
            final WaitingQueue row = waits.get(i);
            room -= ROW_LENGTH + row.topic().length() + row.group().length();
            if (room >= 0)
            {
                rows.add(row);
            }
        }
        return true;
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        final WaitListEncoder reply = new WaitListEncoder().wrapAndApplyHeader(buffer, 0, header);
        final RowsEncoder encoder = reply.status(status).rowCount(rowCount).rowsCount(rows.size());
        rows.forEach((row) -> encoder.next().queueOffset(row.queueOffset()).queueId(row.queueId())
            .reason(row.reason().status()).topicName(row.topic()).groupName(row.group()));
        return reply.encodedLength();
    }

    private boolean isVisible(final WaitingQueue wait)
    {
        return null == session.user || session.user.rights().maySeeTopic(wait.topic()) &&
            (wait.group().isEmpty() || session.user.rights().maySeeGroup(wait.group()));
    }
}
