package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.LineReader;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * {@code perigee pub}: publishes messages and prints their offsets.
 */
@Command(
    name = "pub",
    description = "Publish a message, a whole file, or each line of a file or of standard input.")
final class PubCommand implements Callable<Integer>
{
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final String STANDARD_INPUT = "-";

    private final Terminal terminal;
    private boolean areSeveral;

    @Spec
    private CommandSpec spec;

    @Mixin
    private ClientOptions client;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic to publish to; it must exist.")
    private String topic;

    @Parameters(index = "1", arity = "0..1", paramLabel = "BODY",
        description = "Body of the message. Default, or with -: each line of standard input.")
    private String body;

    @Option(
        names = "--lines", paramLabel = "FILE",
        description = "Publish each line of a file; - is standard input.")
    private String lines;

    @Option(
        names = "--file", paramLabel = "FILE",
        description = "Publish a file as one message, byte for byte; - is standard input.")
    private String file;

    @Option(
        names = "--queue", paramLabel = "N",
        description = "Queue to publish to. Default: one for each key, or one after the other.")
    private Integer queueId;

    @Option(
        names = "--broker", paramLabel = "NAME",
        description = "Broker to publish to. Default: any one that has the topic.")
    private String broker;

    @Option(names = "--tag", paramLabel = "T", description = "Tag that consumers can filter by.")
    private String tag;

    @Option(names = "--key", paramLabel = "K", description = "Key of the message.")
    private String key;

    @Option(names = "--quiet", description = "Print only the summary.")
    private boolean isQuiet;

    PubCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        if (Stream.of(body, lines, file).filter(Objects::nonNull).count() > 1)
        {
            throw new ParameterException(spec.commandLine(), "BODY, --lines and --file exclude each other");
        }

        // Opened first, so that a missing file needs no server.
        final InputStream in = input();
        try (PerigeeClient perigee = client.connect();
            Publisher publisher = addPublisher(perigee))
        {
            connect(perigee, publisher);
            final int maxLengthBytes = publisher.maxMessageLengthBytes();
            try (LineSource source = new LineSource(isWhole() ?
                LineReader.ofWhole(in, maxLengthBytes) : new LineReader(in, maxLengthBytes)))
            {
                return publish(publisher, source);
            }
        }
    }

    private boolean isWhole()
    {
        return null != file || null != body && !STANDARD_INPUT.equals(body);
    }

    private InputStream input()
    {
        if (null != body && !STANDARD_INPUT.equals(body))
        {
            return new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8));
        }
        final String input = null != file ? file : null != lines ? lines : STANDARD_INPUT;
        if (!STANDARD_INPUT.equals(input))
        {
            return LineReader.open(Path.of(input));
        }
        if (null != System.console())
        {
            terminal.err().println("Type a message on each line, and Ctrl-D at the end.");
        }
        return terminal.in();
    }

    private int publish(final Publisher publisher, final LineSource source)
    {
        final MessageTemplate template = new MessageTemplate(tag, key, queueId, publisher.topic().queueCount());
        final boolean isStored =
            new PublishRun(terminal, publisher, template, areSeveral, isQuiet, client.isJson()).run(source);
        reportLoss(publisher.lastSessionEnd());
        return terminal.shutdownSignal().isRequested() ? ExitCode.INTERRUPTED :
            isStored ? ExitCode.OK : ExitCode.FAILED;
    }

    private void reportLoss(final ErrorCode code)
    {
        if (ErrorCode.OK != code)
        {
            terminal.err().println("the connection was lost meanwhile: " + code.label() + " " + code.sentence());
        }
    }

    /** For a Raft group it is idempotent, so that a change of the leader fails no message. */
    private Publisher addPublisher(final PerigeeClient perigee)
    {
        final List<BrokerInfo> found;
        try (Admin admin = perigee.admin())
        {
            found = BrokerAdmins.brokers(admin, topic);
        }
        final String name = checkBroker(new TreeSet<>(found.stream().map(BrokerInfo::name).toList()));

        return found.stream().anyMatch((other) -> 0 != other.memberId()) ?
            perigee.addIdempotentPublisher(topic, name, 0) : perigee.addPublisher(topic, name, 0);
    }

    /** Returns the name of the broker to publish to, empty for any. */
    private String checkBroker(final Set<String> brokers)
    {
        if (null != broker && !brokers.contains(broker))
        {
            throw new CommandException(ErrorCode.NO_BROKER, "broker '" + broker + "' does not have topic '" + topic +
                "'", "These brokers have it: " + String.join(", ", brokers));
        }
        areSeveral = brokers.size() > 1;
        return null == broker ? "" : broker;
    }

    private void connect(final PerigeeClient perigee, final Publisher publisher)
    {
        try
        {
            publisher.awaitConnected(CONNECT_TIMEOUT);
        }
        catch (final PerigeeException ex)
        {
            throw TopicErrors.explain(ex, perigee, topic);
        }

        final int queueCount = publisher.topic().queueCount();
        if (null != queueId && (queueId < 0 || queueId >= queueCount))
        {
            throw TopicErrors.noSuchQueue(topic, queueId, queueCount);
        }
    }
}
