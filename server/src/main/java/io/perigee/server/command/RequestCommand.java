package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.client.ReplyHandler;
import io.perigee.client.Requester;
import io.perigee.client.internal.shared.Replies;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.admin.TypedTag;
import io.perigee.server.command.print.MessageFormat;
import io.perigee.server.command.print.MessagePrinter;
import io.perigee.server.terminal.DurationConverter;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.Terminal;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Callable;

/**
 * {@code perigee request}: sends a request and prints its replies.
 */
@Command(name = "request", description = "Send a request, and print its replies up to the last one.")
final class RequestCommand implements Callable<Integer>, ReplyHandler
{
    private final Terminal terminal;

    @Mixin
    private ClientOptions client;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic of the request; it must exist.")
    private String topic;

    @Parameters(index = "1", paramLabel = "BODY", description = "Body of the request.")
    private String body;

    @Option(
        names = "--broker", paramLabel = "NAME",
        description = "Broker to send to. Default: any one that has the topic.")
    private String broker = "";

    @Option(
        names = "--timeout", paramLabel = "T", converter = DurationConverter.class,
        description = "How long to wait for the first reply. Default: 3s.")
    private Duration timeout = Duration.ofSeconds(3);

    @Option(names = "--tag", paramLabel = "T", description = "Tag of the request, for responders that select by tag.")
    private String tag = "";

    @Option(names = "--key", paramLabel = "K", description = "Key of the request.")
    private String key = "";

    private MessagePrinter printer;
    private ErrorCode failure;

    RequestCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        TypedTag.flaw(tag).ifPresent((flaw) -> terminal.err().println("warning: " + flaw));
        printer = new MessagePrinter(
            terminal.out(), Replies.TOPIC, false, client.isJson() ? null : new MessageFormat("%v\n"), client.isJson());
        try (PerigeeClient perigee = client.connect())
        {
            try (Requester requester = perigee.addRequester(topic, broker, timeout))
            {
                requester.awaitConnected(Admin.TIMEOUT_DEFAULT);
                broker = requester.broker().name();
                return exchange(requester, perigee.context().idleStrategy().get());
            }
            catch (final PerigeeException ex)
            {
                throw ex.getMessage().contains(Replies.TOPIC) ? ex : TopicErrors.explain(ex, perigee, topic);
            }
        }
    }

    @Override
    public void onReply(final long requestId, final RecordView reply)
    {
        printer.print(broker, reply);
        printer.flush();
    }

    @Override
    public void onFailure(final long requestId, final ErrorCode code)
    {
        failure = code;
    }

    private int exchange(final Requester requester, final IdleStrategy idleStrategy)
    {
        final long startNs = System.nanoTime();
        long id = 0;
        while (id <= 0 || requester.pending() > 0)
        {
            id = id > 0 ? id : requester.request(message());
            if (Publisher.REFUSED == id)
            {
                // Throws the reason.
                requester.awaitConnected(timeout);
            }
            if (Publisher.MESSAGE_TOO_LARGE == id || id < 0 && System.nanoTime() - startNs >= timeout.toNanos())
            {
                throw new PerigeeException(
                    Publisher.MESSAGE_TOO_LARGE == id ? ErrorCode.MESSAGE_TOO_LARGE : ErrorCode.BROKER_UNREACHABLE, "");
            }
            if (terminal.shutdownSignal().isRequested())
            {
                return ExitCode.INTERRUPTED;
            }
            idleStrategy.idle(requester.poll(this, 1));
        }
        if (null != failure)
        {
            throw new PerigeeException(failure, "the request to '" + topic + "'");
        }
        return ExitCode.OK;
    }

    private OutgoingMessage message()
    {
        final UnsafeBuffer bodyBytes = new UnsafeBuffer(body.getBytes(StandardCharsets.UTF_8));
        final UnsafeBuffer keyBytes = new UnsafeBuffer(key.getBytes(StandardCharsets.UTF_8));
        final OutgoingMessage message = new OutgoingMessage().queueId(0)
            .keys(keyBytes, 0, keyBytes.capacity()).body(bodyBytes, 0, bodyBytes.capacity());
        return tag.isEmpty() ? message : message.tagHash(tag.hashCode()).property(MessageConst.PROPERTY_TAGS, tag);
    }
}
