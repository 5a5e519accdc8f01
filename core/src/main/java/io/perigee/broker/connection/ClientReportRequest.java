package io.perigee.broker.connection;

import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.protocol.ClientRow;
import io.perigee.protocol.ClientRowsDecoder;
import io.perigee.protocol.ClientRowsEncoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.List;

/** Takes the changed rows of a gateway, and answers with the rows that it must disconnect. */
final class ClientReportRequest extends Request
{
    private final GatewayRows table;
    private List<ClientRow> changes;
    private List<ClientRow> disconnected = List.of();

    ClientReportRequest(final GatewayRows table)
    {
        super(ClientRowsDecoder.TEMPLATE_ID);
        this.table = table;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        changes = ClientRow.decode(new ClientRowsDecoder().wrapAndApplyHeader(buffer, offset, header));
        return RequestKind.CLIENT_REPORT;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        final boolean hasRoom = table.apply(session.listKey, changes);
        changes = null;
        disconnected = table.takeDisconnected(session.listKey);
        return finish(hasRoom ? ErrorCode.OK : ErrorCode.LIMIT_REACHED);
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        final ClientRowsEncoder reply = new ClientRowsEncoder().wrapAndApplyHeader(buffer, 0, header);
        return ClientRow.encode(reply.status(status).remaining(0).nextKey(0), disconnected);
    }
}
