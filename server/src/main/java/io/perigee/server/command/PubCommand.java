package io.perigee.server.command;

import io.perigee.client.Feed;
import io.perigee.client.PerigeeClient;
import io.perigee.common.message.MessageConst;
import io.perigee.protocol.Delay;
import io.perigee.server.command.admin.TypedTag;
import io.perigee.server.command.message.FeedRun;
import io.perigee.server.command.message.JsonInput;
import io.perigee.server.command.message.LineInput;
import io.perigee.server.command.message.LineSource;
import io.perigee.server.command.message.MessageInput;
import io.perigee.server.command.message.MessageTemplate;
import io.perigee.server.command.message.PublishRun;
import io.perigee.server.command.message.TargetQueues;
import io.perigee.server.terminal.DurationConverter;
import io.perigee.server.terminal.InputFile;
import io.perigee.server.terminal.LineReader;
import io.perigee.server.terminal.PlaceParser;
import io.perigee.server.terminal.Terminal;
import io.perigee.settings.TypedText;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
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
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * {@code perigee pub}: publishes messages and prints their offsets.
 */
@Command(
    name = "pub",
    description = "Publish a message, a whole file, or each line of a file or of standard input.")
final class PubCommand implements Callable<Integer>
{
    private static final String STANDARD_INPUT = "-";
    /** Other tools write NAME:VALUE. */
    private static final Pattern HEADER = Pattern.compile("([^=:]+)(?:=|: ?)(.*)", Pattern.DOTALL);

    private final Terminal terminal;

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
        description = "Publish each line of a text file; - is standard input.")
    private String lines;

    @Option(
        names = "--raw",
        description = "Publish lines byte for byte, with byte order marks and carriage returns.")
    private boolean isRaw;

    @Option(
        names = "--json",
        description = "Read messages as 'sub -o json' writes them, with keys, tags and properties.")
    private boolean isJsonInput;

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
        description = "Broker to publish to. Default: one for each key, or any one that has the topic.")
    private String broker;

    @Option(names = "--tag", paramLabel = "T", description = "Tag that consumers can filter by.")
    private String tag;

    @Option(names = "--key", paramLabel = "K", description = "Key of the message.")
    private String key;

    @Option(
        names = "--key-separator", paramLabel = "S",
        description = "Take the key of each message from its text before the first S; \\t is a tab.")
    private String keySeparator;

    @Option(names = {"-H", "--header"}, paramLabel = "NAME=VALUE", description = "Header of the message; repeatable.")
    private List<String> headers = List.of();

    @Option(
        names = "--delay", paramLabel = "TIME", converter = DurationConverter.class,
        description = "Deliver each message after this time, such as 500ms or 2h; at most 40d.")
    private Duration delay;

    @Option(
        names = "--delay-level", paramLabel = "N",
        description = "Deliver each message after one of the broker's delays, by default 1 (1s) to 18 (2h).")
    private Integer delayLevel;

    @Option(
        names = "--deliver-at", paramLabel = "TIME", converter = DueTimeConverter.class,
        description = "Deliver each message at a time like 17:30, 2026-11-22T18:31:16Z or +10m.")
    private Instant deliveryTime;

    @Option(
        names = "--feed",
        paramLabel = "NAME",
        description = "Publish each message once: a later run with this name and input continues where this one ends.")
    private String feedName;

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
        if (null != keySeparator && (null != key || keySeparator.isEmpty()))
        {
            throw new ParameterException(spec.commandLine(),
                null == key ? "--key-separator is empty" : "--key and --key-separator exclude each other");
        }
        if (isJsonInput && (isRaw || null != keySeparator))
        {
            throw new ParameterException(spec.commandLine(), "--json excludes --raw and --key-separator");
        }
        TypedTag.flaw(tag).ifPresent((flaw) -> terminal.err().println("warning: " + flaw));
        final MessageTemplate template = new MessageTemplate(tag, headers(), key, queueId);
        setDelay(template);

        // Opened first, so that a missing file needs no server.
        final InputStream in = input();
        try (PerigeeClient perigee = client.connect(); TargetQueues queues = connect(new PubTarget(perigee, topic)))
        {
            if (null != queueId && (queueId < 0 || queueId >= queues.count()))
            {
                throw TopicErrors.noSuchQueue(topic, queueId, queues.count());
            }
            return null == feedName ? publish(queues, in, template) : publishOnce(perigee, queues, in, template);
        }
    }

    private void setDelay(final MessageTemplate template)
    {
        if (Stream.of(delay, delayLevel, deliveryTime).filter(Objects::nonNull).count() > 1)
        {
            throw new ParameterException(
                spec.commandLine(), "--delay, --delay-level and --deliver-at exclude each other");
        }
        if (null != feedName && Stream.of(delay, delayLevel, deliveryTime).anyMatch(Objects::nonNull))
        {
            throw new ParameterException(spec.commandLine(), "--feed excludes delays");
        }
        if (null != delayLevel && delayLevel < 1)
        {
            throw new ParameterException(spec.commandLine(), "--delay-level is " + delayLevel + ", but counts from 1");
        }
        if (null != delay && delay.toMillis() > Delay.MAX_MS)
        {
            throw new ParameterException(spec.commandLine(), "--delay is longer than the limit of 40d");
        }

        if (null != delay)
        {
            template.delay(Delay.AFTER, delay.toMillis());
        }
        else if (null != delayLevel)
        {
            template.delay(Delay.LEVEL, delayLevel);
        }
        else if (null != deliveryTime)
        {
            template.delay(Delay.AT, Math.max(0, deliveryTime.toEpochMilli()));
        }
    }

    private TargetQueues connect(final PubTarget target)
    {
        if (null != broker)
        {
            return target.broker(broker);
        }
        return null != queueId ? target.firstBroker() :
            null != key || null != keySeparator || isJsonInput ? target.allBrokers() : target.anyBroker();
    }

    private Map<String, String> headers()
    {
        final Map<String, String> values = new LinkedHashMap<>();
        for (final String header : headers)
        {
            final Matcher matcher = HEADER.matcher(header);
            if (!matcher.matches())
            {
                throw new ParameterException(spec.commandLine(), "the header '" + header + "' is not NAME=VALUE");
            }
            if (MessageConst.STRING_HASH_SET.contains(matcher.group(1)))
            {
                throw new ParameterException(
                    spec.commandLine(), "the header name " + matcher.group(1) + " is reserved; choose another one");
            }
            values.put(matcher.group(1), matcher.group(2));
        }
        return values;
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
            final Path path = TypedText.expandHome(input);
            return isWhole() ? InputFile.open(path) : InputFile.openStream(path, terminal.err());
        }
        if (null != System.console())
        {
            terminal.err().println("Type a message on each line, and Ctrl-D at the end.");
        }
        return terminal.in();
    }

    private int publish(final TargetQueues queues, final InputStream in, final MessageTemplate template)
    {
        final PublishRun run = new PublishRun(terminal, queues, isQuiet, client.isJson());
        try (LineSource source = new LineSource(messages(in, run.maxMessageLengthBytes()), template, queues))
        {
            final int exitCode = run.run(source);
            source.checkEnd();
            return exitCode;
        }
    }

    /** The queues only choose the queue of each message. */
    private int publishOnce(
        final PerigeeClient perigee, final TargetQueues queues, final InputStream in, final MessageTemplate template)
    {
        final int maxLengthBytes = queues.connected().maxMessageLengthBytes();
        queues.close();
        try (Feed feed = perigee.addFeed(feedName, topic, null == broker ? "" : broker);
            LineSource source = new LineSource(messages(in, maxLengthBytes), template, queues))
        {
            return new FeedRun(terminal, feed, feedName, client.isJson()).run(source);
        }
    }

    private MessageInput messages(final InputStream in, final int maxLengthBytes)
    {
        final Consumer<String> warnings = (warning) -> terminal.err().println("warning: " + warning);
        if (isJsonInput)
        {
            return new JsonInput(in, maxLengthBytes, warnings);
        }
        final LineReader reader = isWhole() ? LineReader.ofWhole(in, maxLengthBytes) :
            isRaw ? new LineReader(in, maxLengthBytes) : LineReader.ofText(in, maxLengthBytes);
        return new LineInput(reader, null == keySeparator ? null : keySeparator.replace("\\t", "\t"), warnings);
    }

    /** Parses the value of {@code --deliver-at}. */
    static final class DueTimeConverter implements ITypeConverter<Instant>
    {
        @Override
        public Instant convert(final String text)
        {
            return PlaceParser.local().dueTime(text);
        }
    }
}
