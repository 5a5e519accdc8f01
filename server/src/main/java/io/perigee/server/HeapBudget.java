package io.perigee.server;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.RowCost;
import io.perigee.journal.JournalContext;
import io.perigee.settings.Setting;

import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.perigee.broker.config.BrokerContext.MAX_FILTERS_LENGTH;
import static io.perigee.broker.config.BrokerContext.MAX_WATCH_MEMORY;
import static io.perigee.journal.JournalContext.KEY_INDEX_MEMORY;

/**
 * Divides the heap of a broker. The tables share one part, and new rows are refused when that is full. The idempotent
 * producers and the key index, which refuse nothing, shrink with a heap that is smaller than the default one; so
 * do the default limits of SQL filters and watch lists, which share a part.
 *
 * @param heapBytes that the process may use.
 */
public record HeapBudget(long heapBytes)
{
    private static final long MIB = 1024 * 1024;
    /** An empty broker, its sessions and its policy. */
    private static final long BASE_MIB = 24;
    /** The idempotent producers, and the newest part of the key index. */
    private static final long CACHES_MIB = 168;
    /** From this heap on they have their full size. */
    private static final double FULL_HEAP_MIB = 900;
    /** The collector needs the rest. */
    private static final double USABLE_SHARE = 0.8;
    /** The serial collector keeps a survivor space of the heap that it is given. */
    private static final double GRANTED_SHARE = 0.95;

    /** The heap that a broker uses when all its tables are full. */
    public static long fullBytes(final PerigeeServerContext context)
    {
        return MIB * (BASE_MIB + CACHES_MIB + filtersMib(context) + rowsMib(context));
    }

    /** Set the parts. Warn unless the limits fit, and name them with the largest first. */
    void apply(final PerigeeServerContext context, final Consumer<String> warningHandler)
    {
        final double share = Math.min(1, heapBytes / FULL_HEAP_MIB / MIB);
        final long neededMib = (long)(fullBytes(context) / USABLE_SHARE / GRANTED_SHARE / MIB);
        for (final Setting<Integer> limit : List.of(MAX_FILTERS_LENGTH, MAX_WATCH_MEMORY))
        {
            if (share < 1 && context.get(limit).equals(new BrokerContext().get(limit)))
            {
                context.set(limit, (int)(share * context.get(limit)));
            }
        }
        // Filters are not stored, so a high limit of them must not leave the tables without space.
        final double freeMib = USABLE_SHARE * heapBytes / MIB - BASE_MIB - share * CACHES_MIB;
        final long tablesMib = Math.max(1, (long)Math.max(freeMib / 2, freeMib - filtersMib(context)));
        final long keyIndexBytes = (long)(share * new JournalContext().get(KEY_INDEX_MEMORY));
        context.set(BrokerContext.TABLES_HEAP, tablesMib * MIB).set(BrokerContext.PRODUCERS_SHARE, share);
        if (share < 1)
        {
            context.set(KEY_INDEX_MEMORY, Math.min(context.get(KEY_INDEX_MEMORY), keyIndexBytes));
        }

        if (rowsMib(context) > tablesMib)
        {
            final String limits = Stream.of(RowCost.values()).filter((cost) -> mib(cost, context) > 1)
                .sorted(Comparator.comparingLong((cost) -> -mib(cost, context)))
                .map((cost) -> cost.limit() + " " + mib(cost, context) + " MiB").collect(Collectors.joining(", "));
            warningHandler.accept("the limits do not fit the heap of " + heapBytes / MIB + " MiB (" + limits +
                "), so new rows are refused once the tables take " + tablesMib + " MiB, and SQL filters past " +
                context.get(MAX_FILTERS_LENGTH) + " bytes: lower the limits, or set PERIGEE_JVM_OPTS=-Xmx" +
                neededMib + "m");
        }
    }

    private static long filtersMib(final PerigeeServerContext context)
    {
        return Math.max(
            BrokerContext.HEAP_PER_FILTER_BYTE * context.get(MAX_FILTERS_LENGTH), context.get(MAX_WATCH_MEMORY)) / MIB;
    }

    private static long rowsMib(final PerigeeServerContext context)
    {
        return Stream.of(RowCost.values()).mapToLong((cost) -> mib(cost, context)).sum();
    }

    private static long mib(final RowCost cost, final PerigeeServerContext context)
    {
        return (cost.bytesOf(context.get(cost.limit())) + MIB - 1) / MIB;
    }
}
