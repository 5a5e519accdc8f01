package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.bundle.HttpPages;
import io.perigee.server.command.bundle.ServerFiles;
import io.perigee.server.command.bundle.SupportBundle;
import io.perigee.server.terminal.BuildVersion;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.Failures;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Terminal;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.aeron.AeronCounters;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import static io.perigee.journal.JournalContext.DIRECTORY;

/**
 * {@code perigee support-bundle}: collects files and the output of other verbs for a bug report.
 */
@Command(
    name = "support-bundle",
    description = "Collect logs, counters and checks of a server in a zip file, without messages and secrets.",
    footer = {"", "Also works for a server that is dead. Exits with 0 if the file was written."})
final class SupportBundleCommand implements Callable<Integer>
{
    private final Terminal terminal;

    @Mixin
    private ClientOptions client;

    @Option(
        names = "--data", paramLabel = "DIR",
        description = "Data directory. Default: that of --config, or " + DefaultDirectories.USUAL + "/dev.")
    private Path dataDirectory;

    @Option(names = "--out", paramLabel = "FILE", description = "File to create. Default: perigee-support-TIME.zip.")
    private Path file = Path.of(
        "perigee-support-" + Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replace(":", "") + ".zip");

    SupportBundleCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        final boolean areSettingsValid = loadSettings();
        final PerigeeServerContext context = new PerigeeServerContext();
        ServerOptions.applyDirectory(context, dataDirectory, DefaultDirectories.DEV, terminal);
        final String data = context.get(DIRECTORY).toString();
        final List<String> secrets = Stream.of(BrokerContext.ADMIN_TOKEN, ClientContext.ADMIN_TOKEN)
            .map((secret) -> System.getProperty(secret.name(), "")).toList();

        try (SupportBundle bundle = new SupportBundle(file, secrets, terminal.shutdownSignal()))
        {
            // First, because the media driver of a client deletes the counters of a dead server.
            new ServerFiles(bundle).collect(context.get(DIRECTORY), context.get(MediaDriverContext.DIRECTORY));
            bundle.add("version.txt",
                () -> String.join("\n", new BuildVersion().getVersion()) + "\ncollected " + Instant.now() + "\n");
            if (areSettingsValid)
            {
                bundle.add("settings.txt", () -> context.toString().replace(" perigee.", "\nperigee.") + "\n");
            }
            else
            {
                bundle.omit("settings.txt", "the settings are not valid");
            }
            bundle.add("journal-ls.txt", () -> run("journal", "ls", data));
            bundle.add("journal-verify.txt", () -> run("journal", "verify", data));
            addServers(bundle, context);
            bundle.addStarted();
            bundle.missing().forEach(terminal.err()::println);
        }

        terminal.out().println(client.isJson() ?
            new JsonText().beginObject().field("file", file.toString()).endObject() : "wrote " + file);
        return terminal.shutdownSignal().isRequested() ? ExitCode.INTERRUPTED : ExitCode.OK;
    }

    /** Invalid settings may be why the server is dead. Their error may quote a secret, and stays out of the bundle. */
    private boolean loadSettings()
    {
        try
        {
            client.loadSettings();
            return true;
        }
        catch (final CommandException ex)
        {
            terminal.err().println("the settings are left out: " + ex.getMessage());
            return false;
        }
    }

    private void addServers(final SupportBundle bundle, final PerigeeServerContext context)
    {
        final String ofBroker = context.get(PerigeeServerContext.NAMESERVERS);
        final String nameServers = client.areNameServersGiven() ? client.nameServers() :
            ofBroker.isEmpty() ? "127.0.0.1:" + context.get(PerigeeServerContext.PORT) : ofBroker;
        startClientVerb(bundle, "doctor.txt", nameServers, "doctor", "--data", context.get(DIRECTORY).toString());
        // The other verbs would disturb its measurements.
        bundle.addStarted();

        final List<BrokerInfo> brokers = brokers(bundle, nameServers);
        brokers.stream().filter(BrokerInfo::isAway).map(BrokerInfo::name)
            .forEach((name) -> bundle.omit("the state of " + name, BrokerAdmins.awayText(name)));
        final List<Integer> ports = brokers.stream().filter((broker) -> !broker.isAway()).map(BrokerInfo::address)
            .filter((address) -> AeronCounters.isDriverLive(address.driverDirectory()))
            .map(BrokerAddress::requestPort).toList();
        // A broker may run although no NameServer knows it. With -n alone, the default port is that of another one.
        final boolean isPortKnown = !client.areNameServersGiven() || !ofBroker.isEmpty();
        final int configuredPort = ofBroker.isEmpty() ?
            context.get(PerigeeServerContext.PORT) + 1 : context.get(PerigeeServerContext.BROKER_PORT);
        try
        {
            (ports.isEmpty() && isPortKnown ? List.of(configuredPort) : ports).stream().map(context::httpAddress)
                .filter(Objects::nonNull).distinct()
                .forEach((address) -> HttpPages.collect(bundle, address, metricsCredentials(context)));
        }
        catch (final IllegalArgumentException ex)
        {
            bundle.omit("health and metrics", ex.getMessage());
        }

        if (!brokers.isEmpty())
        {
            for (final String verb : List.of("cluster", "topics", "groups", "stat"))
            {
                startClientVerb(bundle, verb + ".txt", nameServers, verb);
            }
            startClientVerb(bundle, "stat-latency.txt", nameServers, "stat", "latency");
            startClientVerb(bundle, "access-status.txt", nameServers, "access", "status");
        }
    }

    /** A broker also shows its metrics to its own credentials. Null if there are none. */
    private Path metricsCredentials(final PerigeeServerContext context)
    {
        return null == client.givenCredentials() && SecurityMode.OFF != context.securityMode() ?
            Path.of(context.get(PerigeeServerContext.CREDENTIALS)) : client.credentials();
    }

    private static List<BrokerInfo> brokers(final SupportBundle bundle, final String nameServers)
    {
        try (PerigeeClient perigee = PerigeeClient.connect(ClientOptions.context(nameServers));
            Admin admin = perigee.admin())
        {
            return BrokerAdmins.replicasAndAway(admin);
        }
        catch (final RuntimeException ex)
        {
            bundle.omit("cluster, topics, groups and stat", Failures.translate(ex).getMessage());
            return List.of();
        }
    }

    private void startClientVerb(
        final SupportBundle bundle, final String name, final String nameServers, final String... args)
    {
        final List<String> all = new ArrayList<>(List.of(args));
        all.addAll(List.of("-n", nameServers));
        Stream.ofNullable(client.givenCredentials()).forEach((path) -> all.add("--credentials=" + path));
        bundle.start(name, () -> run(all.toArray(String[]::new)));
    }

    private String run(final String... args)
    {
        final ByteArrayOutputStream output = new ByteArrayOutputStream();
        final PrintStream stream = new PrintStream(output, false, StandardCharsets.UTF_8);
        final int exitCode = PerigeeCommand.execute(
            new Terminal(InputStream.nullInputStream(), stream, stream, terminal.shutdownSignal()), args);
        return output.toString(StandardCharsets.UTF_8) + "exit code " + exitCode + "\n";
    }
}
