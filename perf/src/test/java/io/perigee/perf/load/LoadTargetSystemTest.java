package io.perigee.perf.load;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.perf.process.Topology;
import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadStep;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.RateSearch;
import io.perigee.perf.scenario.UseCase;
import io.perigee.perf.scenario.Workload;
import io.perigee.perf.workload.WorkloadFile;
import io.perigee.process.RunException;
import io.perigee.server.PerigeeServer;
import org.agrona.CloseHelper;
import org.agrona.collections.MutableInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
class LoadTargetSystemTest
{
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "true, THROUGHPUT, IPC, async, 100",
        "true, THROUGHPUT, UDP, sync, 20000",
        "true, ACK, IPC, sync, 100",
        "false, THROUGHPUT, IPC, async, 100",
        "false, ACK, IPC, async, 20000",
    })
    void shouldStoreAndDeliverEverything(
        final boolean isArchive,
        final Workload workload,
        final Carrier carrier,
        final String flush,
        final int sizeBytes)
    {
        final LoadSettings settings = newSettings()
            .with(LoadKey.WORKLOAD, workload)
            .with(LoadKey.CARRIER, carrier)
            .with(LoadKey.FLUSH, flush)
            .with(LoadKey.SIZE_BYTES, sizeBytes);

        final LoadResult result;
        try (LoadTarget target =
            isArchive ? new ArchiveTarget(settings.with(LoadKey.PEER, Peer.ARCHIVE)) : new ClassicTarget(settings))
        {
            result = new LoadRun(settings, target, new LoadControl()).run();
        }
        assertEquals("", result.failure());
        assertEquals(500, result.json().path("received").asLong());
        assertEquals(500, result.json().path("sent").asLong());
    }

    @Test
    void shouldDeliverEverythingToLiveSubscribersOfTheArchive()
    {
        final LoadSettings settings = newSettings().with(LoadKey.SIZE_BYTES, 100)
            .with(LoadKey.WORKLOAD, Workload.E2E).with(LoadKey.CARRIER, Carrier.IPC).with(LoadKey.FLUSH, "async")
            .with(LoadKey.LIVE, true).with(LoadKey.SUBSCRIBERS, 3);

        final LoadResult result;
        try (LoadTarget target = new ArchiveTarget(settings))
        {
            result = new LoadRun(settings, target, new LoadControl()).run();
        }
        assertEquals("", result.failure());
        assertEquals(500, result.json().path("received").asLong());
    }

    @Test
    void shouldCheckTheMessagesOfAFeedWithGaps()
    {
        final LoadSettings settings = newSettings().with(LoadKey.SIZE_BYTES, 100)
            .with(LoadKey.WORKLOAD, Workload.E2E).with(LoadKey.CARRIER, Carrier.IPC).with(LoadKey.FLUSH, "async")
            .with(LoadKey.FEED_STEP, 3).with(LoadKey.QUEUES, 4);

        try (LoadTarget target = new PerigeeTarget(settings))
        {
            final LoadResult result = new LoadRun(settings, target, new LoadControl()).run();

            assertEquals("", result.failure());
            assertEquals(500, result.json().path("received").asLong());
        }
    }

    @Test
    void shouldCheckTheMixedLoadAtEachSubscriberInEachStep()
    {
        final LoadSettings settings = LoadStep.combine(
            newSettings().with(LoadKey.WORKLOAD, Workload.E2E).with(LoadKey.CARRIER, Carrier.IPC)
            .with(LoadKey.FLUSH, "async").with(LoadKey.MIXED, true).with(LoadKey.QUEUES, 16)
            .with(LoadKey.KEYS, LoadKey.UNIQUE).with(LoadKey.TAGS, 8)
            .with(LoadKey.WITHOUT_ALLOCATION, true).with(LoadKey.SUBSCRIBERS, 2),
            List.of(new LoadStep(LoadSettings.MAX_RATE, 256), new LoadStep(LoadSettings.MAX_RATE, 128)));

        final LoadResult result;
        try (LoadTarget target = new PerigeeTarget(settings))
        {
            result = new LoadRun(settings, target, new LoadControl()).run();
        }
        assertEquals("", result.failure() + result.step(1).failure());
        assertEquals(500, result.json().path("received").asLong());
        assertEquals(500, result.json().at("/furtherSteps/0/received").asLong());
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"STEPS,", "STEPS, PLAIN", "LOG_ORDER,", "LOG_ORDER, PLAIN", "SERVICE,", "REQUESTS,"})
    void shouldCarryEveryMessageOfAUseCase(final UseCase useCase, final Peer peer)
    {
        final LoadSettings settings = newSettings().with(LoadKey.SIZE_BYTES, 100).with(LoadKey.WORKLOAD, Workload.E2E)
            .with(LoadKey.CARRIER, Carrier.IPC)
            .with(LoadKey.FLUSH, "async").with(LoadKey.WITHOUT_ALLOCATION, true).with(LoadKey.USE_CASE, useCase);

        final LoadResult result =
            LoadProcess.runLoad(null == peer ? settings : settings.with(LoadKey.PEER, peer), new LoadControl());
        assertEquals("", result.failure());
        assertEquals(500, result.json().path("received").asLong());
    }

    @Test
    void shouldRepeatTheInputsOfAServiceInANewTerm()
    {
        final LoadSettings settings = newSettings().with(LoadKey.SINGLE_JVM, false).with(LoadKey.CARRIER, Carrier.UDP)
            .with(LoadKey.FLUSH, "async").with(LoadKey.SERVER_PIDS, List.of(ProcessHandle.current().pid()))
            .with(LoadKey.WORKLOAD, Workload.E2E).with(LoadKey.USE_CASE, UseCase.SERVICE);
        final UnsafeBuffer input = new UnsafeBuffer(new byte[100]);
        final MutableInteger stored = new MutableInteger();
        try (PerigeeServer first = EmbeddedServer.launch(settings);
            LoadTarget target = new ServiceTarget(settings);
            LoadPublisher publisher = target.newPublisher((count, isStored) -> stored.addAndGet(isStored ? count : 0)))
        {
            CloseHelper.close(first);
            try (PerigeeServer second = EmbeddedServer.launch(settings))
            {
                for (int i = 0; i < 100; i++)
                {
                    LoadTarget.await(() -> publisher.poll() >= 0 && publisher.offer(input, 0, 100), "no room");
                }
                LoadTarget.await(() -> publisher.poll() >= 0 && 100 == stored.get(), "inputs are not stored");
                assertNull(second.fault());
            }
        }
    }

    @Test
    void shouldTakeItsStepsFromASearch()
    {
        final RateSearch search = new RateSearch(1, 1000, 1000);
        final LoadSettings settings =
            search.applyTo(newSettings().with(LoadKey.SIZE_BYTES, 100).with(LoadKey.WORKLOAD, Workload.E2E)
            .with(LoadKey.CARRIER, Carrier.IPC).with(LoadKey.FLUSH, "async").with(LoadKey.WARMUP_NS, 0L)
            .with(LoadKey.DURATION_NS, TimeUnit.MILLISECONDS.toNanos(10)));

        final LoadResult result;
        try (LoadTarget target = new ArchiveTarget(settings))
        {
            result = new LoadRun(settings, target, new LoadControl()).run();
        }

        assertEquals(List.of(10, 10), result.steps().stream().map((it) -> it.json().path("received").asInt()).toList());
        assertEquals(0, result.json().required("highestRate").asLong());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        topics=3,partitionsPerTopic=4,producersPerTopic=3,publisherThreads=2,consumerPerSubscription=2,tags=3
        keys=50,watchedKeys=7,consumerPerSubscription=2,partitionsPerTopic=3,messageSize=16-99;2k:1
        subscriptionsPerTopic=2,lateSubscriptions=1,backlog=2k,partitionsPerTopic=4,keys=unique,transport=udp
        target=classic,topics=2,partitionsPerTopic=3,consumerPerSubscription=2,keys=9,backlog=500
        backlog=2k,warmupReplays=2,partitionsPerTopic=2
        target=classic,backlog=500,warmupReplays=1
        target=classic,producersPerTopic=3,synchronous=true,randomBytesRatio=0.5
        """)
    void shouldCarryAWorkloadAndLeaveNothingAtARunningBroker(final String keys)
    {
        final LoadSettings broker = newSettings().with(LoadKey.FLUSH, "async");
        try (PerigeeServer server = EmbeddedServer.launch(broker))
        {
            final LoadResult result = LoadProcess.runLoad(workload(broker, keys), new LoadControl());

            assertEquals("", result.failure());
            assertEquals(keys.contains("watchedKeys") ? 70 : 500, result.json().path("due").asLong());
            assertEquals(result.json().path("due"), result.json().path("received"));
            assertEquals(keys.contains("backlog"), result.json().path("catchUpRate").asDouble(0) > 0);
            assertTrue(result.json().has("offsetsChecked"));
            assertEquals("async", result.json().path("brokerFlush").asString());
            assertTrue(result.json().at("/ackLatencyUs/p50").asDouble() > 0);
            assertTrue(result.json().path("hostPauseUs").has("p999"));
            assertNothingIsLeft(broker, server);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldGiveEachSimulatedHostAMediaDriver(final int hosts)
    {
        final LoadSettings broker = newSettings().with(LoadKey.FLUSH, "async");
        try (PerigeeServer server = EmbeddedServer.launch(broker))
        {
            final LoadSettings load = workload(broker, "transport=udp,subscriptionsPerTopic=4")
                .with(LoadKey.SIMULATED_HOSTS, hosts);
            try (LoadTarget target = new PerigeeTarget(load))
            {
                final long driversBefore = driverThreads();
                final LoadResult result = new LoadRun(load, target, new LoadControl()).run();

                assertEquals("", result.failure());
                assertEquals(500, result.json().path("received").asLong());
                assertEquals(hosts, driverThreads() - driversBefore);
            }
            assertNothingIsLeft(broker, server);
        }
    }

    @Test
    void shouldJoinSeveralHostsAndTimeRoundTrips()
    {
        final LoadSettings broker = newSettings().with(LoadKey.FLUSH, "async");
        try (PerigeeServer server = EmbeddedServer.launch(broker))
        {
            final LoadSettings first = workload(broker, "publisherHosts=2,subscriberHosts=2,subscriptionsPerTopic=3," +
                "messages=0,producerRate=200,duration=500ms");
            final List<CompletableFuture<LoadResult>> others = Stream.of("subscriber", "publisher", "subscriber")
                .map((role) -> join(first, role, new LoadControl())).toList();

            final LoadResult result = LoadProcess.runLoad(first.copy(), new LoadControl());

            assertFalse(result.isBroken(), result.failure());
            assertEquals(100, result.json().path("received").asLong());
            assertTrue(result.json().has("offsetsChecked"));
            assertTrue(result.json().at("/latencyUs/p50").asDouble() > 0);
            others.forEach((other) -> assertEquals("", other.join().failure()));
            assertNothingIsLeft(broker, server);
        }
    }

    @Test
    void shouldEndTheRunOfAllHostsWithTheFailureOfOne()
    {
        final LoadSettings broker = newSettings().with(LoadKey.FLUSH, "async");
        try (PerigeeServer server = EmbeddedServer.launch(broker))
        {
            final LoadSettings load = workload(broker, "subscriberHosts=1,messages=0,producerRate=100,duration=1h");
            final LoadControl control = new LoadControl();
            final CompletableFuture<LoadResult> first = join(load, "", new LoadControl());
            final CompletableFuture<LoadResult> other = join(load, "subscriber", control);

            LoadTarget.await(() -> LoadControl.Phase.MEASURE == control.phase(), "no measurement");
            control.failed(new RunException("planned"));

            assertTrue(first.join().failure().matches("process \\d+ on .* has failed: planned"),
                first.join().failure());
            assertEquals("planned", other.join().failure());
            assertNothingIsLeft(broker, server);
        }
    }

    @Test
    @Tag("long")
    void shouldMeasureAFilterInBothPhases()
    {
        final LoadResult result = new FilterLoad(featureSettings().with(LoadKey.MESSAGES, 2_000L)).run();

        assertEquals("", result.failure());
        Stream.of("/examinedPerSecond", "/alone/p50", "/beside/p50")
            .forEach((figure) -> assertTrue(result.number(figure) > 0, result.json()::toString));
    }

    @Test
    @Tag("long")
    void shouldMeasureSnapshotsAndASlowSubscriber()
    {
        final LoadResult result = new LastValueLoad(featureSettings().with(LoadKey.SIZE_BYTES, 64)
            .with(LoadKey.CONFLATED_KEYS, 10).with(LoadKey.TAKE_RATE, 100L)).run();

        assertEquals("", result.failure());
        assertEquals(11, result.json().path("snapshotMs").size());
        assertTrue(result.number("/takenPerSecond") > 0 && result.number("/takenPerSecond") <= 101);
        // Ten keys take turns at 100 values a second.
        assertTrue(result.number("/maxStaleMs") >= 90, result.json()::toString);
    }

    private static long driverThreads()
    {
        return Thread.getAllStackTraces().keySet().stream()
            .filter((thread) -> thread.getName().contains("driver-conductor")).count();
    }

    private static CompletableFuture<LoadResult> join(
        final LoadSettings load, final String role, final LoadControl control)
    {
        final LoadSettings own = load.copy().with(LoadKey.ROLE, role);
        return CompletableFuture.supplyAsync(
            () -> LoadProcess.runLoad(own, control), (task) -> new Thread(task).start());
    }

    private LoadSettings workload(final LoadSettings broker, final String keys)
    {
        return WorkloadFile.shipped("sweep").get(0).with("window=64,messages=500,warmup=100ms,idle=backoff," + keys)
            .loads(broker.get(LoadKey.NAMESERVER)).get(0).with(LoadKey.RESULT_DIRECTORY, directory)
            .with(LoadKey.DETAILED, true).with(LoadKey.MEETING_TOPIC, "perf-meeting");
    }

    private static void assertNothingIsLeft(final LoadSettings broker, final PerigeeServer server)
    {
        assertNull(server.fault());
        try (PerigeeClient client = PerigeeTarget.connect(broker.copy().with(LoadKey.CARRIER, Carrier.IPC));
            Admin admin = PerigeeTarget.firstBroker(client))
        {
            assertEquals(List.of(), admin.listTopics().stream().filter((it) -> it.name().contains("perf")).toList());
            assertEquals(List.of(), admin.listGroups());
        }
    }

    private LoadSettings featureSettings()
    {
        return newSettings().with(LoadKey.WORKLOAD, Workload.E2E).with(LoadKey.CARRIER, Carrier.IPC)
            .with(LoadKey.FLUSH, "async").with(LoadKey.RATE, 1_000L)
            .with(LoadKey.DURATION_NS, TimeUnit.SECONDS.toNanos(2));
    }

    private LoadSettings newSettings()
    {
        final Topology topology = new Topology(1, 1);
        return new LoadSettings()
            .with(LoadKey.WINDOW, 64)
            .with(LoadKey.MESSAGES, 500L)
            .with(LoadKey.WARMUP_NS, TimeUnit.MILLISECONDS.toNanos(100))
            .with(LoadKey.IDLE, "backoff").with(LoadKey.IDLE_CHOSEN, true)
            .with(LoadKey.THREADING, "shared")
            .with(LoadKey.SINGLE_JVM, true)
            .with(LoadKey.PING_PORT, topology.firstPort()).with(LoadKey.PONG_PORT, topology.firstPort() + 1)
            .with(LoadKey.NAMESERVER, topology.nameServers())
            .with(LoadKey.AERON_DIRECTORY, directory.resolve("driver").toString())
            .with(LoadKey.DATA_DIRECTORY, directory.resolve("data"))
            .with(LoadKey.RESULT_DIRECTORY, directory);
    }
}
