package io.perigee.example.matching;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.ServiceInstance.Role;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.example.ExampleSettings;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/** Sends orders to two {@link Matcher}s, kills the active one, and compares books and fills with a book of its own. */
public final class Takeover
{
    private static final int ORDERS = 2_000;
    private static final long TIMEOUT_NS = SECONDS.toNanos(60);
    private static final long PAUSE_NS = MILLISECONDS.toNanos(1);

    private final Random random = new Random(1);
    private final OrderBook book = new OrderBook();
    private final List<String> expected = new ArrayList<>();
    private final List<String> received = new ArrayList<>();
    private final Publisher orders;
    private final Subscriber fills;

    private Takeover(final Publisher orders, final Subscriber fills)
    {
        this.orders = orders;
        this.fills = fills;
    }

    /**
     * Run the example. A service keeps its state in the log, so each run has a new name.
     *
     * @param args none.
     */
    public static void main(final String[] args) throws IOException
    {
        final String name = "matcher-" + System.currentTimeMillis();
        final ClientContext context = new ClientContext().nameServers(ExampleSettings.nameServers());
        try (PerigeeClient client = PerigeeClient.connect(context))
        {
            try (Admin admin = client.admin())
            {
                admin.createTopic(name + "-orders", 1);
                admin.createTopic(name + "-fills", 1);
            }
            System.out.println("Starting the matcher twice");
            try (Publisher orders = client.addIdempotentPublisher(name + "-orders", "", 0);
                Subscriber fills = client.addSubscriber(new Subscription().topic(name + "-fills"));
                MatcherProcess a = new MatcherProcess("A", name);
                MatcherProcess b = new MatcherProcess("B", name))
            {
                new Takeover(orders, fills).run(name, a, b);
            }
        }
    }

    private void run(final String name, final MatcherProcess a, final MatcherProcess b) throws IOException
    {
        await(() -> a.is(Role.STANDBY) && b.is(Role.STANDBY));
        trade(ORDERS / 2);
        await(() -> a.is(Role.ACTIVE) != b.is(Role.ACTIVE));
        final MatcherProcess active = a.is(Role.ACTIVE) ? a : b;
        final MatcherProcess survivor = a == active ? b : a;
        System.out.println("Killing " + active.label + " after " + ORDERS / 2 + " of " + ORDERS + " orders");
        active.kill();
        trade(ORDERS / 2);

        System.out.println("Starting a new standby");
        try (MatcherProcess c = new MatcherProcess("C", name))
        {
            await(() -> c.is(Role.STANDBY));
            send(Matcher.PRINT);
            await(() -> null != survivor.book() && null != c.book() && received.size() >= expected.size());
            if (!book.toString().equals(survivor.book()) || !book.toString().equals(c.book()) ||
                !expected.equals(received))
            {
                throw new IllegalStateException("expected " + book + " and " + expected.size() + " fills");
            }
        }
        System.out.println("The books agree, and each of " + received.size() + " fills has arrived once");
    }

    private void trade(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            final String order =
                (random.nextBoolean() ? "buy " : "sell ") + random.nextInt(1, 100) + " at " + random.nextInt(95, 106);
            send(order);
            book.submit(order, expected::add);
        }
    }

    private void send(final String text)
    {
        final UnsafeBuffer body = new UnsafeBuffer(text.getBytes(UTF_8));
        await(() -> tryOffer(body));
    }

    /** Returns false if the offer should be repeated. */
    private boolean tryOffer(final UnsafeBuffer body)
    {
        final long result = orders.offer(body, 0, body.capacity());
        if (result < 0 && Publisher.BACK_PRESSURED != result && Publisher.NOT_CONNECTED != result)
        {
            throw new IllegalStateException("offer returned " + result + ": " + orders.fault());
        }
        return result > 0;
    }

    private void await(final BooleanSupplier isDone)
    {
        final long startNs = System.nanoTime();
        do
        {
            if (System.nanoTime() - startNs > TIMEOUT_NS)
            {
                throw new IllegalStateException("the matchers or the broker do not respond");
            }
            LockSupport.parkNanos(PAUSE_NS);
            orders.poll();
            fills.poll((fill) ->
                received.add(fill.buffer().getStringWithoutLengthAscii(fill.bodyOffset(), fill.bodyLength())), 100);
        }
        while (!isDone.getAsBoolean());
    }
}
