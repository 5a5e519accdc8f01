package io.perigee.broker.feed;

import io.perigee.broker.request.Clients;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.protocol.FeedListEncoder;
import io.perigee.protocol.FeedListEncoder.RowsEncoder;
import io.perigee.protocol.FeedQueryDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.ArrayList;
import java.util.List;

/** Lists the feeds after a name, as far as a frame goes. */
final class FeedQueryRequest extends Request
{
    private static final int ROWS_LENGTH = Clients.MAX_FRAME_LENGTH - MessageHeaderEncoder.ENCODED_LENGTH -
        FeedListEncoder.BLOCK_LENGTH - RowsEncoder.HEADER_SIZE;
    private static final int ROW_LENGTH = RowsEncoder.sbeBlockLength() + RowsEncoder.feedNameHeaderLength();

    private final FeedTable table;
    private final List<Row> rows = new ArrayList<>();
    private String afterName;
    private boolean hasMore;

    // The ack stage reads these copies.
    private record Row(String name, Status status, long position)
    {
    }

    FeedQueryRequest(final FeedTable table)
    {
        super(FeedQueryDecoder.TEMPLATE_ID);
        this.table = table;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        afterName = new FeedQueryDecoder().wrapAndApplyHeader(buffer, offset, header).afterName();
        return RequestKind.FEED_QUERY;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        int room = ROWS_LENGTH;
        for (final Feed feed : table.after(afterName))
        {
            // Names are ASCII.
            room -= ROW_LENGTH + feed.name.length();
            hasMore = room < 0;
            if (hasMore)
            {
                break;
            }
            rows.add(new Row(feed.name, feed.status, feed.position));
        }
        return true;
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        final FeedListEncoder reply = new FeedListEncoder().wrapAndApplyHeader(buffer, 0, header);
        final RowsEncoder encoder = reply.status(status).hasMore(hasMore ? 1 : 0).rowsCount(rows.size());
        rows.forEach((row) -> encoder.next().position(row.position).sinceTimestampMs(row.status.sinceMs())
            .epoch(row.status.epoch()).state(row.status.state().number()).feedName(row.name));
        return reply.encodedLength();
    }
}
