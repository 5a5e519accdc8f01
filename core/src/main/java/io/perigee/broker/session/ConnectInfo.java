package io.perigee.broker.session;

import io.perigee.protocol.ClientName;
import io.perigee.protocol.ClientRow;
import io.perigee.protocol.ConnectDecoder;

/**
 * The description of a session's client, from its Connect frame and its link.
 *
 * @param client as listings name it.
 * @param link   of the session.
 */
public record ConnectInfo(ClientName client, ClientRow.Link link)
{
    /** Reads the texts of the frame, which can be done only once. */
    static ConnectInfo of(final Session session, final ConnectDecoder connect, final long nowMs)
    {
        final boolean isShared = session.link().isSharedMemory();
        final String source = session.link().source();
        final int colon = source.lastIndexOf(':');
        final String address = isShared ? "" : colon < 0 ? source : source.substring(0, colon);
        final String id = connect.clientId();
        final String version = connect.clientVersion();
        final String hostName = connect.hostName();
        final String host = !hostName.isEmpty() ? hostName : isShared ? "localhost" : address;
        final boolean isSecure = null != session.identity;

        return new ConnectInfo(
            new ClientName(id, host, connect.processId(), isSecure ? session.identity.principal().toString() : ""),
            new ClientRow.Link(address, version, isSecure ? "tls" : isShared ? "ipc" : "udp", nowMs));
    }
}
