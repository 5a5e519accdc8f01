package io.perigee.server;

import io.perigee.broker.config.BrokerContext;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class HeapBudgetTest
{
    private static final int DEFAULT_MIB = 1024;

    private final PerigeeServerContext context = new PerigeeServerContext();

    @Test
    void shouldFitTheDefaultLimitsIntoTheDefaultHeap()
    {
        ofSerialCollector(DEFAULT_MIB).apply(context, Assertions::fail);
    }

    @Test
    void shouldNameTheLargestLimitFirstAndAHeapThatFits()
    {
        final List<String> warnings = new ArrayList<>();
        context.set(BrokerContext.MAX_LAST_VALUES_LENGTH, 1 << 30);

        ofSerialCollector(DEFAULT_MIB).apply(context, warnings::add);

        assertEquals(1, warnings.size());
        final String warning = warnings.get(0);
        assertTrue(warning.contains("(perigee.broker.max.last.values.length 4096 MiB, "), warning);
        ofSerialCollector(Long.parseLong(warning.replaceAll(".*-Xmx|m$", ""))).apply(context, Assertions::fail);
    }

    @Test
    void shouldGiveTheTablesLessThanHalfOfASmallHeapAndKeepTheLimits()
    {
        ofSerialCollector(256).apply(context, (warning) -> {});

        final BrokerContext broker = new BrokerContext().setAll(context);
        assertEquals(108L << 20, broker.get(BrokerContext.TABLES_HEAP));
        assertEquals(0.27, broker.get(BrokerContext.PRODUCERS_SHARE), 0.01);
        assertEquals(563, broker.get(BrokerContext.MAX_FILTERS_LENGTH) / 1024);
        assertEquals(19, broker.get(BrokerContext.MAX_WATCH_MEMORY) >> 20);
        assertEquals(10_000, broker.get(BrokerContext.MAX_TOPICS));
    }

    private static HeapBudget ofSerialCollector(final long maxMib)
    {
        return new HeapBudget((maxMib << 20) * 29 / 30);
    }
}
