package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.SimilarNames;
import io.perigee.server.terminal.Terminal;
import org.agrona.CloseHelper;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Sends requests to several brokers, one after the other. A broker that fails or does not answer does not stop the
 * others. It gets no further requests, and neither does one without the topic.
 */
public final class BrokerAdmins implements AutoCloseable
{
    private static final long QUERY_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A stopped follower stays registered for minutes, and must not delay each request by the usual timeout. */
    private static final Duration FOLLOWER_TIMEOUT = Duration.ofSeconds(2);

    private final Map<String, Admin> admins = new TreeMap<>();
    private final Set<String> silent = new TreeSet<>();
    private final TreeMap<String, PerigeeException> failed = new TreeMap<>();

    public BrokerAdmins(final Collection<String> names, final Function<String, Admin> connector)
    {
        names.forEach((name) -> admins.put(name, connector.apply(name)));
    }

    /**
     * Find brokers. Nothing is sent to them yet.
     *
     * @param topic that they have; empty for all brokers.
     */
    public static BrokerAdmins find(final PerigeeClient client, final String topic)
    {
        return new BrokerAdmins(names(client, topic), client::admin);
    }

    /** Find all replicas of all brokers. Nothing is sent to them yet. */
    public static BrokerAdmins findReplicas(final PerigeeClient client)
    {
        final Map<String, BrokerInfo> replicas = new HashMap<>();
        try (Admin admin = client.admin())
        {
            brokers(admin, "");
            admin.replicas("").forEach((replica) ->
                replicas.put(replica.name() + (replica.isMaster() ? "" : "/" + replica.replicaId()), replica));
        }
        return new BrokerAdmins(replicas.keySet(), (name) -> client.admin(replicas.get(name))
            .timeout(replicas.get(name).isMaster() ? Admin.TIMEOUT_DEFAULT : FOLLOWER_TIMEOUT));
    }

    /**
     * Find the brokers of a cluster. Nothing is sent to them yet.
     *
     * @param cluster null for all brokers.
     */
    public static BrokerAdmins findCluster(final PerigeeClient client, final String cluster)
    {
        return new BrokerAdmins(
            registered(client, cluster).stream().map(BrokerInfo::name).distinct().toList(), client::admin);
    }

    /**
     * Query the NameServer for the brokers of a cluster.
     *
     * @param cluster null for all brokers.
     * @throws CommandException if there is no such cluster.
     */
    public static List<BrokerInfo> registered(final PerigeeClient client, final String cluster)
    {
        final List<BrokerInfo> all;
        try (Admin admin = client.admin())
        {
            all = brokers(admin, "");
        }

        final List<BrokerInfo> found =
            all.stream().filter((broker) -> null == cluster || cluster.equals(broker.cluster())).toList();
        if (found.isEmpty())
        {
            throw new CommandException(ErrorCode.NO_BROKER, "there is no cluster '" + cluster + "'",
                "Known clusters: " +
                    all.stream().map(BrokerInfo::cluster).distinct().sorted().collect(Collectors.joining(", ")));
        }
        return found;
    }

    /** Names of the brokers that have a topic. */
    public static Set<String> names(final PerigeeClient client, final String topic)
    {
        final Set<String> names = new TreeSet<>();
        try (Admin admin = client.admin())
        {
            brokers(admin, topic).forEach((broker) -> names.add(broker.name()));
        }
        return names;
    }

    /**
     * Query the NameServer for the brokers of a topic; for all if it has no route yet. Waits for a broker that is
     * starting.
     */
    public static List<BrokerInfo> brokers(final Admin admin, final String topic)
    {
        final long startNs = System.nanoTime();
        String queried = topic.isEmpty() ? "" : NameChecks.checkTopic(topic);
        while (true)
        {
            try
            {
                return admin.brokers(queried);
            }
            catch (final PerigeeException ex)
            {
                final boolean isRouteMissing =
                    ErrorCode.TOPIC_NOT_FOUND == ex.code() || ErrorCode.NO_BROKER == ex.code();
                if (!isRouteMissing || System.nanoTime() - startNs > Admin.TIMEOUT_DEFAULT.toNanos())
                {
                    throw ex;
                }
                if (queried.isEmpty())
                {
                    LockSupport.parkNanos(QUERY_PAUSE_NS);
                }
                queried = "";
            }
        }
    }

    /** Reject the name of a broker that is not among the registered ones. */
    public static void checkName(final String name, final Collection<String> names)
    {
        if (!names.contains(name))
        {
            final String similar = SimilarNames.closest(name, List.copyOf(names));
            throw new CommandException(ErrorCode.NO_BROKER,
                "there is no broker '" + name + "'." + (null == similar ? "" : "  Did you mean '" + similar + "'?"),
                "See:  " + Terminal.COMMAND + " cluster");
        }
    }

    /** Whether more than one broker has the topic. */
    public boolean areSeveral()
    {
        return admins.size() > 1;
    }

    public Set<String> names()
    {
        return admins.keySet();
    }

    /** Names of the brokers that did not answer. */
    public Set<String> silent()
    {
        return silent;
    }

    /** One sentence for each error that brokers have answered with. */
    public List<String> errors()
    {
        final Map<String, List<String>> byError = failed.keySet().stream().collect(
            Collectors.groupingBy((name) -> failed.get(name).getMessage(), LinkedHashMap::new, Collectors.toList()));
        return byError.entrySet().stream().map((error) -> subject(error.getValue()) + " failed: " + error.getKey())
            .toList();
    }

    /** Send further requests to this broker only. */
    public void retain(final String name)
    {
        checkName(name, names());
        List.copyOf(names()).stream().filter((other) -> !name.equals(other))
            .forEach((other) -> admins.remove(other).close());
    }

    /** Column of a table for the name of the broker. Text has it only if there are several. */
    public String column()
    {
        return areSeveral() ? "BROKER" : "=broker";
    }

    /**
     * Send requests to each broker.
     *
     * @return the results by broker, without brokers that failed or do not have the topic, group or message.
     * @throws RuntimeException if there is no result, or the thread is interrupted.
     */
    public <T> Map<String, T> request(final Function<Admin, T> requests)
    {
        return requestNamed((name, admin) -> requests.apply(admin));
    }

    /** The same for requests that need the name of the broker. */
    public <T> Map<String, T> requestNamed(final BiFunction<String, Admin, T> requests)
    {
        final Map<String, T> results = new TreeMap<>();
        PerigeeException failure = null;
        final int count = admins.size();
        for (final String name : List.copyOf(admins.keySet()))
        {
            try
            {
                if (!silent.contains(name) && !failed.containsKey(name))
                {
                    results.put(name, requests.apply(name, admins.get(name)));
                }
            }
            catch (final PerigeeException ex)
            {
                failure = ex;
                onFailure(name, ex);
            }
        }

        if (results.isEmpty() && count > 0)
        {
            final boolean isCommon = haveAllAnswered() || 1 == count || count == failed.size() && 1 == errors().size();
            throw null != failure && isCommon ? failure : new CommandException(code(), faults());
        }
        return results;
    }

    /** Send requests to one broker. */
    public void request(final String name, final Consumer<Admin> requests)
    {
        requests.accept(admins.get(name));
    }

    /**
     * Fail if a broker failed or did not answer.
     *
     * @param result at the other brokers, as the start of a sentence.
     */
    public void checkAllAnswered(final String result)
    {
        if (!haveAllAnswered())
        {
            throw new CommandException(code(), result + ", but " + faults(),
                failed.isEmpty() ? "Run the command again when all brokers run." : code().hint());
        }
    }

    /** Report brokers that failed or did not answer, and return the exit code. */
    public int report(final Terminal terminal)
    {
        if (haveAllAnswered())
        {
            return ExitCode.OK;
        }
        terminal.err().println(faults());
        return ExitCode.PARTIAL;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(admins.values());
    }

    private void onFailure(final String name, final PerigeeException failure)
    {
        switch (failure.code())
        {
            case INTERRUPTED -> throw failure;
            case BROKER_UNREACHABLE, NO_BROKER, NOT_MASTER, NOT_LEADER -> silent.add(name);
            case GROUP_NOT_FOUND, MESSAGE_NOT_FOUND ->
            {
            }
            case TOPIC_NOT_FOUND -> admins.remove(name).close();
            default -> failed.put(name, failure);
        }
    }

    private boolean haveAllAnswered()
    {
        return silent.isEmpty() && failed.isEmpty();
    }

    private ErrorCode code()
    {
        return failed.isEmpty() ? ErrorCode.BROKER_UNREACHABLE : failed.firstEntry().getValue().code();
    }

    private String faults()
    {
        final List<String> faults = new ArrayList<>(errors());
        if (!silent.isEmpty())
        {
            faults.add(subject(silent) + " did not answer");
        }
        return String.join("; ", faults);
    }

    private static String subject(final Collection<String> names)
    {
        return (1 == names.size() ? "broker " : "brokers ") + String.join(", ", names);
    }
}
