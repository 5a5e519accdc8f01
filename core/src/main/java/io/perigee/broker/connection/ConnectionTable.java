package io.perigee.broker.connection;

import io.perigee.broker.group.GroupTable;
import io.perigee.broker.request.ClientSession;
import io.perigee.broker.request.Feature;
import io.perigee.broker.request.RequestTable;
import io.perigee.broker.session.Activity;
import io.perigee.broker.session.OpenSessions;
import io.perigee.broker.session.Session;
import io.perigee.broker.session.SilentReaders;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicTable;
import io.perigee.protocol.ClientName;
import io.perigee.protocol.ClientRow;
import io.perigee.protocol.ClientTraffic;
import io.perigee.protocol.PathStatus;
import io.perigee.protocol.ServiceNames;
import org.agrona.collections.IntHashSet;
import org.agrona.concurrent.EpochClock;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import static io.perigee.protocol.ClientRow.MAX_NAMES;

/**
 * Lists and disconnects the connections of clients. The receivers of the lanes keep {@link #sessions()} current;
 * everything else belongs to the sequencer. Keys order the list: first those of sessions, then those of the
 * {@link SilentReaders} and the {@link GatewayRows}.
 */
public final class ConnectionTable implements Feature
{
    /** A page ends after so many rows, or after so many connections that do not match, to bound its duty cycle. */
    private static final int PAGE_ROWS = 64;
    private static final int PAGE_VISITS = 1024;
    /** Added to the keys of silent readers. */
    private static final long SILENT_KEYS = 1L << 61;

    final GatewayRows gateways;

    private final OpenSessions sessions = new OpenSessions();
    private final TopicTable topics;
    private final GroupTable groups;
    private final EpochClock clock;

    public ConnectionTable(final GroupTable groups, final EpochClock clock)
    {
        this.clock = clock;
        this.groups = groups;
        topics = groups.topics();
        gateways = new GatewayRows(sessions::contains);
    }

    public OpenSessions sessions()
    {
        return sessions;
    }

    @Override
    public void addRequests(final RequestTable requests)
    {
        requests.add(() -> new ClientQueryRequest(this));
        requests.add(() -> new ClientDisconnectRequest(this));
        requests.add(() -> new ClientReportRequest(gateways));
    }

    /**
     * Add the rows of one page to a list.
     *
     * @param topicName that the connections write or read; empty for all.
     * @return the key after which the next page starts; 0 after the last page.
     */
    long addPage(final long afterKey, final String topicName, final List<ClientRow> rows)
    {
        final Topic topic = topics.byName(topicName);
        if (null == topic && !topicName.isEmpty())
        {
            return 0;
        }

        if (0 == afterKey)
        {
            sessions.silent.prune(
                sessions.after(0).stream().filter((session) -> !(session instanceof ClientSession)), clock.time());
        }
        int visits = 0;
        for (final Session session : sessions.after(afterKey))
        {
            if (null == topic ? !isReplica(session) : session.activity.hasTopic(topic.id()))
            {
                rows.addAll(rowsOf(session));
            }
            if (isPageFull(rows, ++visits))
            {
                return session.listKey;
            }
        }
        return addSilentRows(afterKey, topic, visits, rows);
    }

    private long addSilentRows(
        final long afterKey, final Topic topic, final int earlierVisits, final List<ClientRow> rows)
    {
        int visits = earlierVisits;
        for (final SilentReaders.Entry entry : sessions.silent.after(afterKey - SILENT_KEYS))
        {
            if (null == topic || entry.activity().hasTopic(topic.id()))
            {
                rows.addAll(rowsOf(entry));
            }
            if (isPageFull(rows, ++visits))
            {
                return SILENT_KEYS + entry.key();
            }
        }
        return addGatewayRows(afterKey, null == topic ? "" : topic.name(), visits, rows);
    }

    private long addGatewayRows(
        final long afterKey, final String topicName, final int earlierVisits, final List<ClientRow> rows)
    {
        int visits = earlierVisits;
        for (final GatewayRows.Entry entry : gateways.after(afterKey))
        {
            final List<ClientRow> connection = gateways.connection(entry);
            if (topicName.isEmpty() || connection.stream().anyMatch((row) -> uses(row, topicName)))
            {
                rows.addAll(connection);
            }
            if (isPageFull(rows, ++visits))
            {
                return entry.key();
            }
        }
        return 0;
    }

    /** Returns false if the client has no connection. */
    boolean disconnect(final ClientName client)
    {
        boolean isFound = gateways.disconnect(client);
        isFound |= sessions.silent.remove(client);
        for (final Session session : sessions.after(0))
        {
            if (client.equals(session.info.client()) && !isReplica(session))
            {
                session.isDisconnectDue = true;
                isFound = true;
            }
        }
        return isFound;
    }

    private static boolean isPageFull(final List<ClientRow> rows, final int visits)
    {
        return rows.size() >= PAGE_ROWS || visits >= PAGE_VISITS;
    }

    private static boolean uses(final ClientRow row, final String topic)
    {
        return row.names().contains(topic) &&
            (row.names(ClientRow.WRITES).contains(topic) || row.names(ClientRow.READS).contains(topic));
    }

    /** A slave copies the log on the delivery lane, and names no version. A session that has pulled is a client's. */
    private static boolean isReplica(final Session session)
    {
        return !(session instanceof ClientSession) && session.info.link().version().isEmpty() &&
            session.activity.topicIds().isEmpty();
    }

    private List<ClientRow> rowsOf(final Session session)
    {
        final Activity activity = session.activity;
        final boolean isWriter = session instanceof ClientSession;
        final List<String> names = new ArrayList<>();
        topicsOf(activity).forEach((topic) ->
        {
            names.add((isWriter ? ClientRow.WRITES : ClientRow.READS).concat(topic.name()));
            addService(session, topic, names);
        });
        if (session instanceof final ClientSession member)
        {
            addGroups(member, names);
        }

        final ClientTraffic traffic = isWriter ?
            new ClientTraffic(activity.messages, activity.perSecond(), 0, 0, 0, 0) :
            new ClientTraffic(0, 0, activity.handled(), activity.perSecond(), activity.lag, activity.lagBytes);
        final PathStatus path = isWriter ? session.link().receivePath() : session.link().sendPath();
        return ClientRow.of(0, session.info.client(), session.info.link(), traffic, names).stream()
            .map((row) -> row.with(path)).toList();
    }

    private List<ClientRow> rowsOf(final SilentReaders.Entry reader)
    {
        final Activity activity = reader.activity();
        final ClientRow.Link link = reader.info().link();
        return ClientRow.of(0, reader.info().client(),
            new ClientRow.Link(link.address(), link.version(), ClientRow.SILENT, link.connectedMs()),
            new ClientTraffic(0, 0, activity.handled(), 0, activity.lag, activity.lagBytes),
            topicsOf(activity).map((topic) -> ClientRow.READS.concat(topic.name())).toList());
    }

    private Stream<Topic> topicsOf(final Activity activity)
    {
        return activity.topicIds().stream().mapToObj(topics::byId).filter(Objects::nonNull).limit(MAX_NAMES);
    }

    /** The active instance of a service is the one that has stored its last step. */
    private static void addService(final Session session, final Topic topic, final List<String> names)
    {
        final ServiceNames service = ServiceNames.ofTopic(topic.name(), topic.queueCount());
        if (null != service && session.id == topic.queue(ServiceNames.PROGRESS_QUEUE).stepSessionId)
        {
            names.add(ClientRow.ACTIVE_SERVICE.concat(service.service()));
        }
    }

    private void addGroups(final ClientSession member, final List<String> names)
    {
        final IntHashSet.IntIterator groupIds = member.groupIds.iterator();
        for (int count = 0; count < MAX_NAMES && groupIds.hasNext(); count++)
        {
            final String group = groups.nameOf(groupIds.nextValue());
            if (null != group)
            {
                names.add(ClientRow.GROUP.concat(group));
            }
        }
    }
}
