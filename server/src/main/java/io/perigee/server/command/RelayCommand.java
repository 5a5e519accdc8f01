package io.perigee.server.command;

import io.perigee.client.Bookmark;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.lowlatency.admin.KeyMoveCheck;
import io.perigee.client.internal.lowlatency.relay.Relay;
import io.perigee.client.internal.lowlatency.relay.RelayFault;
import io.perigee.client.internal.lowlatency.relay.RelaySetup;
import io.perigee.client.internal.lowlatency.relay.Reset;
import io.perigee.journal.Names;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.ConfigFile;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.metrics.HttpEndpoint;
import io.perigee.server.metrics.ProcessMetrics;
import io.perigee.server.metrics.RelayMetrics;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.DurationConverter;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.Place;
import io.perigee.server.terminal.PlaceParser;
import io.perigee.server.terminal.Systemd;
import io.perigee.server.terminal.Terminal;
import io.perigee.settings.TypedText;
import io.perigee.transport.aeron.AeronClientContext;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The verb {@code relay}: copies topics to another broker until it is stopped, or moves the bookmark of such a copy.
 */
@Command(
    name = "relay",
    description = "Copy topics to another broker, continuously, exactly once and in the order of the log.",
    sortOptions = false,
    footer = {
        "",
        "A second instance with the same options is a standby. See docs/relay.md.",
        "",
        "Example: perigee relay orders,fills --to-nameserver archive:9876"})
final class RelayCommand implements Callable<Integer>
{
    /** The limits of the brokers decide. Buffers grow only to the length of the messages that arrive. */
    private static final int MAX_MESSAGE_LENGTH = 64 * 1024 * 1024;
    private static final Duration MIN_TAKEOVER = Duration.ofMillis(100);
    private static final Duration MAX_TAKEOVER = Duration.ofHours(1);
    private static final Duration MAX_CLOCK_DIFFERENCE = Duration.ofMinutes(5);

    private final Terminal terminal;

    @Parameters(
        paramLabel = "TOPIC", split = ",", arity = "1..*",
        description = "Topics of the source. TOPIC=COPY gives a copy another name.")
    private List<String> topics;

    @Option(names = {"-n", "--nameserver"}, paramLabel = "HOST[:PORT]", description = ClientOptions.NAMESERVER_TEXT)
    private String nameServer;

    @Option(names = "--broker", paramLabel = "NAME", description = "The source, if several brokers have the topics.")
    private String broker;

    @Option(names = "--credentials", paramLabel = "FILE", description = "The file from 'access issue' for the source.")
    private Path credentials;

    @Option(
        names = "--to-nameserver", paramLabel = "HOST[:PORT]",
        description = "NameServer of the target. Default: that of the source.")
    private String targetNameServer;

    @Option(names = "--to-broker", paramLabel = "NAME", description = "The target, if that NameServer has several.")
    private String targetBroker;

    @Option(names = "--to-credentials", paramLabel = "FILE", description = "The same file for the target.")
    private Path targetCredentials;

    @Option(
        names = "--name", paramLabel = "NAME", defaultValue = "relay",
        description = "Tells the relays of one target apart. Default: ${DEFAULT-VALUE}.")
    private String name;

    @Option(
        names = "--archive",
        description = "Keep the position, store time and offset of each original in its copy, as ServiceReplay needs.")
    private boolean isArchive;

    @Option(
        names = "--takeover", paramLabel = "TIME", defaultValue = "3s", converter = DurationConverter.class,
        description = "Silence of the active instance after which a standby copies. Default: ${DEFAULT-VALUE}.")
    private Duration takeover;

    @Option(names = "--http", paramLabel = "ADDRESS", defaultValue = "off", descriptionKey = "relay.http")
    private String httpAddress;

    @Mixin
    private OpenOption open;

    @Option(
        names = "--reset", paramLabel = "PLACE", converter = ResetConverter.class,
        description = "Move the bookmark and exit: to earliest, latest, current, a time or a bookmark. " +
        "This can skip or repeat messages.")
    private Reset reset;

    @Option(
        names = "--config", paramLabel = "FILE",
        description = "Settings of both clients, in HOCON or as properties. See docs/reference/configuration.md.")
    private Path configFile;

    RelayCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        ConfigFile.apply(configFile);
        final List<RelaySetup.Topic> copied = topics.stream().map(RelaySetup.Topic::parse).toList();
        checkOptions(copied);
        final String nameServers = ClientOptions.nameServers(nameServer);
        final String targetNameServers = null == targetNameServer ? nameServers : targetNameServer;

        try (RelayHttp http = new RelayHttp(null == reset ? httpAddress : "off", httpCredentials(), open);
            PerigeeClient source = connect(nameServers, credentials);
            PerigeeClient target = connect(targetNameServers, targetCredentials);
            OtherSources otherSources = new OtherSources())
        {
            final boolean isOneCluster = nameServers.equals(targetNameServers);
            final String to = null != targetBroker ? targetBroker :
                soleBroker(() -> BrokerAdmins.names(target, ""), "--to-broker", RelayFault::hintAtTarget);
            final String from = null != broker ? broker :
                soleBroker(() -> sources(source, copied, isOneCluster ? to : ""), "--broker", ErrorCode::hint);
            final RelaySetup setup = new RelaySetup(
                name, source.context(), from, target.context(), to, copied, isArchive, takeover.toNanos());
            if (null == broker && null == reset)
            {
                otherSources.watch(source, setup, new TreeSet<>(List.of(from, isOneCluster ? to : from)));
            }
            run(setup, from + " at " + nameServers + " to " + to + " at " + targetNameServers, otherSources, http);
        }
        return ExitCode.OK;
    }

    private void checkOptions(final List<RelaySetup.Topic> copied)
    {
        if (takeover.compareTo(MIN_TAKEOVER) < 0 || takeover.compareTo(MAX_TAKEOVER) > 0)
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, "--takeover must be from 100ms to 1h");
        }
        if (null == targetNameServer && null == targetBroker && topics.stream().anyMatch((it) -> !it.contains("=")))
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, "the relay has no target",
                "Name it with --to-nameserver HOST:PORT or --to-broker NAME.");
        }
        if (!copied.stream().allMatch((topic) -> Names.isTopic(topic.source()) && Names.isTopic(topic.target())))
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID,
                "the name of a topic has only letters, digits and the signs % | - _", "List each topic by its name.");
        }
        if (null != reset && reset.timeMs() > System.currentTimeMillis() + MAX_CLOCK_DIFFERENCE.toMillis())
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, "--reset " + reset + " lies in the future",
                "Name an earlier time, or latest.");
        }
    }

    /** Those of the source, or else of the target; null without any. */
    private Path httpCredentials()
    {
        final String ofSetting = new AeronClientContext().get(AeronClientContext.CREDENTIALS);
        if (null != credentials)
        {
            return credentials;
        }
        return ofSetting.isEmpty() ? targetCredentials : Path.of(ofSetting);
    }

    private void run(
        final RelaySetup setup, final String route, final OtherSources otherSources, final RelayHttp endpoint)
    {
        try (Relay relay = new Relay(setup, reset); HttpEndpoint http = endpoint.start(terminal))
        {
            relay.creationCheck((topic) -> KeyMoveCheck.checkCreation(setup.target(), setup.targetBroker(), topic));
            final RelayRun run = new RelayRun(terminal, setup, relay, otherSources);
            if (null != reset)
            {
                terminal.out().println("relay '" + name + "' continues after " + run.reset());
                return;
            }
            if (null != http)
            {
                http.serve(run::problem, (out) ->
                {
                    ProcessMetrics.write(out, null);
                    RelayMetrics.write(out, name, relay.status(), run.hasFault(), System.currentTimeMillis());
                });
            }
            terminal.out().println("ready  relay '" + name + "' from " + route +
                ServerOptions.httpText(null == http ? null : http.address()));
            terminal.out().flush();
            Systemd.notifyReady(terminal.err());
            run.copy();
        }
    }

    private PerigeeClient connect(final String nameServers, final Path file)
    {
        return PerigeeClient.connect(
            ClientOptions.named(ClientOptions.context(nameServers, file), "relay-" + name)
            .maxMessageLengthBytes(MAX_MESSAGE_LENGTH));
    }

    /** The brokers that have one of the topics. The target has them too once it has copies. */
    private static Set<String> sources(
        final PerigeeClient client, final List<RelaySetup.Topic> copied, final String target)
    {
        final Set<String> names = new TreeSet<>();
        copied.forEach((topic) -> names.addAll(BrokerAdmins.names(client, topic.source())));
        if (names.size() > 1)
        {
            names.remove(target);
        }
        return names;
    }

    private static String soleBroker(
        final Supplier<Set<String>> candidates, final String option, final Function<ErrorCode, String> hint)
    {
        final Set<String> names;
        try
        {
            names = candidates.get();
        }
        catch (final PerigeeException ex)
        {
            throw new CommandException(ex.code(), ex.getMessage(),
                hint.apply(ex.code()) + " With " + option + " NAME the relay waits for that broker.", ex);
        }
        if (1 != names.size())
        {
            throw new CommandException(ErrorCode.BROKER_NOT_NAMED,
                "a relay connects two brokers, and one side has " + String.join(", ", names),
                "Name one with " + option + ". Each broker of the source needs a relay with its own --name.");
        }
        return names.iterator().next();
    }

    /** Reads the value of {@code --reset}. */
    static final class ResetConverter implements ITypeConverter<Reset>
    {
        @Override
        public Reset convert(final String typed)
        {
            final String text = TypedText.unquote(typed);
            if (Reset.CURRENT.toString().equalsIgnoreCase(text))
            {
                return Reset.CURRENT;
            }
            if (text.matches("\\d+(:\\d+){3}"))
            {
                return Reset.to(bookmark(text));
            }
            return PlaceParser.named(text).map((end) -> Place.EARLIEST.equals(end) ? Reset.EARLIEST : Reset.LATEST)
                .orElseGet(() -> Reset.toTime(
                PlaceParser.local().time(text, "earliest, latest, current, a bookmark, or ").toEpochMilli()));
        }

        private static Bookmark bookmark(final String text)
        {
            try
            {
                return Bookmark.parse(text);
            }
            catch (final PerigeeException ex)
            {
                throw new TypeConversionException(ex.getMessage());
            }
        }
    }
}
