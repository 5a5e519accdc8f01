package io.perigee.gateway.stats;

import io.netty.util.NetUtil;
import io.perigee.gateway.client.Member;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.request.RequestUser;
import io.perigee.protocol.ClientName;
import io.perigee.protocol.ClientRow;
import io.perigee.protocol.ClientTraffic;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.SECONDS;

/** What one connection of a client has sent to a broker, and received from it. */
final class ClientMeter
{
    /** The default id of RocketMQ's Java client is ADDRESS@PROCESS#TIME. */
    private static final Pattern PROCESS_ID = Pattern.compile("@(\\d{1,9})#-?\\d+");

    /** A connection has at most so many rows, each with a key of its own. */
    private static final int KEYS = 1024;

    final RemotingConnection connection;
    final Set<String> writes = new TreeSet<>();
    final Map<QueueProgress.Key, QueueProgress> queues = new HashMap<>();

    /** Its memberships as a consumer, by group, as of the last sample. */
    final Map<String, Member> memberships = new TreeMap<>();

    long written;
    long read;

    private final long firstKey;
    private final ClientRow.Link link;
    private ClientName client;
    private ClientTraffic sampled = ClientTraffic.NONE;
    private long sampledNs;

    /** A client has its address as its name until its first heartbeat. */
    ClientMeter(final long number, final Request first, final Loop loop)
    {
        connection = first.connection();
        firstKey = number * KEYS;
        sampledNs = loop.nowNs();
        final String address = NetUtil.toAddressString(connection.remoteAddress().getAddress());
        final String version =
            "rocketmq-" + first.command().language().toLowerCase(Locale.ROOT) + "/" + first.command().version();
        link = new ClientRow.Link(address, version, ClientRow.GATEWAY, loop.epochMs());
        client = new ClientName(connection.source(), address, 0, userOf(first.caller()));
    }

    void identify(final Member member)
    {
        final Matcher process = PROCESS_ID.matcher(member.clientId());
        client = new ClientName(member.clientId(), link.address(),
            process.find() ? Long.parseLong(process.group(1)) : 0, userOf(member.caller()));
    }

    boolean hasRow(final long key)
    {
        return firstKey == key - key % KEYS;
    }

    /** The rows of the connection, with the rates since the last call. */
    List<ClientRow> sample(final long nowNs)
    {
        final double seconds = Math.max(1, (double)(nowNs - sampledNs) / SECONDS.toNanos(1));
        final long lag = queues.entrySet().stream()
            .mapToLong((queue) -> queue.getValue().lag(memberships.get(queue.getKey().group()))).sum();
        sampled = new ClientTraffic(written, Math.round((written - sampled.written()) / seconds),
            read, Math.round((read - sampled.read()) / seconds), lag, 0);
        sampledNs = nowNs;

        final List<String> names = new ArrayList<>();
        add(names, ClientRow.WRITES, writes.stream());
        add(names, ClientRow.READS, queues.keySet().stream().map((key) -> key.queue().topic()));
        add(names, ClientRow.GROUP, Stream.concat(
            memberships.keySet().stream(), queues.keySet().stream().map(QueueProgress.Key::group)));

        return ClientRow.of(firstKey, client, link, sampled, names);
    }

    private static void add(final List<String> names, final String kind, final Stream<String> ofKind)
    {
        ofKind.distinct().sorted().limit(ClientRow.MAX_NAMES).forEach((name) -> names.add(kind + name));
    }

    private static String userOf(final RequestUser caller)
    {
        return RequestUser.ANONYMOUS.equals(caller.name()) ? "" : caller.name();
    }
}
