package io.perigee.server.command;

import io.perigee.client.PerigeeClient;
import io.perigee.client.internal.shared.Pace;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.message.PublishRun;
import io.perigee.server.command.message.ReplaySource;
import io.perigee.server.command.message.TargetQueues;
import io.perigee.server.command.message.TopicReader;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * {@code perigee replay}: publishes the stored messages of topics again, in log order and with their spacing.
 */
@Command(
    name = "replay",
    description = "Publish the stored messages of topics again, with the spacing in which they were stored.",
    footer = {
        "",
        "Exits with 0 if all messages were stored, with 1 if not, with 3 if a broker did not answer."})
final class ReplayCommand implements Callable<Integer>
{
    private final Terminal terminal;

    @Mixin
    private ClientOptions client;

    @Mixin
    private ReadOptions read;

    @Mixin
    private LogOrderOptions logOrder;

    @Option(
        names = "--to", paramLabel = "TARGET", required = true,
        description = "Topic to publish to, or a list with one for each topic; it must exist.")
    private String target;

    @Option(names = "--keep-born-times", description = "Give each copy the born time of its original.")
    private boolean keepsBornTimes;

    @Option(
        names = "--to-nameserver", paramLabel = "HOST[:PORT]",
        description = "NameServer of the target. Default: that of the topic.")
    private String targetNameServer;

    @Option(
        names = "--to-credentials", paramLabel = "FILE",
        description = "Credentials for the target. Default: those for the topic.")
    private Path targetCredentials;

    @Option(
        names = "--speed", paramLabel = "SPEED", converter = LogOrderOptions.SpeedConverter.class, defaultValue = "1x",
        description = "Such as 10x or 0.5x, or max for no pauses. Default: ${DEFAULT-VALUE}.")
    private double speed;

    ReplayCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        read.check(false);
        logOrder.check(read, true, true);
        final List<String> targets = List.of(target.split(",", -1));
        if (1 != targets.size() && read.topics().size() != targets.size())
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, "--to has " + targets.size() + " topics for " +
                read.topics().size(), "Name one target for all topics, or one for each.");
        }
        if (!read.limitToStored())
        {
            terminal.err().println("--until is in the future: the replay ends with the messages that are stored now");
        }

        final Pace pace = new Pace(speed);
        // The publishers come last: their sessions would expire while the reader waits for a silent broker.
        try (PerigeeClient perigee = client.connect();
            PerigeeClient other = connectTarget();
            TopicReader reader = read.open(terminal, perigee, logOrder, (it) -> it.pace(() -> pace));
            TargetQueues queues = new TargetQueues(false))
        {
            final PerigeeClient writing = null == other ? perigee : other;
            final Map<String, TargetQueues> byName = new HashMap<>();
            final Map<String, TargetQueues> bySource = new HashMap<>();
            for (int i = 0; i < read.topics().size(); i++)
            {
                bySource.put(read.topics().get(i), byName.computeIfAbsent(targets.get(i % targets.size()),
                    (name) -> queues.append(new PubTarget(writing, name).idempotent().allBrokers())));
            }

            final ReplaySource source = new ReplaySource(reader, bySource, keepsBornTimes);
            final int exitCode = new PublishRun(terminal, queues, true, client.isJson()).run(source);
            terminal.out().flush();
            terminal.err().println(source.summary(pace, !Double.isInfinite(speed)));

            return ExitCode.OK == exitCode && read.isBrokerMissing() ? ExitCode.PARTIAL : exitCode;
        }
    }

    /** Returns null if the client of the topic serves the target, too. */
    private PerigeeClient connectTarget()
    {
        return null == targetNameServer && null == targetCredentials ? null : PerigeeClient.connect(
            ClientOptions.context(null == targetNameServer ? client.nameServers() : targetNameServer,
            null == targetCredentials ? client.givenCredentials() : targetCredentials));
    }
}
