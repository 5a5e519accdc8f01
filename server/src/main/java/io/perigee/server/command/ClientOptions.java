package io.perigee.server.command;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.server.ConfigFile;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.terminal.OutputOptions;
import io.perigee.server.terminal.Terminal;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import static io.perigee.client.ClientContext.NAMESERVER_TIMEOUT;

/**
 * Options of verbs that connect to a server.
 */
final class ClientOptions
{
    static final String NAMESERVER_TEXT = "NameServer to ask; several are separated by commas. Default: the setting " +
        "perigee.client.nameservers, else the environment's NAMESRV_ADDR, else 127.0.0.1:9876.";

    /** Also read by RocketMQ's tools; semicolons separate several. */
    private static final String NAMESERVER_VARIABLE = "NAMESRV_ADDR";
    /** With the time that a JVM takes to start, a dead NameServer is reported within two seconds. */
    private static final long NAMESERVER_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(1_000);

    @Option(names = {"-n", "--nameserver"}, paramLabel = "HOST[:PORT]", description = NAMESERVER_TEXT)
    private String nameServer;

    @Mixin
    private OutputOptions output;

    @Option(
        names = "--config", paramLabel = "FILE",
        description = "Settings, in HOCON or as properties. See docs/reference/configuration.md.")
    private Path configFile;

    @Option(
        names = "--credentials", paramLabel = "FILE",
        description = "Act as the owner of this file from 'access issue', over UDP with TLS.")
    private Path credentials;

    /** Whether the user names NameServers, in one way or another. */
    boolean areNameServersGiven()
    {
        return null != nameServer || isVariableSet() || isSettingSet();
    }

    boolean isJson()
    {
        return output.isJson();
    }

    /**
     * Print the result of requests to all brokers of a topic, and explain how to create an unknown one.
     *
     * @param topic empty for all brokers.
     * @return the exit code.
     */
    int request(final Terminal terminal, final String topic, final Function<BrokerAdmins, String> requests)
    {
        return request(terminal, topic, (perigee) -> BrokerAdmins.find(perigee, topic), requests);
    }

    /**
     * Print the result of requests to all brokers of a cluster.
     *
     * @param cluster null for all brokers.
     * @return the exit code.
     */
    int requestCluster(final Terminal terminal, final String cluster, final Function<BrokerAdmins, String> requests)
    {
        return request(terminal, "", (perigee) -> BrokerAdmins.findCluster(perigee, cluster), requests);
    }

    /**
     * Print the result of requests to each replica of each broker.
     *
     * @param topic that must exist, unless it is empty.
     * @return the exit code.
     */
    int requestReplicas(final Terminal terminal, final String topic, final Function<BrokerAdmins, String> requests)
    {
        return request(terminal, topic, (perigee) ->
        {
            if (!topic.isEmpty())
            {
                try (BrokerAdmins brokers = BrokerAdmins.find(perigee, topic))
                {
                    brokers.request((admin) -> admin.describeTopic(topic));
                }
            }
            return BrokerAdmins.findReplicas(perigee);
        }, requests);
    }

    /**
     * Print the result of requests to all brokers, again and again if the user wants that.
     *
     * @return the exit code.
     */
    int watch(final Terminal terminal, final WatchOptions watch, final Function<BrokerAdmins, String> requests)
    {
        try (PerigeeClient perigee = connect())
        {
            return watch.repeat(terminal, isJson(), () ->
            {
                final int exitCode = print(terminal, BrokerAdmins.find(perigee, ""), requests);
                watch.pause(terminal);
                return exitCode;
            });
        }
    }

    private int request(
        final Terminal terminal,
        final String topic,
        final Function<PerigeeClient, BrokerAdmins> finder,
        final Function<BrokerAdmins, String> requests)
    {
        try (PerigeeClient perigee = connect())
        {
            try
            {
                return print(terminal, finder.apply(perigee), requests);
            }
            catch (final PerigeeException ex)
            {
                throw TopicErrors.explain(ex, perigee, topic);
            }
        }
    }

    private static int print(
        final Terminal terminal, final BrokerAdmins found, final Function<BrokerAdmins, String> requests)
    {
        try (BrokerAdmins brokers = found)
        {
            terminal.out().println(requests.apply(brokers));
            return brokers.report(terminal);
        }
    }

    PerigeeClient connect()
    {
        loadSettings();
        return PerigeeClient.connect(context());
    }

    /** Call it after {@link #loadSettings()}. */
    ClientContext context()
    {
        return context(nameServers(), credentials);
    }

    /** The file of the option, or else of the loaded setting; null if there is none. */
    Path credentials()
    {
        final String setting = new AeronClientContext().get(AeronClientContext.CREDENTIALS);
        return null != credentials || setting.isEmpty() ? credentials : Path.of(setting);
    }

    /** The file of the option alone; null if it is not given. */
    Path givenCredentials()
    {
        return credentials;
    }

    /**
     * A context that acts as the owner of some credentials. It selects UDP, because shared memory has all rights.
     *
     * @param credentials null leaves both to the settings.
     */
    static ClientContext context(final String nameServers, final Path credentials)
    {
        final ClientContext context = context(nameServers).credentials(credentials);
        return null == credentials || AeronClientContext.CHANNEL.isConfigured() ? context :
            context.aeronContext(new AeronClientContext().set(AeronClientContext.CHANNEL, ChannelPreference.UDP));
    }

    static ClientContext context(final String nameServers)
    {
        final ClientContext context = new ClientContext().set(ClientContext.LOGS_FAULTS, false)
            .nameServers(nameServers);
        return NAMESERVER_TIMEOUT.isConfigured() ? context : context.set(NAMESERVER_TIMEOUT, NAMESERVER_TIMEOUT_NS);
    }

    /** Name a tool in the list of clients, unless the settings do. */
    static ClientContext named(final ClientContext context, final String tool)
    {
        return null != context.clientId() ? context : context.clientId(tool + "-" + ProcessHandle.current().pid());
    }

    void loadSettings()
    {
        ConfigFile.apply(configFile);
    }

    /** Call it after {@link #loadSettings()}. */
    String nameServers()
    {
        return nameServers(nameServer);
    }

    /** @param given by an option; null if it was not. */
    static String nameServers(final String given)
    {
        return null != given ? given : isVariableSet() && !isSettingSet() ?
            System.getenv(NAMESERVER_VARIABLE).replace(';', ',') : new ClientContext().get(ClientContext.NAMESERVERS);
    }

    private static boolean isVariableSet()
    {
        final String variable = System.getenv(NAMESERVER_VARIABLE);
        return null != variable && !variable.isBlank();
    }

    private static boolean isSettingSet()
    {
        return null != System.getProperty(ClientContext.NAMESERVERS.name());
    }
}
