package io.perigee.server.command.admin;

import io.perigee.client.ClientInfo;
import io.perigee.protocol.ClientTraffic;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PathStatus;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Sizes;
import io.perigee.server.terminal.Table;
import io.perigee.server.terminal.Terminal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** The clients of all replicas of all brokers. Followers and slaves have readers and standby sessions of their own. */
public final class ClientList
{
    /** The terminal shows so many names of a list; JSON has all. */
    private static final int SHOWN_NAMES = 3;

    private final List<ClientInfo> clients;

    /** The replicas at which each client is connected, by its id. */
    private final Map<String, List<String>> replicas = new HashMap<>();

    private ClientList(final Map<String, List<ClientInfo>> byReplica)
    {
        clients = ClientInfo.merge(byReplica.values().stream().flatMap(List::stream).toList());
        byReplica.forEach((replica, listed) -> listed.forEach(
            (client) -> replicas.computeIfAbsent(client.id(), (id) -> new ArrayList<>()).add(replica)));
    }

    /** @param topic to list only its writers and readers; empty for all clients. */
    public static ClientList read(final BrokerAdmins replicas, final String topic)
    {
        return new ClientList(replicas.request((admin) -> admin.listClients(topic)));
    }

    /** The slowest first. */
    public List<ClientInfo> clients()
    {
        return clients;
    }

    /** A master or leader has the name of its broker; other replicas have their id after a slash. */
    public List<String> replicasOf(final ClientInfo client)
    {
        return replicas.get(client.id());
    }

    /**
     * Disconnect one client at all replicas.
     *
     * @param idOrName a name must be that of only one client.
     */
    public static ClientInfo disconnect(final BrokerAdmins replicas, final String idOrName)
    {
        final List<ClientInfo> all = read(replicas, "").clients;
        final List<ClientInfo> byId = all.stream().filter((client) -> idOrName.equals(client.id())).toList();
        final List<ClientInfo> found =
            byId.isEmpty() ? all.stream().filter((client) -> idOrName.equals(client.name())).toList() : byId;
        final String quoted = "'" + Table.printable(idOrName) + "'";
        if (found.size() > 1)
        {
            throw new CommandException(ErrorCode.REQUEST_INVALID, found.size() + " clients have the name " + quoted,
                "Use one of their ids: " + shown(found.stream().map(ClientInfo::id).toList()));
        }

        if (found.isEmpty() || !replicas.request((admin) -> admin.disconnectClient(found.get(0))).containsValue(true))
        {
            replicas.checkAllAnswered("no client " + quoted + " was disconnected");
            throw new CommandException(ErrorCode.CLIENT_NOT_FOUND, "no client " + quoted + " is connected",
                "See:  " + Terminal.COMMAND + " clients");
        }
        return found.get(0);
    }

    public static String nameAsJson(final ClientInfo client)
    {
        return new JsonText().beginObject().field("id", client.id()).field("name", client.name()).endObject()
            .toString();
    }

    /** The columns of {@link #cells}, as a {@link Table} takes them. */
    public static String[] columns()
    {
        return new String[]{"=name", "=id", "=host", "=processId", "=user", "=version", "=addresses", "=transports",
            "=brokers", "=connections", "=connectedMs", "=writes", "=reads", "=groups", "=activeServices", "=written",
            "=writtenPerSecond", "=read", "=readPerSecond", "=lag", "=lagBytes", "=backlog",
            "=rttUs", "=windowBytes", "=lossPpm", "=datagramBytes"};
    }

    /** The values of a client for JSON; null for an unknown one. */
    public Object[] cells(final ClientInfo client)
    {
        final ClientTraffic traffic = client.traffic();
        return new Object[]{client.name(), client.id(), client.host(), processId(client), orNull(client.user()),
            client.version(), client.addresses(), client.transports(), replicasOf(client), client.connections(),
            client.connectedMs(), client.writes(), client.reads(), client.groups(), client.activeServices(),
            traffic.written(), traffic.writtenPerSecond(), traffic.read(), traffic.readPerSecond(), traffic.lag(),
            traffic.lagBytes(), client.backlog(), ofPath(client, PathStatus::rttUs),
            ofPath(client, PathStatus::windowLength), ofPath(client, PathStatus::lossPpm),
            ofPath(client, PathStatus::datagramLength)};
    }

    public String text(final boolean isJson)
    {
        return isJson ? json() : table();
    }

    private String json()
    {
        final Table table = new Table(columns());
        clients.forEach((client) -> table.row(cells(client)));
        return table.text(true);
    }

    private String table()
    {
        final boolean hasPaths = clients.stream().anyMatch((client) -> null != client.path());
        final Table table = new Table("ID", "NAME", "LAG", "READ/S", "WRITTEN/S", "READS", "WRITES",
            "HOST", "PROCESS", "USER", "TRANSPORT", "VERSION",
            clients.stream().anyMatch(ClientList::isActive) ? "ACTIVE FOR" : "=",
            hasPaths ? "RTT" : "=", hasPaths ? "WINDOW" : "=", hasPaths ? "LOSS" : "=");
        for (final ClientInfo client : clients)
        {
            final ClientTraffic traffic = client.traffic();
            table.row(client.id(), client.name(), lagText(traffic), traffic.readPerSecond(), traffic.writtenPerSecond(),
                shown(client.reads()), shown(client.writes()), client.host(), processId(client), orNull(client.user()),
                shown(client.transports()), orNull(client.version()), shown(client.activeServices()),
                ofPath(client, (path) -> decimal(path.rttUs() / 1e3, "ms")),
                ofPath(client, (path) -> Sizes.text(path.windowLength())),
                ofPath(client, (path) -> decimal(path.lossPpm() / 1e4, "%")));
        }
        return table.toString().stripTrailing();
    }

    private static Object ofPath(final ClientInfo client, final Function<PathStatus, Object> figure)
    {
        return null == client.path() ? null : figure.apply(client.path());
    }

    private static String decimal(final double value, final String unit)
    {
        return String.format(Locale.ROOT, "%.1f %s", value, unit);
    }

    private static boolean isActive(final ClientInfo client)
    {
        return !client.activeServices().isEmpty();
    }

    private static String lagText(final ClientTraffic traffic)
    {
        if (0 == traffic.lagBytes())
        {
            return Long.toString(traffic.lag());
        }
        return (0 == traffic.lag() ? "" : traffic.lag() + " + ") + Sizes.text(traffic.lagBytes());
    }

    private static Long processId(final ClientInfo client)
    {
        return 0 == client.processId() ? null : client.processId();
    }

    private static String shown(final List<String> names)
    {
        final int omitted = Math.max(0, names.size() - SHOWN_NAMES);
        return orNull(
            String.join(",", names.subList(0, names.size() - omitted)) + (omitted > 0 ? " +" + omitted : ""));
    }

    private static String orNull(final String text)
    {
        return text.isEmpty() ? null : text;
    }
}
