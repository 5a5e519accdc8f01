package io.perigee.perf.workload;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.PeerPart;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class WorkloadFileTest
{
    private static final String CLEAN = """
        # In the form of the OpenMessaging Benchmark.
        name: Bestellungen f\u00fcr Z\u00fcrich
        topics: 2
        partitionsPerTopic: 16
        keyDistributor: "KEY_ROUND_ROBIN"
        messageSize: 1024
        payloadFile: "payload/kilobyte.data"
        subscriptionsPerTopic: 3
        consumerPerSubscription: 4
        producersPerTopic: 5
        producerRate: 50000
        consumerBacklogSizeGB: 1
        testDurationMinutes: 15
        """;

    @TempDir
    private Path directory;

    @BeforeEach
    void writePayload() throws IOException
    {
        Files.write(Files.createDirectory(directory.resolve("payload")).resolve("kilobyte.data"), new byte[1024]);
        Files.createDirectory(directory.resolve("workloads"));
    }

    @Test
    void shouldReadTheKeysOfTheOpenMessagingBenchmark() throws IOException
    {
        final LoadSettings load = read(CLEAN, StandardCharsets.UTF_8);

        assertEquals(List.of(2, 16, 10_000, 4, 5, 1 << 20, 3), Stream.of(LoadKey.TOPICS, LoadKey.QUEUES,
            LoadKey.KEYS, LoadKey.CONSUMERS, LoadKey.PRODUCERS, LoadKey.BACKLOG, LoadKey.LATE_SUBSCRIBERS)
            .map(load::get).toList());
        assertEquals(List.of(50_000L, TimeUnit.MINUTES.toNanos(15)),
            List.of(load.get(LoadKey.RATE), load.get(LoadKey.DURATION_NS)));
        assertEquals("sync", load.get(LoadKey.FLUSH));
        assertTrue(load.get(LoadKey.PAYLOAD_FILE).endsWith("kilobyte.data"));
    }

    @Test
    void shouldReadFilesAsPeopleSaveThem() throws IOException
    {
        final JsonNode expected = read(CLEAN, StandardCharsets.UTF_8).toJson();

        assertEquals(expected, read(CLEAN, StandardCharsets.UTF_16).toJson());
        for (final String text : List.of("\ufeff" + CLEAN, CLEAN.replace("\n", "\r\n"), CLEAN.replace("\n", "\r"),
            CLEAN.replace(": ", ":\t"), CLEAN.replace(": ", ":\u00a0"), CLEAN.replace("\n", " \t\n"), CLEAN.strip(),
            CLEAN.replaceAll("(?m)^", "\t"), CLEAN.replace("50000", "50k"), CLEAN.replace("50000", "50,000/s"),
            CLEAN.replace("1024", "1KiB"), CLEAN.replace("topics", "Topics"), CLEAN.replace("d/k", "d\\\\k"),
            CLEAN.replaceAll("\"(.*)\"", "\u201c$1\u201d"), "---\n" + CLEAN + "---\n"))
        {
            assertEquals(expected, read(text, StandardCharsets.UTF_8).toJson(), text);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        producerRat: 5                            | line 1: the key 'producerRat' is unknown.  Did you mean
        driverClass: a.B                          | this is the file of a driver
        topics: 1\\ntopics: 2                      | line 2: topics sets topics again
        duration: 5s\\ntestDurationMinutes: 1      | sets duration again
        linger: 2s                                | can linger for 1ms to 1000ms
        topics:2                                  | with a space after the colon
        topics: [1                                | is not valid YAML
        `# nothing`                               | has no keys
        topics:                                   | line 1: topics: '' is not a count
        topics: [[1]]                             | is nested too deeply
        topics: 1000000                           | it must be 1 to 10,000
        topics: 5000                              | has 5,001 consumers and producers, and the limit is 1,900
        topics: 100\\npartitionsPerTopic: 1000     | has 100,000 queues
        producerRate: 5.000                       | write it without the dot
        messageSize: 8                            | from 16 bytes to 4MiB
        payloadFile: none.data                    | the payloadFile 'none.data' is not beside the workload
        payloadFile: payload/kilobyte.data\\nmessageSize: 2k | has 1024 bytes, but a message has 2048
        target: pulsar                            | it must be one of archive, classic,
        target: kafka\\nkeys: 9\\nwatchedKeys: 1    | has watchedKeys, which the target kafka lacks
        target: cluster                           | needs subscriptionsPerTopic=0,replicas=3
        useCase: steps\\ntopics: 2                 | takes one topic
        backlog: 2m\\nretention: 64m              | has a backlog that its retention would delete
        network: wifi                             | it must be one of ethernet, loopback
        linkRate: 100MB/s                         | it must be 100k to 10g bits per second
        linkRate: 100                             | it must be 100k to 10g bits per second
        linkRate: 100m                            | needs transport udp
        linkRate: 100m\\ntarget: archive           | which the target archive lacks
        linkQueue: 100                            | it must be 4KiB to 16MiB
        publisherHosts: 2                         | name it with --nameserver
        subscriberHosts: 1                        | needs transport udp for its subscriberHosts
        subscriberHosts: 2\\ntransport: udp        | has more subscriberHosts than subscriptionsPerTopic
        subscriberHosts: 1\\ntransport: udp\\nplaced: true | cannot place the threads of subscriberHosts
        window: 65537                             | has a window above 65,536, which only a peer takes
        producerRate: max/100k\\ntarget: gateway   | has a window above 65,536, which only a peer takes
        target: archive\\npeer.server.a: 1         | use peer.driver.NAME or peer.archive.NAME
        target: kafka\\npeer.server.listeners: a   | the rig chooses addresses
        target: kafka\\npeer.producer.acks: 0      | what an acknowledgement waits for
        secure: true\\nslaves: 1                   | cannot have secure beside
        """)
    void shouldNameTheCause(final String text, final String sentence)
    {
        final String message = assertThrows(IllegalArgumentException.class,
            () -> read(text.replace("\\n", "\n"), StandardCharsets.UTF_8)).getMessage();

        assertTrue(message.contains(sentence), message);
    }

    @ParameterizedTest
    @CsvSource({"20m", "20M", "20Mbit", "20 Mbit/s", "20mbps", "20_000k", "0.02Gb/s"})
    void shouldReadTheRateOfALink(final String rate)
    {
        assertEquals(20_000_000, parse("target: kafka\nlinkRate: " + rate).loads("").get(0).get(LoadKey.LINK_RATE));
    }

    @Test
    void shouldGiveAPeerItsOwnSettingsAndRecordThem()
    {
        final LoadSettings load = parse("target: kafka\nwindow: 262144\npeer.server.num.io.threads: 2")
            .with("peer.producer.linger.ms=5,peer.producer.ssl.key.password=a=b").loads("").get(0);

        assertEquals(262_144, load.get(LoadKey.WINDOW));
        assertEquals(Map.of("linger.ms", "5", "ssl.key.password", "a=b"), PeerPart.PRODUCER.of(load));
        assertEquals(List.of("num.io.threads=2"), PeerPart.SERVER.lines(load));
        assertEquals("peer.producer.linger.ms=5 peer.producer.ssl.key.password=(hidden) peer.server.num.io.threads=2",
            load.toJson().path("peerSettings").asString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        subscriptionsPerTopic: 50                |
        topics: 100\\ntransport: udp              |
        topics: 100                              | shared
        topics: 100\\nperigee.client.links: own   | own
        """)
    void shouldKeepTheDefaultLinksOrRecordOthers(final String text, final String links)
    {
        assertEquals(null == links ? "" : "-Dperigee.client.links=" + links,
            parse(text).loads("").get(0).toJson().path("flags").asString(""));
    }

    @Test
    void shouldSimulateSubscriberHostsOnlyWithTheServersOfTheRig()
    {
        final Definition workload = parse("transport: udp\nsubscriptionsPerTopic: 4\nsubscriberHosts: 2");
        final LoadSettings simulated = workload.loads("").get(0);
        final LoadSettings real = workload.loads("localhost:9876").get(0);

        assertEquals(2, simulated.toJson().path("simulatedHosts").asInt());
        assertFalse(simulated.with(LoadKey.NAMESERVER, "localhost:9876").hasSeveralHosts());
        assertEquals(0, real.get(LoadKey.SIMULATED_HOSTS));
        assertTrue(real.hasSeveralHosts());
    }

    @Test
    void shouldFixTheNameOfTheTopicOnlyAtANewBroker()
    {
        assertEquals("perf-topic", parse("topics: 2").loads("").get(0).get(LoadKey.TOPIC));
        assertEquals("", parse("topics: 2").loads("localhost:9876").get(0).get(LoadKey.TOPIC));
    }

    @Test
    void shouldGiveEthernetToAllShippedRowsOverUdp()
    {
        WorkloadFile.SHIPPED.stream().flatMap((name) -> WorkloadFile.shipped(name).stream())
            .filter((row) -> "udp".equals(row.text("transport", "")))
            .flatMap((row) -> Stream.concat(Stream.of(row), row.references().stream()))
            .forEach((side) -> assertTrue(side.loads("").get(0).isOnEthernet(), side.name()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        producerRate: 10000000\\ntestDurationMinutes: 5 | duration            | 1s | 0        | 16384
        producerRate: 10000000                         | testDurationMinutes | 1  | 10000000 | 16384
        producerRate: max/256                          | window              | 64 | 0        | 64
        producerRate: max/256                          | producerRate        | 1k | 1000     | 256
        """)
    void shouldChangeOnlyWhatAnOptionNames(
        final String text, final String key, final String value, final long rate, final int window)
    {
        final Definition written = parse(text);
        final Definition changed = written.with(key, value, "--option");

        final LoadSettings load = changed.loads("").get(0);
        assertEquals(rate + "/" + window, load.get(LoadKey.RATE) + "/" + load.get(LoadKey.WINDOW));
        assertEquals(written.isOfBenchmark(), changed.isOfBenchmark());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        topics: 100\\nproducersPerTopic: 4          | has 4 in all, each sending to all 100 topics
        producerRate: 0                            | producerRate: 0 is full load
        consumerBacklogSizeGB: 1\\nmessageSize: 1k  | 1,048,576 messages are stored at full load
        keyDistributor: RANDOM_NANO                | draws from 10,000 keys
        backlogDrainRatio: 0                       | backlogDrainRatio: a run reads the whole backlog
        consumerPerSubscription: 4                 | only 1 of the 4 get messages
        replicas: 3\\nlevel: durable\\nflush: async  | flush: no effect because the level durable means sync flush
        producerRate: max\\nmessages: 5\\nduration: 1 | duration: no effect beside messages
        target: archive\\ntopics: 2\\nkeys: 0         | topics: no effect for the target archive
        target: nats\\nkeys: 1                      | keys: no effect for the target nats
        linger: 5ms                                | linger: no effect for the target perigee
        network: ethernet                          | network: no effect in shared memory
        peer.producer.linger.ms: 0                 | peer.producer.linger.ms: no effect for the target perigee
        secure: true\\ntransport: ipc               | secure: no effect on clients in shared memory
        target: nats\\nsubscriptionsPerTopic: 2\\nsubscriberHosts: 2 | share the sockets of their process
        """)
    void shouldNoteAKeyThatDoesNotDoWhatItSays(final String text, final String sentence)
    {
        final List<String> notes = WorkloadNotes.of(parse(text), "");

        assertTrue(1 == notes.size() && notes.get(0).contains(sentence), notes.toString());
    }

    @Test
    void shouldHaveNoNotesForTheSamples()
    {
        Stream.of("orders", "prices", "reads").flatMap((name) -> WorkloadFile.shipped(name).stream())
            .forEach((workload) -> assertEquals(List.of(), WorkloadNotes.of(workload, ""), workload.name()));
    }

    @Test
    void shouldReadOrRefuseAnyText()
    {
        final List<String> values = List.of("0", "1", "3", "-1", "2k", "1e9", "99999999999999999999", "0.5", "max",
            "true", "", "[1, max/2]", "{16: 1, 1k: 2}", "40-", "1h", "kafka", "steps", "udp", "*a", "&a [*a]", "'");
        final List<String> keys = WorkloadKeys.names();
        int readCount = 0;
        for (int seed = 0; seed < 5_000; seed++)
        {
            final Random random = new Random(seed);
            final String text = random.ints(1 + random.nextInt(3), 0, keys.size())
                .mapToObj((key) -> keys.get(key) + ": " + values.get(random.nextInt(values.size())))
                .collect(Collectors.joining("\n"));
            try
            {
                WorkloadNotes.of(parse(text), "");
                readCount++;
            }
            catch (final IllegalArgumentException ex)
            {
                assertTrue(ex.getMessage().matches("(?s).*(w\\.yaml|the workload ').*"), "seed " + seed + ": " + ex);
            }
        }
        assertTrue(readCount > 200, readCount + " texts were valid");
    }

    @Test
    void shouldShipOnlyValidWorkloadsAndDocumentEveryKey() throws IOException
    {
        WorkloadFile.SHIPPED.stream().flatMap((name) -> WorkloadFile.read(Path.of(name)).stream())
            .flatMap((workload) -> Stream.concat(Stream.of(workload), workload.references().stream()))
            .forEach((workload) -> assertFalse(workload.loads("").isEmpty()));

        final String page = Files.readString(Path.of("..", "docs", "reference", "workloads.md"));
        assertEquals(
            List.of(), WorkloadKeys.names().stream().filter((key) -> !page.contains("`" + key + "`")).toList());
    }

    private Definition parse(final String text)
    {
        return WorkloadFile.parse(directory.resolve("w.yaml"), text.replace("\\n", "\n")).get(0);
    }

    private LoadSettings read(final String text, final Charset charset) throws IOException
    {
        return WorkloadFile.read(Files.write(directory.resolve("workloads/w.yaml"), text.getBytes(charset))).get(0)
            .loads("").get(0);
    }
}
