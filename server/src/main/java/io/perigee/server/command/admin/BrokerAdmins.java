package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RouteScope;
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
import java.util.stream.Stream;

/**
 * Sends requests to several brokers, one after the other. A broker that fails or does not answer does not stop the
 * others. It gets no further requests, and neither does one without the topic. A broker that is away gets none at all,
 * and counts as one that did not answer.
 */
public final class BrokerAdmins implements AutoCloseable
{
    private static final long QUERY_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A stopped follower stays registered for minutes, and must not delay each request by the usual timeout. */
    private static final Duration FOLLOWER_TIMEOUT = Duration.ofSeconds(2);

    private final Map<String, Admin> admins = new TreeMap<>();
    private final Set<String> silent = new TreeSet<>();
    /** Those of the silent brokers that are not registered. */
    private final Set<String> away = new TreeSet<>();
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
        try (Admin admin = client.admin())
        {
            return of(client, brokers(admin, topic));
        }
    }

    /** Find all replicas of all brokers. Nothing is sent to them yet. */
    public static BrokerAdmins findReplicas(final PerigeeClient client)
    {
        final Map<String, BrokerInfo> replicas = new HashMap<>();
        try (Admin admin = client.admin())
        {
            brokers(admin, "");
            replicasAndAway(admin).forEach((replica) -> replicas.put(
                replica.name() + (replica.isMaster() || replica.isAway() ? "" : "/" + replica.replicaId()), replica));
        }
        return new BrokerAdmins(replicas.keySet(), (name) -> client.admin(replicas.get(name))
            .timeout(replicas.get(name).isMaster() ? Admin.TIMEOUT_DEFAULT : FOLLOWER_TIMEOUT))
            .withAway(replicas.values());
    }

    /** The registered replicas of all brokers, followed by the brokers that are away. */
    public static List<BrokerInfo> replicasAndAway(final Admin admin)
    {
        // In this order, a broker that stops or starts between the two queries is listed once.
        final List<BrokerInfo> brokers = admin.brokers();
        final List<BrokerInfo> replicas = admin.replicas("");
        final Set<String> present = replicas.stream().map(BrokerInfo::name).collect(Collectors.toSet());

        return Stream.concat(replicas.stream(), brokers.stream().filter((broker) -> !present.contains(broker.name()))
            .map((broker) -> broker.as(RouteScope.AWAY, broker.term()))).toList();
    }

    /** The line about a broker that is away, with the command that ends that state. */
    public static String awayText(final String name)
    {
        return "broker " + name + " is away (" + ErrorCode.BROKER_AWAY.label() + "). " + awayFix(name);
    }

    public static String awayFix(final String name)
    {
        return ErrorCode.BROKER_AWAY.hint().replace("NAME", name);
    }

    /**
     * Find the brokers of a cluster. Nothing is sent to them yet.
     *
     * @param cluster null for all brokers.
     */
    public static BrokerAdmins findCluster(final PerigeeClient client, final String cluster)
    {
        return of(client, registered(client, cluster));
    }

    /**
     * Query the NameServer for the brokers of a cluster, with those that are away.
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
                final List<BrokerInfo> found = admin.brokers(queried);
                // The route of a topic names each of its brokers that is away.
                final boolean isOfAllBrokers = !topic.isEmpty() && queried.isEmpty();
                return isOfAllBrokers && !found.stream().allMatch(BrokerInfo::isAway) ?
                    found.stream().filter((broker) -> !broker.isAway()).toList() : found;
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

    /** Names of the brokers that did not answer, or are away. */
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
        silent.retainAll(names());
        away.retainAll(names());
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
            throw null != failure && isCommon ? failure :
                new CommandException(code(), faults(), away.isEmpty() ? code().hint() : awayFix());
        }
        return results;
    }

    /** Send requests to one broker. */
    public void request(final String name, final Consumer<Admin> requests)
    {
        if (away.contains(name))
        {
            throw new CommandException(ErrorCode.BROKER_AWAY, faults(), awayFix());
        }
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
            throw new CommandException(code(), result + ", but " + faults(), fix());
        }
    }

    /**
     * Fail if a broker is known to be missing, before a change that must not be made at a part of the brokers.
     *
     * @param refusal as the start of a sentence.
     */
    public void checkNoneMissing(final String refusal)
    {
        if (!haveAllAnswered())
        {
            throw new CommandException(code(), refusal + ", because " + faults(), fix());
        }
    }

    /** Report brokers that failed or did not answer, and return the exit code. */
    public int report(final Terminal terminal)
    {
        if (haveAllAnswered())
        {
            return ExitCode.OK;
        }
        terminal.err().println(faults() + (away.isEmpty() ? "" : ". " + awayFix()));
        return ExitCode.PARTIAL;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(admins.values());
    }

    private static BrokerAdmins of(final PerigeeClient client, final List<BrokerInfo> brokers)
    {
        return new BrokerAdmins(brokers.stream().map(BrokerInfo::name).toList(), client::admin).withAway(brokers);
    }

    private BrokerAdmins withAway(final Collection<BrokerInfo> brokers)
    {
        brokers.stream().filter(BrokerInfo::isAway).map(BrokerInfo::name).forEach(away::add);
        silent.addAll(away);
        return this;
    }

    private void onFailure(final String name, final PerigeeException failure)
    {
        switch (failure.code())
        {
            case INTERRUPTED -> throw failure;
            case BROKER_UNREACHABLE, NO_BROKER, NOT_MASTER, NOT_LEADER -> silent.add(name);
            case BROKER_AWAY ->
            {
                silent.add(name);
                away.add(name);
            }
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
        if (!failed.isEmpty())
        {
            return failed.firstEntry().getValue().code();
        }

        return away.isEmpty() ? ErrorCode.BROKER_UNREACHABLE : ErrorCode.BROKER_AWAY;
    }

    private String fix()
    {
        if (!failed.isEmpty())
        {
            return code().hint();
        }

        return away.isEmpty() ? "Run the command again when all brokers run." :
            awayFix() + " Then run this command again.";
    }

    private String awayFix()
    {
        return 1 == away.size() ? awayFix(away.iterator().next()) : ErrorCode.BROKER_AWAY.hint();
    }

    private String faults()
    {
        final List<String> faults = new ArrayList<>(errors());
        final List<String> registered = silent.stream().filter((name) -> !away.contains(name)).toList();
        if (!registered.isEmpty())
        {
            faults.add(subject(registered) + " did not answer");
        }
        if (!away.isEmpty())
        {
            faults.add(subject(away) + (1 == away.size() ? " is away" : " are away"));
        }
        return String.join("; ", faults);
    }

    private static String subject(final Collection<String> names)
    {
        return (1 == names.size() ? "broker " : "brokers ") + String.join(", ", names);
    }
}
