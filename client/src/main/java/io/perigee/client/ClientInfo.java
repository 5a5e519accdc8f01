package io.perigee.client;

import io.perigee.protocol.ClientName;
import io.perigee.protocol.ClientTraffic;
import io.perigee.protocol.PathStatus;
import io.perigee.protocol.access.Policy;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A connected client, with all its connections. The client itself chooses its name, host, process and version, so they
 * can hold any characters: escape them before you show them.
 *
 * @param name           its client id.
 * @param host           its host name, or its address if it has named none.
 * @param processId      0 if unknown.
 * @param user           the owner of its credentials, such as {@code user risk}; empty without any.
 * @param version        of its library.
 * @param addresses      from which it has connected; none for shared memory.
 * @param transports     {@code ipc}, {@code udp}, {@code tls} or {@code gateway}; {@code silent} for a reader whose
 *                       session has expired in the last ten minutes.
 * @param connections    its sessions, or its connections to a gateway.
 * @param connectedMs    when the oldest of them was opened, in milliseconds since the epoch.
 * @param writes         the topics to which they have sent.
 * @param reads          the topics that they have read.
 * @param groups         the consumer groups of which it is a member.
 * @param activeServices the services of which it is the active instance.
 * @param traffic        of all connections together.
 * @param path           the network of its connection with the most messages, in their direction; null in shared
 *                       memory and behind a gateway.
 */
public record ClientInfo(
    String name,
    String host,
    long processId,
    String user,
    String version,
    List<String> addresses,
    List<String> transports,
    int connections,
    long connectedMs,
    List<String> writes,
    List<String> reads,
    List<String> groups,
    List<String> activeServices,
    ClientTraffic traffic,
    PathStatus path)
{
    private static final int ID_DIGITS = 10;

    /** The order compares the lag of a reader in log order as if each message had this length. */
    private static final int MESSAGE_LENGTH = 128;

    /** Ten hexadecimal digits that stand for name, host, process and user. They are the same at all brokers. */
    public String id()
    {
        final String parts = name.length() + " " + name + host.length() + " " + host + processId + " " + user;
        return HexFormat.of().toHexDigits(Policy.digest(parts.getBytes(UTF_8)), ID_DIGITS);
    }

    /** The measure by which the slowest clients come first: the lag, plus one message for 128 bytes of log. */
    public long backlog()
    {
        return traffic.lag() + traffic.lagBytes() / MESSAGE_LENGTH;
    }

    /**
     * Combine the entries of each client, such as those from several brokers.
     *
     * @return one entry for each client, the slowest first.
     */
    public static List<ClientInfo> merge(final Collection<ClientInfo> entries)
    {
        final Map<ClientName, List<ClientInfo>> byClient = new LinkedHashMap<>();
        for (final ClientInfo entry : entries)
        {
            final ClientName client = new ClientName(entry.name, entry.host, entry.processId, entry.user);
            byClient.computeIfAbsent(client, (key) -> new ArrayList<>()).add(entry);
        }

        return byClient.values().stream().map(ClientInfo::sum)
            .sorted(Comparator.comparingLong(ClientInfo::backlog).reversed().thenComparing(ClientInfo::name)).toList();
    }

    private static ClientInfo sum(final List<ClientInfo> parts)
    {
        final ClientInfo first = parts.get(0);
        int connections = 0;
        long connectedMs = first.connectedMs;
        ClientTraffic traffic = ClientTraffic.NONE;
        for (final ClientInfo part : parts)
        {
            connections += part.connections;
            connectedMs = Math.min(connectedMs, part.connectedMs);
            traffic = traffic.plus(part.traffic);
        }

        return new ClientInfo(first.name, first.host, first.processId, first.user, first.version,
            union(parts, ClientInfo::addresses), union(parts, ClientInfo::transports), connections, connectedMs,
            union(parts, ClientInfo::writes), union(parts, ClientInfo::reads), union(parts, ClientInfo::groups),
            union(parts, ClientInfo::activeServices), traffic, busiestPath(parts));
    }

    private static PathStatus busiestPath(final List<ClientInfo> parts)
    {
        return parts.stream().filter((part) -> null != part.path)
            .max(Comparator.comparingLong((final ClientInfo part) ->
                part.traffic.writtenPerSecond() + part.traffic.readPerSecond())
                .thenComparingLong((part) -> part.traffic.written() + part.traffic.read())
                .thenComparingInt((part) -> part.reads.size() + part.writes.size()))
            .map(ClientInfo::path).orElse(null);
    }

    private static List<String> union(final List<ClientInfo> parts, final Function<ClientInfo, List<String>> names)
    {
        final Set<String> all = new TreeSet<>();
        parts.forEach((part) -> all.addAll(names.apply(part)));
        return List.copyOf(all);
    }
}
