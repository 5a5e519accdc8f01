package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.Servers;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.ShutdownSignal;
import io.perigee.server.terminal.Terminal;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Headers, ranges and formats of {@code pub}, {@code sub} and {@code replay}. Arguments are separated by spaces. */
@Tag("system")
@Timeout(60)
class MessageToolsSystemTest
{
    @TempDir
    private static Path directory;
    private static PerigeeServer server;

    @BeforeAll
    static void launch()
    {
        final PerigeeServerContext context = Servers.context(directory)
            .set(JournalContext.SEGMENT_LENGTH, 16 * 1024 * 1024)
            .set(BrokerContext.FLUSH_MODE, FlushMode.ASYNC);
        List.of("headers", "timed", "future", "merged", "replayed", "delays")
            .forEach((topic) -> context.topic(topic, 1));
        List.of("last", "many", "recorded", "placed", "short").forEach((topic) -> context.topic(topic, 3));
        context.topic("piped", 1).topic("deleted", 1).topic("sink", 1).topic("asked", 2).topic("wide", 1024);
        server = Servers.launch(context);
    }

    @AfterAll
    static void close()
    {
        server.close();
    }

    @Test
    void shouldDelayMessages()
    {
        assertTrue(run("pub delays never --deliver-at +39d").startsWith("stored delays/0 delayed, "));
        run("pub delays third --delay-level 1");
        run("pub delays second --delay 1ms");
        run("pub delays first --deliver-at 0");

        final String bodies = run("sub delays --count 3 -f %v,");
        assertEquals(List.of("first", "second", "third"), Stream.of(bodies.split(",")).sorted().toList());
    }

    @Test
    void shouldReadTopicsInLogOrderAndContinueAtTheBookmark()
    {
        List.of("topics create bids", "topics create asks", "pub asks 1", "pub bids 2", "pub asks 3", "pub bids 4")
            .forEach(MessageToolsSystemTest::run);
        final String sub = "sub bids,asks -f %t=%v, ";

        final Commands.Result first = Commands.runWithInput(
            "", (sub + "--log-order --count 2 -n " + server.nameServer()).split(" ")).expect(ExitCode.OK);
        assertEquals("asks=1,bids=2,", first.out());
        assertEquals("asks=3,bids=4,", run(sub + "--until end --from-" + first.err().strip()));
    }

    @Test
    void shouldCarryHeaders()
    {
        run("K\tbuy\t1\n", "pub headers --key-separator \\t --tag T -H venue=Z\u00fcrich=1 -H id:7");

        final String line = run("sub headers --count 1");
        assertTrue(line.endsWith("  key=K  tag=T  {id=7, venue=Z\u00fcrich=1}  buy\t1\n"), line);
        final String table = run("query --topic headers --key K");
        assertTrue(table.contains("HEADERS") && table.contains("{id=7, venue=Z\u00fcrich=1}"), table);
        assertEquals("b0/headers/0@0|K|1|T|5|4b|Sw==|7||id=7,venue=Z\u00fcrich=1|7<id\nZ\u00fcrich=1<venue\n%A\n",
            run("sub headers --count 1 -f " +
            "%b/%t/%p@%o|%k|%K|%g|%V|%k{hex}|%k{base64}|%h{id}|%h{no}|%h|%h{%v<%k\\n}%%\\x41\\n"));

        final List<String> values = new ArrayList<>();
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(server.nameServer()));
            Subscriber subscriber = client.addSubscriber(new Subscription().topic("headers")))
        {
            while (values.isEmpty())
            {
                subscriber.poll((it) -> values.addAll(Arrays.asList(it.property("venue"), it.property("no"))), 1);
            }
        }
        assertEquals(Arrays.asList("Z\u00fcrich=1", null), values);
    }

    @Test
    void shouldSelectByTagExpression()
    {
        run("topics create tagged --queues 1");
        List.of("a", "b", "c").forEach((tag) -> run("pub tagged x --tag " + tag));

        assertEquals("ac", run("sub tagged --tag a||c --until end -f %g"));
        assertEquals("ac", run("sub tagged --tag a||c --count 2 --timeout 10s -f %g"));
        assertEquals("abc", run("sub tagged --tag * --tag a --until end -f %g"));
    }

    @Test
    void shouldRequestWithKeyAndTag()
    {
        run("topics create quotes");

        Commands.runAt(server.nameServer(), "request quotes a --key k --tag t --timeout 500ms".split(" ")).expect(1);

        assertEquals("k t a", run("sub quotes --tag t --count 1 --timeout 10s -f %k\\x20%g\\x20%v"));
    }

    @Test
    void shouldRequestAndReply()
    {
        final String nameServer = server.nameServer();
        final String unanswered = Commands.runAt(nameServer, "request", "asked", "a", "--timeout", "50ms").err();
        assertTrue(unanswered.startsWith("error PG-0013: no reply has come in time"), unanswered);
        assertTrue(Commands.runAt(nameServer, "request", "askd", "a").expect(1).err().contains("Did you mean 'asked'"));

        final CompletableFuture<Commands.Result> responder =
            CompletableFuture.supplyAsync(() -> Commands.runAt(nameServer, "reply", "asked", "pong", "--count", "1"));
        Commands.Result reply;
        do
        {
            // The responder starts at the end of the topic.
            reply = Commands.runAt(nameServer, "request", "asked", "ping", "--timeout", "2s");
        }
        while (0 != reply.exitCode() && !responder.isDone());

        assertEquals("pong\n", reply.out());
        assertTrue(responder.join().expect(0).out().endsWith("ping\n"));
    }

    @Test
    void shouldCommitPastMessagesThatAFilterLeavesOut()
    {
        run("topics create filtered --queues 1");
        run("pub filtered first -H n=1");
        run("a\nb\n", "pub filtered -H n=2");

        assertEquals("first", run("sub filtered --group filtering --sql n=1 --until end -f %v"));

        run("pub filtered last");
        assertEquals("last", run("sub filtered --group filtering --until end -f %v"));
    }

    @Test
    void shouldKeepAndPrintLastValues()
    {
        final String nameServer = server.nameServer();
        run("", "topics create prices");
        assertTrue(Commands.runAt(nameServer, "sub", "prices", "--conflate").expect(1).err().contains("PG-1045"));
        run("", "topics last-values prices --max-keys 2");
        run("a:1\nb:1\na:2\nb:\nc:1\n", "pub prices --key-separator : --queue 0");
        final Commands.Result refused = Commands.runAt(nameServer, "pub", "prices", "1", "--key", "d");
        assertTrue(0 != refused.exitCode() && refused.err().contains("PG-1046"), refused.err());
        assertTrue(Commands.runAt(nameServer, "query", "--topic", "prices", "--last-value", "a").expect(0).out()
            .matches("(?s).* a +2\n"));
        assertTrue(Commands.runAt(nameServer, "query", "--topic", "prices", "--last-value", "b").expect(1).err()
            .contains("has no value"));

        for (final String mode : List.of("--last-values", "--conflate"))
        {
            assertEquals("a=2\nc=1\n",
                Commands.runAt(nameServer, "sub", "prices", mode, "--until", "end", "-f", "%k=%v\\n").expect(0).out());
            Commands.runAt(nameServer, "sub", "prices", mode, "--from", "latest").expect(2);
        }
        assertTrue(Commands.runAt(nameServer, "topics", "last-values", "prices", "--max-length", "1k", "-o", "json")
            .expect(0).out().contains("\"keys\":2,\"maxKeys\":2,\"maxLength\":1024"));
    }

    @Test
    void shouldSelectAndChangeKeys()
    {
        run("", "topics create watched");
        run("", "topics last-values watched --max-keys 9");
        run("fx.a:1\nb:2\nfx.a:3\nc:4\n", "pub watched --key-separator : --queue 0");

        assertEquals("1\n2\n3\n", run("sub watched --key fx.> --key b --until end --raw"));
        assertEquals("3\n", run("b\n+b>\n-c\n + fx.>\t\n", "sub watched --conflate --watch-stdin --count 1 --raw"));
        assertTrue(Commands.runAt(server.nameServer(), "sub", "watched", "--key", "fx.**").err().contains("PG-1050"));
        Commands.runAt(server.nameServer(), "sub", "watched", "--watch-stdin", "--group", "g").expect(2);
    }

    @Test
    void shouldPrintLastMessagesOfEachQueue()
    {
        run("a\nb\nc\n", "pub last --queue 0");
        run("d\n", "pub last --queue 1");

        assertEquals(List.of("b", "c", "d"), run("sub last --from -2 --until end --raw").lines().sorted().toList());
    }

    @Test
    void shouldNeitherPrintNorCommitAfterTime()
    {
        run("a\nb\n", "pub timed");
        final Instant between = Instant.ofEpochMilli(pass(2));
        run("c\n", "pub timed");

        assertEquals("a\nb\n", run("sub timed --group g --raw --from -1h --until " + between));
        assertEquals("c\n", run("sub timed --group g --raw --until end"));
        assertEquals("", run("sub timed --raw --until -1h"));
    }

    @Test
    void shouldReadFromTheTimesThatItPrints()
    {
        run("a\n", "pub placed");
        pass(2);
        run("b\n", "pub placed");
        final long timeMs = times("placed").get(1);

        assertEquals("b\n", run("sub placed --raw --until end --from @" + timeMs));
        assertEquals("a\n", run("sub placed --raw --from 2020-01-05 --until " + timeMs));
        assertRefused(ExitCode.USAGE, "sub placed --from " + timeMs, "or @" + timeMs + " for the time");
    }

    @Test
    void shouldRefuseStartPastTheEndOfAllChosenQueues()
    {
        run("a\nb\nc\n", "pub short --queue 0");
        run("d\n", "pub short --queue 1");

        assertEquals("c\n", run("sub short --from 2 --until end --raw"));
        assertEquals("", run("sub short --from offset:3 --until end --raw"));
        assertRefused(ExitCode.FAILED, "sub short --from 4 --until end", "PG-2102: offset 4 is past the end");
        assertRefused(ExitCode.FAILED, "sub short --from 2 --queue 1 --until end", "Write an offset up to 1,");
        assertRefused(ExitCode.FAILED, "sub short --from 2 --queue 7", "no queue 7");
        assertRefused(ExitCode.FAILED, "sub short --from +1h --until end", "is in the future");
        assertRefused(ExitCode.FAILED, "replay short --to sink --from 4", "PG-2102");
    }

    @Test
    void shouldWaitForTimeInFuture()
    {
        run("a\n", "pub future");
        final Instant until = Instant.ofEpochMilli(System.currentTimeMillis() + 700);

        assertEquals("a\n", run("sub future --raw --until " + until));
        assertTrue(!Instant.now().isBefore(until));
    }

    @Test
    void shouldReplayQueuesInStoredOrder()
    {
        // Several times the credit of each queue.
        final String lines =
            IntStream.range(0, 6_000).mapToObj((i) -> i + "x".repeat(100) + "\n").collect(Collectors.joining());
        run(lines, "pub many --quiet");
        run(lines, "pub many --quiet --queue 0 --tag other");
        run("end\n", "pub many --queue 1 --tag last");

        assertEquals("published 12001 messages, 0 failed\n", run("replay many --to merged --speed max"));
        assertTrue((lines + lines + "end\n").equals(run("sub merged --until end --raw")));
        assertEquals("published 1 messages, 0 failed\n", run("replay many --to many --speed max --tag last"));
    }

    @Test
    void shouldReplayWithRecordedSpacing()
    {
        run("a\n", "pub recorded --queue 2 --key K --tag T -H n=1");
        pass(200);
        run("b\n", "pub recorded --queue 0");

        final long startMs = System.currentTimeMillis();
        run("replay recorded --to replayed --speed 0.5x --to-nameserver " + server.nameServer());

        final List<Long> recorded = times("recorded");
        assertTrue(times("replayed").get(1) - startMs >= 2 * (recorded.get(1) - recorded.get(0)));
        assertEquals("K,T,n=1,a;", run("sub replayed --count 1 --tag T -f %k,%g,%h,%v;"));
    }

    @Test
    void shouldReadAndReplayAPeriodOfSeveralTopicsInLogOrder()
    {
        List.of("ticks", "deals", "ticks2", "deals2").forEach((topic) -> run("topics create " + topic));
        run("pub ticks early --key fx.EUR.USD");
        final Instant start = Instant.ofEpochMilli(pass(2));
        List.of("ticks 1 --key fx.EUR.USD", "deals 2 --key fx.EUR.USD -H n=2", "ticks 3 --key fx.EUR.JPY",
            "ticks 4 --key fx.GBP.USD").forEach((message) -> run("pub " + message));
        final String period = " --from " + start + " --until " + Instant.ofEpochMilli(pass(2));
        run("pub deals late --key fx.EUR.USD");

        assertEquals("124", run("sub ticks,deals --speed 100x --key fx.*.USD -f %v" + period));
        assertEquals("2", run("sub ticks,deals --log-order --sql n=2 -f %v" + period));
        assertEquals("published 4 messages, 0 failed\n",
            run("replay ticks,deals --to ticks2,deals2 --speed max --keep-born-times" + period));
        assertEquals(run("sub ticks,deals --log-order -f %v,%p,%c{ns};" + period),
            run("sub ticks2,deals2 --log-order --until end -f %v,%p,%c{ns};"));
        assertEquals("2", run("sub deals2 --until end -f %v"));
        assertRefused(ExitCode.USAGE, "replay ticks --to ticks2,deals2", "--to has 2 topics for 1");
    }

    @Test
    void shouldNotLetTheRepliesToACopyReachTheRequester()
    {
        run("topics create calls --queues 1");
        run("topics create calls2 --queues 1");
        run("{\"body\":\"a\",\"properties\":{\"REPLY_TO_CLIENT\":\"live\",\"CORRELATION_ID\":\"7\"}}",
            "pub calls --json");
        run("replay calls --to calls2");

        final String copy = run("sub calls2 --until end -o json");
        assertTrue(copy.contains("\"REPLY_TO_CLIENT\":\"replay\"") && !copy.contains("live"), copy);
    }

    @Test
    void shouldReplayTheLastMessagesOfEachQueue()
    {
        List.of("topics create tail --queues 2", "topics create tail2 --queues 1", "pub tail a --queue 0",
            "pub tail b --queue 1", "pub tail c --queue 0", "pub tail d --queue 0")
            .forEach(MessageToolsSystemTest::run);

        run("replay tail --to tail2 --from -1 --speed max");
        assertEquals("bd", run("sub tail2 --until end -f %v"));
    }

    @Test
    void shouldCommitOnlyWhatWasPrinted() throws IOException
    {
        run("m\n".repeat(20_000), "pub piped --quiet");
        final OutputStream failing = OutputStream.nullOutputStream();
        failing.close();
        final PrintStream closed = new PrintStream(failing);

        PerigeeCommand.execute(new Terminal(InputStream.nullInputStream(), closed, System.err, new ShutdownSignal()),
            "sub", "piped", "--group", "head", "--until", "end", "-n", server.nameServer());

        assertEquals(20_000, run("sub piped --group head --until end --raw").lines().count());
    }

    @Test
    void shouldStartAtATimeInManyQueues()
    {
        run("a\n", "pub wide --queue 1000");

        assertEquals("a\n", run("sub wide --from -1h --count 1 --raw"));
    }

    @Test
    @Tag("long")
    void shouldEndAReplayWhoseTopicIsDeleted() throws Exception
    {
        run("first\n", "pub deleted");
        pass(300);
        // More than the credit of the replay, which therefore has to read again after its pause.
        run(("x".repeat(1_000) + "\n").repeat(1_000), "pub deleted --quiet");
        final CompletableFuture<Commands.Result> replay = CompletableFuture.supplyAsync(
            () -> Commands.run("replay", "deleted", "--to", "sink", "--speed", "0.05x", "-n", server.nameServer()));
        run("sub sink --count 1");
        run("topics delete deleted");

        assertNotEquals(ExitCode.OK, replay.get().exitCode());
        assertTrue(replay.get().err().contains(ErrorCode.TOPIC_DELETED.label()), replay.get().err());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
        "pub t x -H venue | the header 'venue' is not NAME=VALUE",
        "pub t x -H TAGS=a | the header name TAGS is reserved",
        "pub t x --key k --key-separator : | --key and --key-separator exclude each other",
        "sub t --from -3 --group g | --from -3 does not go with --group",
        "sub t --until 17 | '17' is not end, or a time like",
        "sub t --until start | 'start' is not end, or a time like",
        "sub t --from 0943 | '0943' may be an offset or a time",
        "sub t --from -1h --until -2h | is after --until",
        "query --topic t --key k --begin now --end yesterday | is after --end",
        "query --topic t --time 01/05/2027 | may start with the day or with the month",
        "pub t x --deliver-at 0943 | '0943' is not a time like",
        "relay t --reset 0943 | '0943' is not earliest, latest, current, a bookmark, or a time like",
        "relay t --reset 1:1:99999999999999999999:0 | bookmark",
        "journal dump d --at 09:30 | '09:30' is not a position in the log",
        "sub t -f %y | '%y' is no field or escape",
        "sub t -f %v{rot13} | '%v{rot13}' is no field or escape",
        "sub t -f 100% | '%' is no field or escape",
        "sub t -f %v --raw | --format goes with neither",
        "sub t --csv | --csv needs --schema",
        "sub t --schema s.xml --raw | --schema goes with neither",
        "sub t,t --log-order | names a topic twice",
        "sub t --until end --until-bookmark 1:1:1:1 | does not go with --until",
        "replay t | missing required option: '--to=TARGET'",
        "replay t --to u --speed 0x | '0x' is not a speed"})
    void shouldRejectInvalidArguments(final String command, final String sentence)
    {
        final Commands.Result result = Commands.run(command.split(" "));

        assertEquals(ExitCode.USAGE, result.exitCode());
        assertTrue(result.err().contains(sentence), result.err());
    }

    private static void assertRefused(final int exitCode, final String command, final String text)
    {
        final String err = Commands.runAt(server.nameServer(), command.split(" ")).expect(exitCode).err();
        assertTrue(err.contains(text), err);
    }

    private static List<Long> times(final String topic)
    {
        return run("sub " + topic + " --until end -f %d\\n").lines().map(Long::valueOf)
            .sorted(Comparator.naturalOrder()).toList();
    }

    /** Wait until the clock has advanced, and return its time. */
    private static long pass(final long durationMs)
    {
        final long endMs = System.currentTimeMillis() + durationMs;
        while (System.currentTimeMillis() < endMs)
        {
            Thread.yield();
        }
        return endMs;
    }

    private static String run(final String command)
    {
        return run("", command);
    }

    private static String run(final String input, final String command)
    {
        final Commands.Result result =
            Commands.runWithInput(input, (command + " -n " + server.nameServer()).split(" ")).expect(ExitCode.OK);
        return result.out();
    }
}
