package io.perigee.protocol;

import java.util.ArrayList;
import java.util.List;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * One connection of a client, as a ClientRows frame holds it. Any row fits a frame. A connection with many names has
 * further rows, which differ in their names and have no traffic.
 *
 * @param key         of the row among those of its gateway; 0 for a session.
 * @param client      that has the connection.
 * @param link        of the connection.
 * @param connections 1 in the first row of a connection, 0 in further ones, or {@link #REMOVED}.
 * @param traffic     of the connection.
 * @param names       of topics, groups and services, separated by blanks. Each starts with the letter of its kind.
 * @param path        in the direction of the connection's messages; null if it is not known.
 */
public record ClientRow(
    long key, ClientName client, Link link, int connections, ClientTraffic traffic, String names, PathStatus path)
{
    /** The kinds of names. */
    public static final String WRITES = "w";
    public static final String READS = "r";
    public static final String GROUP = "g";
    public static final String ACTIVE_SERVICE = "s";

    /** The most names of one kind that are listed for a connection. */
    public static final int MAX_NAMES = 256;

    /** The most rows that a broker keeps for all its gateways. */
    public static final int MAX_GATEWAY_ROWS = 8192;

    /** In the place of the connections: a gateway removes the row with this key. */
    public static final int REMOVED = -1;

    /** The transport of a gateway's clients. */
    public static final String GATEWAY = "gateway";
    /** In the place of the transport: the session of a reader has expired. */
    public static final String SILENT = "silent";

    private static final int MAX_FRAME_LENGTH = 1024;
    private static final int ROWS_LENGTH = MAX_FRAME_LENGTH - MessageHeaderEncoder.ENCODED_LENGTH -
        ClientRowsEncoder.BLOCK_LENGTH - ClientRowsEncoder.RowsEncoder.HEADER_SIZE;
    private static final int MAX_NAMES_LENGTH = 240;
    private static final PathStatus NO_PATH = new PathStatus(0, 0, 0, 0);

    /**
     * The constant facts of a connection.
     *
     * @param address     of the client's host, as the server has seen it; empty for shared memory.
     * @param version     of the client's library.
     * @param transport   ipc, udp, tls or gateway.
     * @param connectedMs since the epoch.
     */
    public record Link(String address, String version, String transport, long connectedMs)
    {
        private static final int MAX_ADDRESS_LENGTH = 48;
        private static final int MAX_VERSION_LENGTH = 48;
        private static final int MAX_TRANSPORT_LENGTH = 8;

        public Link
        {
            address = ClientName.cut(address, MAX_ADDRESS_LENGTH);
            version = ClientName.cut(version, MAX_VERSION_LENGTH);
            transport = ClientName.cut(transport, MAX_TRANSPORT_LENGTH);
        }
    }

    public ClientRow
    {
        names = ClientName.cut(names, MAX_NAMES_LENGTH);
    }

    /** A row without a path. */
    public ClientRow(
        final long key,
        final ClientName client,
        final Link link,
        final int connections,
        final ClientTraffic traffic,
        final String names)
    {
        this(key, client, link, connections, traffic, names, null);
    }

    /**
     * The rows of a connection, with consecutive keys.
     *
     * @param names in ASCII, each with the letter of its kind.
     */
    public static List<ClientRow> of(
        final long firstKey,
        final ClientName client,
        final Link link,
        final ClientTraffic traffic,
        final List<String> names)
    {
        final List<ClientRow> rows = new ArrayList<>();
        int next = 0;
        do
        {
            final StringBuilder text = new StringBuilder();
            while (next < names.size() &&
                (text.isEmpty() || text.length() + names.get(next).length() < MAX_NAMES_LENGTH))
            {
                text.append(text.isEmpty() ? "" : " ").append(names.get(next++));
            }
            rows.add(new ClientRow(firstKey + rows.size(), client, link, rows.isEmpty() ? 1 : 0,
                rows.isEmpty() ? traffic : ClientTraffic.NONE, text.toString()));
        }
        while (next < names.size());

        return rows;
    }

    /** The first rows of a list that fit one frame; at least one, unless the list is empty. */
    public static List<ClientRow> firstFrame(final List<ClientRow> rows)
    {
        int count = 0;
        int length = 0;
        while (count < rows.size())
        {
            length += rows.get(count).encodedLength();
            if (length > ROWS_LENGTH)
            {
                break;
            }
            count++;
        }
        return rows.subList(0, count);
    }

    /** Write rows that fit one frame after its fields, and return its length without the header. */
    public static int encode(final ClientRowsEncoder frame, final List<ClientRow> rows)
    {
        final ClientRowsEncoder.RowsEncoder out = frame.rowsCount(rows.size());
        for (final ClientRow row : rows)
        {
            final ClientTraffic traffic = row.traffic;
            final PathStatus path = null == row.path ? NO_PATH : row.path;
            out.next().key(row.key).processId(row.client.processId()).connectedMs(row.link.connectedMs)
                .written(traffic.written()).writtenPerSecond(traffic.writtenPerSecond())
                .read(traffic.read()).readPerSecond(traffic.readPerSecond())
                .lag(traffic.lag()).lagBytes(traffic.lagBytes()).connections(row.connections)
                .rttUs(path.rttUs()).windowBytes(path.windowLength()).lossPpm(path.lossPpm())
                .datagramBytes(path.datagramLength())
                .clientId(row.client.id()).hostName(row.client.host()).user(row.client.user())
                .address(row.link.address).clientVersion(row.link.version).transport(row.link.transport)
                .names(row.names);
        }
        return frame.encodedLength();
    }

    public static List<ClientRow> decode(final ClientRowsDecoder frame)
    {
        final List<ClientRow> rows = new ArrayList<>();
        for (final ClientRowsDecoder.RowsDecoder in : frame.rows())
        {
            rows.add(new ClientRow(
                in.key(),
                new ClientName(in.clientId(), in.hostName(), in.processId(), in.user()),
                new Link(in.address(), in.clientVersion(), in.transport(), in.connectedMs()),
                in.connections(),
                new ClientTraffic(
                    in.written(), in.writtenPerSecond(), in.read(), in.readPerSecond(), in.lag(), in.lagBytes()),
                in.names(),
                in.rttUs() > 0 ?
                    new PathStatus(in.rttUs(), in.windowBytes(), in.lossPpm(), in.datagramBytes()) : null));
        }
        return rows;
    }

    /** The names of one kind, without its letter. */
    public List<String> names(final String kind)
    {
        final List<String> found = new ArrayList<>();
        for (final String name : names.split(" "))
        {
            if (name.startsWith(kind))
            {
                found.add(name.substring(kind.length()));
            }
        }
        return found;
    }

    /** This row with a path, which may be null. */
    public ClientRow with(final PathStatus newPath)
    {
        return new ClientRow(key, client, link, connections, traffic, names, newPath);
    }

    /** The row with which a gateway removes this one. */
    public ClientRow removal()
    {
        return new ClientRow(key, client, link, REMOVED, ClientTraffic.NONE, "");
    }

    private int encodedLength()
    {
        return ClientRowsEncoder.RowsEncoder.sbeBlockLength() + length(client.id()) + length(client.host()) +
            length(client.user()) + length(link.address) + length(link.version) + length(link.transport) +
            length(names);
    }

    private static int length(final String text)
    {
        return Short.BYTES + text.getBytes(UTF_8).length;
    }
}
