package io.perigee.server.command.console;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.SystemTopics;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.admin.ClientList;
import io.perigee.server.command.admin.DeadLetterResend;
import io.perigee.server.command.admin.GroupReport;
import io.perigee.server.command.admin.LastValueReport;
import io.perigee.server.command.admin.OffsetReset;
import io.perigee.server.command.admin.PlaceCheck;
import io.perigee.server.command.admin.TestMessage;
import io.perigee.server.command.admin.TopicCreation;
import io.perigee.server.command.admin.TopicQueues;
import io.perigee.server.command.admin.TypedTag;
import io.perigee.server.command.sbe.SbeSchemas;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Place;
import io.perigee.server.terminal.Table;
import io.perigee.settings.SettingValue;
import org.agrona.concurrent.BackoffIdleStrategy;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The resources below {@code /api/v1/}, as JSON. Called by the threads of the HTTP server.
 */
final class ConsoleApi implements AutoCloseable
{
    private static final long MIN_PARK_NS = 200_000;
    private static final long MAX_PARK_NS = 1_000_000;
    private static final long LONG_POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int MAX_REQUESTS = 4;
    private static final long REQUEST_WAIT_S = 2;
    private static final long MAX_FOUND_BYTES = 16 * 1024 * 1024;
    private static final int RANGE_DEFAULT_S = 300;
    private static final int QUEUES_DEFAULT = 4;

    private final PerigeeClient client;
    private final SbeSchemas schemas;
    private final ClusterSampler sampler;
    private final Semaphore requests = new Semaphore(MAX_REQUESTS, true);

    ConsoleApi(final ClientContext context, final SbeSchemas schemas)
    {
        this.schemas = schemas;
        // Waiting for an answer must not take a core from a broker of this host.
        context.idleStrategy(() -> new BackoffIdleStrategy(0, 0, MIN_PARK_NS, MAX_PARK_NS));
        // A broker reports that the last messages of a queue lack a tag only at the end of a long poll.
        context.set(ClientContext.LONG_POLL, LONG_POLL_NS);
        this.client = PerigeeClient.connect(context.set(ClientContext.MAX_FOUND_BYTES, MAX_FOUND_BYTES));
        try
        {
            this.sampler = new ClusterSampler(client);
        }
        catch (final RuntimeException ex)
        {
            client.close();
            throw ex;
        }
    }

    String call(final ApiRoute route, final Query query, final boolean mayWrite)
    {
        return switch (route)
        {
            case STATUS -> sampler.snapshot().addStatus(new JsonText().beginObject())
                .field("nameServers", client.context().get(ClientContext.NAMESERVERS))
                .field("mayWrite", mayWrite).endObject().toString();
            case TOPICS -> sampler.snapshot().topics().page(query);
            case GROUPS -> sampler.snapshot().groups(query.text("topic", null)).page(query);
            case BROKERS -> sampler.snapshot().brokers();
            case TRANSACTIONS -> sampler.snapshot().transactions();
            case SERVICES -> sampler.snapshot().services();
            case FEEDS -> sampler.snapshot().feeds();
            case CLIENTS -> requestReplicas((replicas) -> clients(replicas, query));
            case DISCONNECT ->
                requestReplicas((replicas) -> ClientList.nameAsJson(ClientList.disconnect(replicas, query.text("id"))));
            case HISTORY -> sampler.history(query.text("group", null), rangeS(query));
            case LATENCY -> sampler.latency(query.text("broker", null))
                .json((int)query.number("window", 10, 0, LatencyHistory.MAX_WINDOW_S), rangeS(query));
            case TOPIC -> request(1, query.text("name"),
                (brokers) -> TopicQueues.text(brokers, query.text("name"), null, true));
            case LAST_VALUES -> request(1, query.text("name"), (brokers) ->
                LastValueReport.text(brokers, (admin) -> admin.describeLastValues(query.text("name")), true));
            case SETTINGS -> request(1, "", (brokers) -> settings(brokers, query.text("broker")));
            case GROUP -> request(1, "", (brokers) -> GroupReport.text(brokers, query.text("name"), true));
            case RESET_PREVIEW -> request(1, query.text("topic"), (brokers) ->
                preview(query).json(brokers, target(brokers, query)));
            // One at a time, because a body may take 64 MiB when it is decompressed.
            case MESSAGES -> request(MAX_REQUESTS - 1, query.text("topic"),
                new MessagePage(client, schemas, query)::json);
            case VALUES -> request(1, query.text("topic"), new RecordTables(schemas, query)::values);
            case DELAYED -> request(1, query.text("topic"), new RecordTables(schemas, query)::delayed);
            case RESET -> sampled(request(1, query.text("topic"), (brokers) -> reset(brokers, query)));
            // One at a time: two would both copy the same dead letters.
            case RESEND -> sampled(request(MAX_REQUESTS - 1, "",
                (brokers) -> new DeadLetterResend(client, query.text("group")).apply(brokers)));
            case CREATE_TOPIC -> createTopic(query);
            case SEND -> send(query);
            case LOGIN, LOGOUT -> throw new IllegalStateException(route + " needs no cluster");
        };
    }

    @Override
    public void close()
    {
        // The memory of the client must not be released while a request reads it.
        requests.acquireUninterruptibly(MAX_REQUESTS);
        // Runners do not wait for their threads if this one is interrupted.
        final boolean isInterrupted = Thread.interrupted();
        sampler.close();
        client.close();
        if (isInterrupted)
        {
            Thread.currentThread().interrupt();
        }
    }

    /** The page that follows a change must not show the figures from before it. */
    private String sampled(final String answer)
    {
        sampler.awaitNewSamples();
        return answer;
    }

    private static String reset(final BrokerAdmins brokers, final Query query)
    {
        query.checkApart("to", "offsets");
        return query.has("offsets") ? preview(query).confirm(brokers, QueueMarks.of(query, "offsets")) :
            new OffsetReset(query.text("group"), query.text("topic"), target(brokers, query))
                .apply(brokers, true);
    }

    private String createTopic(final Query query)
    {
        final String name = checkOrdinary(query.text("name"));
        final int queues = (int)query.number("queues", QUEUES_DEFAULT, 1, Integer.MAX_VALUE);

        return request(1, "", (brokers) -> new JsonText().beginObject().field("topic", name).field("queues", queues)
            .field("created", TopicCreation.create(brokers, name, queues, false)).endObject().toString());
    }

    private String send(final Query query)
    {
        final TestMessage message = new TestMessage(
            checkOrdinary(query.text("topic")), query.text("key", ""), query.exact("tag"), query.exact("body"));
        TypedTag.flaw(message.tag()).ifPresent((flaw) ->
        {
            throw Query.invalid(flaw);
        });

        return request(1, message.topic(), (brokers) -> message.send(client));
    }

    /** A typed message lacks the properties of a retry, a dead letter or a gateway's setting. */
    private static String checkOrdinary(final String topic)
    {
        if (SystemTopics.groupStart(topic) > 0 || SystemTopics.GATEWAY.equals(topic))
        {
            throw new CommandException(ErrorCode.TOPIC_NAME_INVALID, "topic '" + topic + "' is reserved for " +
                (SystemTopics.GATEWAY.equals(topic) ? "gateways" : "the failed messages of a group"),
                "Choose another name.");
        }

        return topic;
    }

    private static String settings(final BrokerAdmins brokers, final String broker)
    {
        final Table table = new Table("=name", "=value", "=isDefault");
        brokers.retain(broker);
        brokers.request(Admin::listSettings).values().stream().flatMap(List::stream)
            .sorted(Comparator.comparing(SettingValue::isDefault).thenComparing(SettingValue::name))
            .forEach((setting) -> table.row(setting.name(), setting.value(), setting.isDefault()));
        return table.text(true);
    }

    private static String clients(final BrokerAdmins replicas, final Query query)
    {
        final ClientList list = ClientList.read(replicas, query.text("topic", ""));
        final List<String> columns = Stream.of(ClientList.columns()).map((column) -> column.substring(1)).toList();
        return new Listing(columns, list.clients().stream()
            .filter((client) -> !query.has("id") || query.text("id").equals(client.id())).map(list::cells).toList())
            .page("-backlog", query);
    }

    private static int rangeS(final Query query)
    {
        return (int)query.number("seconds", RANGE_DEFAULT_S, 1, History.MAX_ROWS);
    }

    private static ResetPreview preview(final Query query)
    {
        return new ResetPreview(query.text("group"), query.text("topic"));
    }

    private static Place target(final BrokerAdmins brokers, final Query query)
    {
        final Place target = query.place("to");
        new PlaceCheck(brokers, query.text("topic"), List.of()).check(target);
        return target;
    }

    /** Send requests to the brokers of a topic. The result names the brokers that failed or did not answer. */
    private String request(final int permits, final String topic, final Function<BrokerAdmins, String> json)
    {
        return request(permits, () -> BrokerAdmins.find(client, topic), json);
    }

    private String requestReplicas(final Function<BrokerAdmins, String> json)
    {
        return request(1, () -> BrokerAdmins.findReplicas(client), json);
    }

    private String request(
        final int permits, final Supplier<BrokerAdmins> finder, final Function<BrokerAdmins, String> json)
    {
        acquire(permits);
        try (BrokerAdmins brokers = finder.get())
        {
            final String result = json.apply(brokers);

            return new JsonText().beginObject().name("result").raw(result).field("silent", brokers.silent())
                .field("errors", brokers.errors()).field("asOfMs", System.currentTimeMillis()).endObject().toString();
        }
        finally
        {
            requests.release(permits);
        }
    }

    private void acquire(final int permits)
    {
        try
        {
            if (requests.tryAcquire(permits, REQUEST_WAIT_S, TimeUnit.SECONDS))
            {
                return;
            }
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
        throw new CommandException(
            ErrorCode.SEARCH_BUSY, "the console is waiting for answers to other requests", "Try again.");
    }
}
