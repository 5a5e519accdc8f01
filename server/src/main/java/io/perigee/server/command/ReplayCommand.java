package io.perigee.server.command;

import io.perigee.client.PerigeeClient;
import io.perigee.server.command.message.PublishRun;
import io.perigee.server.command.message.ReplaySource;
import io.perigee.server.command.message.TargetQueues;
import io.perigee.server.command.message.TopicReader;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

import java.nio.file.Path;
import java.util.concurrent.Callable;

/**
 * {@code perigee replay}: publishes the stored messages of a topic again, with their recorded spacing.
 */
@Command(
    name = "replay",
    description = "Publish the stored messages of a topic again, with the spacing in which they were stored.",
    footer = {
        "",
        "Exits with 0 if all messages were stored, with 1 if not, with 3 if a broker did not answer,",
        "or messages were damaged or removed."})
final class ReplayCommand implements Callable<Integer>
{
    /** Of each queue; those of a topic with 1,024 queues fit the heap of a command. */
    private static final int CREDIT_BYTES = 64 * 1024;

    private final Terminal terminal;

    @Mixin
    private ClientOptions client;

    @Mixin
    private ReadOptions read;

    @Option(names = "--to", paramLabel = "TARGET", required = true, description = "Topic to publish to; it must exist.")
    private String target;

    @Option(
        names = "--to-nameserver", paramLabel = "HOST[:PORT]",
        description = "NameServer of the target. Default: that of the topic.")
    private String targetNameServer;

    @Option(
        names = "--to-credentials", paramLabel = "FILE",
        description = "Credentials for the target. Default: those for the topic.")
    private Path targetCredentials;

    @Option(
        names = "--speed", paramLabel = "SPEED", converter = SpeedConverter.class, defaultValue = "1x",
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
        read.limitToStored();
        // The publisher comes last: its session would expire while the reader waits for a silent broker.
        try (PerigeeClient perigee = client.connect();
            PerigeeClient other = connectTarget();
            TopicReader reader = read.open(terminal, perigee, (it) -> it.returnsCredit(true).creditBytes(CREDIT_BYTES));
            TargetQueues queues = new PubTarget(null == other ? perigee : other, target).allBrokers())
        {
            final ReplaySource source = new ReplaySource(reader, speed, queues);
            final int exitCode = new PublishRun(terminal, queues, true, client.isJson()).run(source);
            terminal.out().flush();
            terminal.err().println(source.summary());
            return ExitCode.OK == exitCode && (read.isBrokerMissing() || read.hasSkipped()) ?
                ExitCode.PARTIAL : exitCode;
        }
    }

    /** Returns null if the client of the topic serves the target, too. */
    private PerigeeClient connectTarget()
    {
        return null == targetNameServer && null == targetCredentials ? null : PerigeeClient.connect(
            ClientOptions.context(null == targetNameServer ? client.nameServers() : targetNameServer,
            null == targetCredentials ? client.givenCredentials() : targetCredentials));
    }

    /**
     * Parses a factor; max is infinite.
     */
    static final class SpeedConverter implements ITypeConverter<Double>
    {
        @Override
        public Double convert(final String text)
        {
            final double factor = "max".equals(text) ? Double.POSITIVE_INFINITY :
                text.matches("\\d{1,9}(\\.\\d{1,3})?x?") ? Double.parseDouble(text.replace("x", "")) : 0;
            if (0 == factor)
            {
                throw new TypeConversionException("'" + text + "' is not a speed like 1x, 10x, 0.5x or max");
            }
            return factor;
        }
    }
}
