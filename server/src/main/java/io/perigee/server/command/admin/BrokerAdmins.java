package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.Names;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.SimilarNames;
import io.perigee.server.terminal.Terminal;
import org.agrona.CloseHelper;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Sends requests to several brokers, one after the other. A broker that does not answer gets no further requests, and
 * neither does one without the topic.
 */
public final class BrokerAdmins implements AutoCloseable
{
    private static final long QUERY_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Map<String, Admin> admins = new TreeMap<>();
    private final Set<String> silent = new TreeSet<>();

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
        String queried = topic.isEmpty() ? "" : Names.checkTopic(topic);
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
     * @return the results by broker, without brokers that did not answer or do not have the topic, group or message.
     * @throws RuntimeException if there is no result, or for any other error.
     */
    public <T> Map<String, T> request(final Function<Admin, T> requests)
    {
        final Map<String, T> results = new TreeMap<>();
        PerigeeException failure = null;
        final int count = admins.size();
        for (final String name : List.copyOf(admins.keySet()))
        {
            try
            {
                if (!silent.contains(name))
                {
                    results.put(name, requests.apply(admins.get(name)));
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
            throw silent.isEmpty() || 1 == count ? failure :
                new CommandException(ErrorCode.BROKER_UNREACHABLE, silence());
        }
        return results;
    }

    /** Send requests to one broker. */
    public void request(final String name, final Consumer<Admin> requests)
    {
        requests.accept(admins.get(name));
    }

    /**
     * Fail if a broker did not answer.
     *
     * @param result at the other brokers, as the start of a sentence.
     */
    public void checkAllAnswered(final String result)
    {
        if (!silent.isEmpty())
        {
            throw new CommandException(ErrorCode.BROKER_UNREACHABLE, result + ", but " + silence(),
                "Run the command again when all brokers run.");
        }
    }

    /** Report brokers that did not answer, and return the exit code. */
    public int report(final Terminal terminal)
    {
        if (silent.isEmpty())
        {
            return ExitCode.OK;
        }
        terminal.err().println(silence());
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
            case BROKER_UNREACHABLE, NO_BROKER, NOT_MASTER, NOT_LEADER -> silent.add(name);
            case GROUP_NOT_FOUND, MESSAGE_NOT_FOUND ->
            {
            }
            case TOPIC_NOT_FOUND -> admins.remove(name).close();
            default -> throw failure;
        }
    }

    private String silence()
    {
        return (1 == silent.size() ? "broker " : "brokers ") + String.join(", ", silent) + " did not answer";
    }
}
