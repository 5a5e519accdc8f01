package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Responder;
import io.perigee.client.Subscription;
import io.perigee.client.internal.shared.Replies;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.message.GainedBrokers;
import io.perigee.server.command.message.SubscriptionReporter;
import io.perigee.server.command.message.TopicReader;
import io.perigee.server.command.print.MessagePrinter;
import io.perigee.server.command.print.MessageText;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.Terminal;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * {@code perigee reply}: prints and answers the new requests of a topic, at all its brokers.
 */
@Command(name = "reply", description = "Print the new requests of a topic, and reply to each.")
final class ReplyCommand implements Callable<Integer>
{
    private final Terminal terminal;
    private final List<Responder> responders = new ArrayList<>();
    private final List<String> brokerNames = new ArrayList<>();

    @Mixin
    private ClientOptions client;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic of the requests; it must exist.")
    private String topic;

    @Parameters(index = "1", arity = "0..1", paramLabel = "BODY",
        description = "Body of each reply. Default: that of its request.")
    private String body;

    @Option(names = "--count", paramLabel = "N", description = "Exit after this many requests. Default: never.")
    private long count = Long.MAX_VALUE;

    private MessagePrinter printer;

    ReplyCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        if (count < 1)
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, "--count is at least 1, not " + count);
        }
        try (PerigeeClient perigee = client.connect())
        {
            try
            {
                final int exitCode = connect(perigee);
                try (GainedBrokers gained = new GainedBrokers(perigee.context(), topic, brokerNames,
                    (broker) -> addResponder(perigee, broker, new SubscriptionReporter(terminal.err(), broker + ": "))))
                {
                    return serve(perigee.context().idleStrategy().get(), gained) ? exitCode : ExitCode.INTERRUPTED;
                }
            }
            catch (final PerigeeException ex)
            {
                throw ex.getMessage().contains(Replies.TOPIC) ? ex : TopicErrors.explain(ex, perigee, topic);
            }
            finally
            {
                CloseHelper.closeAll(responders);
            }
        }
    }

    /** Does not wait for the brokers that are silent, and returns the exit code for that. */
    private int connect(final PerigeeClient perigee)
    {
        try (BrokerAdmins brokers = BrokerAdmins.find(perigee, topic))
        {
            for (final String broker : brokers.request((admin) -> admin.describeTopic(topic)).keySet())
            {
                addResponder(perigee, broker, newReporter(brokers, broker)).awaitConnected(Admin.TIMEOUT_DEFAULT);
            }
            printer = new MessagePrinter(terminal.out(), topic, brokers.areSeveral(), null, client.isJson());
            final int exitCode = brokers.report(terminal);
            for (final String broker : brokers.silent())
            {
                final SubscriptionReporter reporter = newReporter(brokers, broker);
                reporter.onSilentAtStart();
                addResponder(perigee, broker, reporter);
            }
            terminal.err().println("waiting for requests to '" + topic + "'");
            return exitCode;
        }
    }

    private SubscriptionReporter newReporter(final BrokerAdmins brokers, final String broker)
    {
        return new SubscriptionReporter(terminal.err(), brokers.areSeveral() ? broker + ": " : "");
    }

    private Responder addResponder(
        final PerigeeClient perigee, final String broker, final SubscriptionReporter reporter)
    {
        final Responder responder =
            perigee.addResponder(new Subscription().broker(broker).topic(topic).fromLatest().listener(reporter));
        responders.add(responder);
        brokerNames.add(broker);
        return responder;
    }

    /** Returns false if it is interrupted. */
    private boolean serve(final IdleStrategy idleStrategy, final GainedBrokers gained)
    {
        while (printer.count() < count || responders.stream().anyMatch((responder) -> responder.pending() > 0))
        {
            gained.poll();
            int workCount = 0;
            for (final Responder responder : responders)
            {
                workCount += responder.poll((request) -> answer(responder, request), printer.count() < count ? 1 : 0);
                TopicReader.checkAllowed(responder.subscriber(), topic);
            }
            if (terminal.shutdownSignal().isRequested())
            {
                return false;
            }
            count = printer.flush() ? count : 0;
            idleStrategy.idle(workCount);
        }
        return true;
    }

    private void answer(final Responder responder, final RecordView request)
    {
        final UnsafeBuffer reply = new UnsafeBuffer(null != body ? body.getBytes(StandardCharsets.UTF_8) :
            MessageText.bodyBytes(request, responder.publisher().maxMessageLengthBytes()));
        final long result = responder.reply(request, reply, 0, reply.capacity());
        if (Responder.ACCEPTED == result)
        {
            printer.print(responder.subscriber().broker().name(), request);
        }
        else
        {
            terminal.err().println("warning: no reply to " + topic + "/" + request.queueId() + " offset " +
                request.queueOffset() + ": it is " + (Responder.NOT_A_REQUEST == result ? "no request" : "too long"));
        }
    }
}
