package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.ClientInfo;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.protocol.ClientDisconnectEncoder;
import io.perigee.protocol.ClientName;
import io.perigee.protocol.ClientQueryEncoder;
import io.perigee.protocol.ClientRow;
import io.perigee.protocol.ClientRowsDecoder;
import io.perigee.protocol.ClientRowsEncoder;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** The calls about the clients of a broker. */
public final class ClientCalls
{
    /**
     * A broker's answer to the report of a gateway.
     *
     * @param hasRoom      false if it has left out new rows.
     * @param disconnected the rows whose connections the gateway must close.
     */
    public record Orders(boolean hasRoom, List<ClientRow> disconnected)
    {
    }

    private ClientCalls()
    {
    }

    /** @param changes the rows of one frame; may be none. */
    public static Call<Orders> report(final List<ClientRow> changes)
    {
        return Call.reading(
            (out) -> out.write(ClientRow.encode(out.frame(new ClientRowsEncoder()::wrapAndApplyHeader)
                .requestSequence(0).status(0).remaining(0).nextKey(0), changes)),
            ClientCalls::readOrders);
    }

    /** @param topic empty for all clients. */
    static Call<List<ClientInfo>> list(final String topic)
    {
        return Call.reading(query(topic, 0), (answer) -> collect(answer, topic, new ArrayList<>()));
    }

    static Call<Boolean> disconnect(final ClientInfo client)
    {
        final ClientName name = new ClientName(client.name(), client.host(), client.processId(), client.user());
        return Call.of((out) -> out.write(out.frame(new ClientDisconnectEncoder()::wrapAndApplyHeader)
            .processId(name.processId()).clientId(name.id()).hostName(name.host()).user(name.user()).encodedLength()),
            (answer) -> true).recover(ErrorCode.CLIENT_NOT_FOUND, false);
    }

    private static ToLongFunction<RequestProxy> query(final String topic, final long afterKey)
    {
        return (out) -> out.write(out.frame(new ClientQueryEncoder()::wrapAndApplyHeader).afterKey(afterKey)
            .topicName(topic.isEmpty() ? "" : out.namespace().qualify(topic)).encodedLength());
    }

    private static Call<List<ClientInfo>> collect(final Answer answer, final String topic, final List<ClientInfo> all)
    {
        if (ErrorCode.OK != answer.status())
        {
            return Call.done(answer.result(null));
        }

        final ClientRowsDecoder reply = answer.as(new ClientRowsDecoder()::wrapAndApplyHeader);
        ClientRow.decode(reply).forEach((row) -> all.add(infoOf(row)));
        if (reply.remaining() > 0)
        {
            return Call.nextFrame((next) -> collect(next, topic, all));
        }
        return 0 == reply.nextKey() ? Call.value(ClientInfo.merge(all)) :
            Call.reading(query(topic, reply.nextKey()), (next) -> collect(next, topic, all));
    }

    private static Call<Orders> readOrders(final Answer answer)
    {
        final boolean isFull = ErrorCode.LIMIT_REACHED == answer.status();
        final Orders orders =
            new Orders(!isFull, ClientRow.decode(answer.as(new ClientRowsDecoder()::wrapAndApplyHeader)));
        return isFull ? Call.value(orders) : Call.done(answer.result(orders));
    }

    private static ClientInfo infoOf(final ClientRow row)
    {
        final ClientName client = row.client();
        final ClientRow.Link link = row.link();
        return new ClientInfo(client.id(), client.host(), client.processId(), client.user(), link.version(),
            link.address().isEmpty() ? List.of() : List.of(link.address()), List.of(link.transport()),
            row.connections(), link.connectedMs(), row.names(ClientRow.WRITES), row.names(ClientRow.READS),
            row.names(ClientRow.GROUP), row.names(ClientRow.ACTIVE_SERVICE), row.traffic(), row.path());
    }
}
