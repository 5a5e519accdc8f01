package io.perigee.broker.session;

import io.perigee.protocol.ClientName;
import io.perigee.protocol.ClientRow;
import io.perigee.protocol.ConnectDecoder;

/**
 * The description of a session's client, from its Connect frame and its link.
 *
 * @param client        as listings name it.
 * @param link          of the session.
 * @param schemaVersion of the client's frames.
 */
public record ConnectInfo(ClientName client, ClientRow.Link link, int schemaVersion)
{
    /** Earlier releases of the Java client name the version of the protocol instead of their own. */
    private static final String OLD_VERSION = "perigee-java/1.0";

    /** Reads the texts of the frame, which can be done only once. */
    static ConnectInfo of(final Session session, final ConnectDecoder connect, final long nowMs)
    {
        final boolean isShared = session.link().isSharedMemory();
        final String source = session.link().source();
        final int colon = source.lastIndexOf(':');
        final String address = isShared ? "" : colon < 0 ? source : source.substring(0, colon);
        final String id = connect.clientId();
        final String version = version(connect.clientVersion(), connect.actingVersion());
        final String hostName = connect.hostName();
        final String host = !hostName.isEmpty() ? hostName : isShared ? "localhost" : address;
        final boolean isSecure = null != session.identity;

        return new ConnectInfo(
            new ClientName(id, host, connect.processId(), isSecure ? session.identity.principal().toString() : ""),
            new ClientRow.Link(address, version, isSecure ? "tls" : isShared ? "ipc" : "udp", nowMs),
            connect.actingVersion());
    }

    private static String version(final String text, final int schemaVersion)
    {
        if (schemaVersion >= ClientRow.SCHEMA_VERSION || !OLD_VERSION.equals(text))
        {
            return text;
        }
        return switch (schemaVersion)
        {
            case 13, 14 -> "perigee-java/0.4";
            case 12 -> "perigee-java/0.3";
            default -> "perigee-java/0.2 or older";
        };
    }
}
