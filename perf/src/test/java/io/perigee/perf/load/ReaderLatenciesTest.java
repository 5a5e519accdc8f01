package io.perigee.perf.load;

import com.sun.management.ThreadMXBean;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Workload;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ReaderLatenciesTest
{
    private static final int READERS = 3;

    private final ReaderLatencies latencies = new ReaderLatencies(READERS, 2);

    @Test
    void shouldSeparateTheMessagesThatAReaderGetsBeforeTheNextReader()
    {
        for (int reader = 1; reader <= READERS; reader++)
        {
            latencies.record(Traffic.firstSequence(0) + 7, reader * 100);
            latencies.record(Traffic.firstSequence(1) + 7, reader * 100);
            latencies.record(Traffic.firstSequence(0) + 8, reader * 100);
        }

        assertEquals(List.of(0.1, 0.1, 0.3, 0.3), figures());
    }

    @Test
    void shouldReuseItsSlotsWithoutAllocatingAndDiscardTheWarmUp()
    {
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        final int messages = 1_000_000;
        final long bytesBefore = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < READERS * messages; i++)
        {
            latencies.record(Traffic.firstSequence(0) + i / READERS, 900);
        }
        assertTrue(threads.getCurrentThreadAllocatedBytes() - bytesBefore < messages);

        latencies.restart();
        for (int reader = 1; reader <= READERS; reader++)
        {
            latencies.record(Traffic.firstSequence(0) + messages, reader * 100);
        }
        assertEquals(List.of(0.1, 0.1, 0.3, 0.3), figures());
    }

    @Test
    void shouldNeedARateAndSeveralLiveSubscriptionsInThisProcess()
    {
        final LoadSettings load = new LoadSettings().with(LoadKey.WORKLOAD, Workload.E2E)
            .with(LoadKey.SUBSCRIBERS, 2).with(LoadKey.RATE, 100L);

        assertNotNull(ReaderLatencies.of(load));
        assertNull(ReaderLatencies.of(load.copy().with(LoadKey.RATE, LoadSettings.MAX_RATE)));
        assertNull(ReaderLatencies.of(load.copy().with(LoadKey.LATE_SUBSCRIBERS, 1)));
        assertNull(ReaderLatencies.of(load.copy().with(LoadKey.SUBSCRIBER_HOSTS, 1)));
    }

    private List<Double> figures()
    {
        final ObjectNode json = JsonNodeFactory.instance.objectNode();
        latencies.addTo(json);
        return Stream.of("/firstReaderLatencyUs/p50", "/firstReaderLatencyUs/max", "/lastReaderLatencyUs/p50",
            "/lastReaderLatencyUs/max").map((figure) -> json.at(figure).asDouble()).toList();
    }
}
