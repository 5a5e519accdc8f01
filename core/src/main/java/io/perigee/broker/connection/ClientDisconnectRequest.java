package io.perigee.broker.connection;

import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.protocol.ClientDisconnectDecoder;
import io.perigee.protocol.ClientName;
import io.perigee.protocol.ClientRow;
import io.perigee.protocol.ClientRowsEncoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.List;

/** Marks the connections of a client. Their receivers and gateways end them at their next check. */
final class ClientDisconnectRequest extends Request
{
    private final ConnectionTable table;
    private ClientName client;

    ClientDisconnectRequest(final ConnectionTable table)
    {
        super(ClientDisconnectDecoder.TEMPLATE_ID);
        this.table = table;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        final ClientDisconnectDecoder frame = new ClientDisconnectDecoder().wrapAndApplyHeader(buffer, offset, header);
        client = new ClientName(frame.clientId(), frame.hostName(), frame.processId(), frame.user());
        return RequestKind.CLIENT_DISCONNECT;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        return finish(table.disconnect(client) ? ErrorCode.OK : ErrorCode.CLIENT_NOT_FOUND);
    }

    @Override
    public String changeDetail()
    {
        return "client " + client.id() + " of process " + client.processId() + " at " + client.host() +
            (client.user().isEmpty() ? "" : ", as " + client.user());
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        final ClientRowsEncoder reply = new ClientRowsEncoder().wrapAndApplyHeader(buffer, 0, header);
        return ClientRow.encode(reply.status(status).remaining(0).nextKey(0), List.of());
    }
}
