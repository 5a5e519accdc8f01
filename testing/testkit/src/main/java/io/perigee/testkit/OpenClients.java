package io.perigee.testkit;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.consumer.LitePullConsumer;
import io.perigee.client.consumer.MQPullConsumer;
import io.perigee.client.consumer.MQPushConsumer;
import io.perigee.client.internal.shared.testing.ClientObserver;
import io.perigee.client.producer.MQProducer;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The clients that were started for one broker or cluster, and where. Thread-safe. */
final class OpenClients implements ClientObserver
{
    private record Started(Object client, ClientContext context, BooleanSupplier isOpen, Throwable place)
    {
        String text()
        {
            return "the " + client.getClass().getSimpleName() + " that was started at " +
                TestkitError.callerIn(place.getStackTrace());
        }
    }

    private final List<Started> started = new CopyOnWriteArrayList<>();
    private final Predicate<ClientContext> isOurs;
    private final Supplier<Path> directory;

    OpenClients(final Predicate<ClientContext> isOurs, final Supplier<Path> directory)
    {
        this.isOurs = isOurs;
        this.directory = directory;
        ClientObserver.ALL.add(this);
    }

    @Override
    public void onStarted(final Object client, final ClientContext context, final BooleanSupplier isOpen)
    {
        if (isOurs.test(context))
        {
            // A producer or consumer takes the place of the PerigeeClient that it has made.
            started.removeIf((other) ->
                context == other.context && (client == other.client || other.client instanceof PerigeeClient));
            started.add(new Started(client, context, isOpen, new Throwable("the client was started here")));
        }
    }

    @Override
    public Path directory(final ClientContext context)
    {
        return isOurs.test(context) ? directory.get() : null;
    }

    /** Of the last start of a client; null if there was none. */
    ClientContext contextOf(final Object client)
    {
        return started.stream().filter((known) -> client == known.client).map(Started::context)
            .reduce(null, (first, second) -> second);
    }

    /**
     * Stop observing, and shut down the producers and consumers that still run. A PerigeeClient stays open: another
     * thread may still use its memory.
     *
     * @param isExcused whether a client may still be open.
     * @return the failure for those that may not; null without any.
     */
    TestkitError close(final Predicate<ClientContext> isExcused)
    {
        ClientObserver.ALL.remove(this);
        final List<Started> open = started.stream().filter((known) -> known.isOpen.getAsBoolean()).toList();
        final List<Started> leaked = open.stream().filter((known) -> !isExcused.test(known.context)).toList();
        open.forEach((known) -> shutDown(known.client));

        return leaked.isEmpty() ? null : new TestkitError(TestkitError.Code.CLIENT_LEAKED,
            "The test has leaked " + leaked.stream().map(Started::text).collect(Collectors.joining(", and ")),
            "call shutdown() or close() in a finally block or an @AfterEach method", leaked.get(0).place);
    }

    private static void shutDown(final Object client)
    {
        switch (client)
        {
            case MQProducer producer -> producer.shutdown();
            case MQPushConsumer consumer -> consumer.shutdown();
            case MQPullConsumer consumer -> consumer.shutdown();
            case LitePullConsumer consumer -> consumer.shutdown();
            default ->
            {
            }
        }
    }
}
