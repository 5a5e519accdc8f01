package io.perigee.server;

import io.perigee.settings.Setting;

import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import static io.perigee.broker.config.BrokerContext.MAX_DELAYED_MESSAGES;
import static io.perigee.broker.config.BrokerContext.MAX_GROUPS;
import static io.perigee.broker.config.BrokerContext.MAX_LAST_VALUES_LENGTH;
import static io.perigee.broker.config.BrokerContext.MAX_OFFSETS;
import static io.perigee.broker.config.BrokerContext.MAX_QUEUES;
import static io.perigee.broker.config.BrokerContext.MAX_TOPICS;
import static io.perigee.broker.config.BrokerContext.MAX_TRANSACTIONS;

/**
 * Compares the heap with what all tables of a broker take when they are full at once. The costs cover both instances of
 * a table, and {@code faultlab limits} checks their sum. A heap that is too small causes only a warning, because most
 * brokers never fill their tables.
 *
 * @param heapBytes that the process may use.
 */
public record HeapBudget(long heapBytes)
{
    private static final long MIB = 1024 * 1024;
    /** The idempotent producers, the newest part of the key index, and an empty broker. */
    private static final long FIXED_MIB = 180;
    /** The collector needs the rest. */
    private static final double USABLE_SHARE = 0.75;
    /** The serial collector keeps a survivor space of the heap that it is given. */
    private static final double GRANTED_SHARE = 0.95;
    private static final List<Cost> COSTS = List.of(
        new Cost(MAX_TOPICS, 700),
        new Cost(MAX_QUEUES, 1000),
        new Cost(MAX_GROUPS, 2000),
        new Cost(MAX_OFFSETS, 750),
        new Cost(MAX_LAST_VALUES_LENGTH, 4),
        new Cost(MAX_TRANSACTIONS, 900),
        new Cost(MAX_DELAYED_MESSAGES, 500));

    private record Cost(Setting<Integer> limit, long bytesEach)
    {
        long mib(final PerigeeServerContext context)
        {
            return (context.get(limit) * bytesEach + MIB - 1) / MIB;
        }
    }

    /** The heap that a broker uses when all its tables are full. */
    public static long fullBytes(final PerigeeServerContext context)
    {
        return MIB * (FIXED_MIB + COSTS.stream().mapToLong((cost) -> cost.mib(context)).sum());
    }

    /** Warn unless the limits fit, and name them with the largest first. */
    void check(final PerigeeServerContext context, final Consumer<String> warningHandler)
    {
        final double neededBytes = fullBytes(context) / USABLE_SHARE;
        if (neededBytes > heapBytes)
        {
            final String limits = COSTS.stream().sorted(Comparator.comparingLong((cost) -> -cost.mib(context)))
                .filter((cost) -> cost.mib(context) > 1)
                .map((cost) -> cost.limit + " " + cost.mib(context) + " MiB, ").collect(Collectors.joining());
            warningHandler.accept("the limits do not fit the heap of " + heapBytes / MIB + " MiB, so full tables " +
                "can end the broker (" + limits + "producers and key index " + FIXED_MIB + " MiB): lower them, or " +
                "set PERIGEE_JVM_OPTS=-Xmx" + (long)(neededBytes / GRANTED_SHARE / MIB) + "m");
        }
    }
}
