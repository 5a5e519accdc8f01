package io.perigee.server.command;

import io.perigee.client.Bookmark;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.server.command.message.SubscriptionReporter;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.time.Duration;

/** Arguments of {@code perigee sub} that read several topics in the order of the log. */
final class LogOrderOptions
{
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
        names = "--log-order",
        description = "Read TOPIC, which may be a list such as orders,prices, in the order of the broker's log. " +
            "Prints a bookmark to stderr at the end.")
    private boolean isInLogOrder;

    @Option(names = "--from-bookmark", paramLabel = "B", description = "Like --log-order, and continue at a bookmark.")
    private String bookmark;

    @Option(names = "--broker", paramLabel = "NAME", description = "Broker to read in log order, if there are several.")
    private String broker = "";

    /** Whether the command reads in log order. Throws if other options contradict that. */
    boolean check(final ReadOptions read)
    {
        final boolean isChosen = isInLogOrder || null != bookmark;
        refuseIf(!isChosen && !broker.isEmpty(), "--broker needs --log-order");
        refuseIf(!isChosen && read.topic().contains(","), "a list of topics needs --log-order");
        refuseIf(null != bookmark && isMatched("--from"), "--from-bookmark does not go with --from");
        refuseIf(isChosen && isMatched("--group"), "--log-order does not go with --group: use --from-bookmark");
        refuseIf(isChosen && !read.hasOnlyEnds(), "--log-order takes only --from earliest or latest, and --until end");
        return isChosen;
    }

    LogOrderSource open(final Terminal terminal, final PerigeeClient perigee, final ReadOptions read)
    {
        final Bookmark start = null == bookmark ? null : Bookmark.parse(bookmark);
        long endPosition = LogOrderSource.NO_END;
        if (isMatched("--until"))
        {
            try (Subscriber atEnd = connect(perigee, subscription(read).fromLatest()))
            {
                endPosition = atEnd.bookmarkPosition();
            }
        }

        final SubscriptionReporter reporter = new SubscriptionReporter(terminal.err(), "");
        return new LogOrderSource(connect(perigee, subscription(read).from(start).listener(reporter)), endPosition);
    }

    private Subscription subscription(final ReadOptions read)
    {
        final Subscription subscription = new Subscription().inLogOrder().broker(broker).decompress(false);
        for (final String topic : read.topic().split(",", -1))
        {
            read.select(subscription.topic(topic));
        }
        return subscription;
    }

    private static Subscriber connect(final PerigeeClient perigee, final Subscription subscription)
    {
        final Subscriber subscriber = perigee.addSubscriber(subscription);
        try
        {
            subscriber.awaitConnected(CONNECT_TIMEOUT);
            return subscriber;
        }
        catch (final PerigeeException ex)
        {
            subscriber.close();
            throw TopicErrors.explain(ex, perigee, subscriber.faultDetail());
        }
    }

    private boolean isMatched(final String option)
    {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    private void refuseIf(final boolean isRefused, final String text)
    {
        if (isRefused)
        {
            throw new ParameterException(spec.commandLine(), text);
        }
    }
}
