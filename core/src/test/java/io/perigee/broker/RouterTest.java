package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterPartEncoder;
import io.perigee.protocol.watch.WatchList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import static io.perigee.broker.WatchClient.MUCH_CREDIT;
import static io.perigee.broker.state.BrokerCounters.TYPE_LONG_POLLS_WOKEN;
import static io.perigee.broker.state.BrokerCounters.TYPE_ROUTED_MESSAGES;
import static io.perigee.broker.state.BrokerCounters.TYPE_ROUTER_OVERFLOWS;
import static io.perigee.broker.state.BrokerCounters.TYPE_WATCH_BYTES;
import static io.perigee.broker.state.BrokerCounters.TYPE_WATCH_PATTERNS;
import static io.perigee.protocol.watch.WatchAction.ADD;
import static io.perigee.protocol.watch.WatchAction.DEFINE_KEYS;
import static io.perigee.protocol.watch.WatchAction.DEFINE_TAGS;
import static io.perigee.protocol.watch.WatchAction.DROP;
import static io.perigee.protocol.watch.WatchAction.REMOVE;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Selection by keys and tags, frame by frame. */
class RouterTest
{
    private Consumer<BrokerContext> settings = (ctx) -> {};
    private final BrokerFixture fixture = new BrokerFixture(FlushMode.ASYNC, (ctx) -> settings.accept(ctx));
    private KeyedProducer producer = new KeyedProducer(fixture);

    @AfterEach
    void after()
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void shouldSendEachWantedMessageOnceFromRouterTailAndDisk()
    {
        final String[] patterns = {"fx.EUR", "eq.>", "eq.A.>", "eq.A.1", "a b", "株.", "x".repeat(255)};
        final String[] wanted = {"fx.EUR=1", "eq.A.1=2", "a b=3", "株.=4", "eq.=5", "eq." + "y".repeat(500) + "=6"};
        final WatchClient live = watching(patterns);
        for (final String message : wanted)
        {
            producer.store("fx.EURO=0", "eq=0", message, "a=0", "=0", "株=0", "x".repeat(256) + "=0");
        }

        expect(live, wanted);
        expect(watching(patterns), wanted);
        restart(settings);
        final WatchClient late = watching(patterns);
        expect(late, wanted);
        assertEquals(42, late.nextOffset);
    }

    @Test
    void shouldMatchOnceAndWakeOnlyThePullThatWantsTheMessage()
    {
        final List<WatchClient> clients = IntStream.range(0, 20).mapToObj((i) -> watching("k" + i)).toList();
        final WatchClient tagged = new WatchClient(fixture).resume(MUCH_CREDIT, 7);
        final WatchClient empty = watching();

        producer.store("k3=1", "other=2");

        assertEquals(2, fixture.counter(TYPE_ROUTED_MESSAGES));
        assertEquals(1, fixture.counter(TYPE_LONG_POLLS_WOKEN));
        expect(clients.get(3), "k3=1");
        fixture.pass(SECONDS.toNanos(2));
        for (final WatchClient idle : List.of(clients.get(4), tagged, empty))
        {
            expect(idle, "LONG_POLL_EXPIRED");
            assertEquals(2, idle.nextOffset);
        }
    }

    @Test
    void shouldMoveAnIdlePullOnInsteadOfEndingItWhileManyMessagesPass()
    {
        final WatchClient idle = watching("a");
        for (int i = 1; i <= 3; i++)
        {
            producer.store(texts(1100, (j) -> "b=1"));
            fixture.pass(SECONDS.toNanos(1) / 2);

            expect(idle);
            assertEquals(1100 * i, idle.nextOffset);
        }
    }

    @Test
    void shouldKeepRoutingForAStalledPullThatHoldsNoMemory()
    {
        producer.store("b=1");
        expect(new WatchClient(fixture).change(DEFINE_KEYS, "a").resume(0));
        fixture.pass(SECONDS.toNanos(2));

        producer.store("b=2");
        assertEquals(1, fixture.counter(TYPE_ROUTED_MESSAGES));
    }

    @Test
    void shouldKeepRoutingWhenAPlainLongPollEndsAndTheReverse()
    {
        final WatchClient client = watching("a");
        final WatchClient plain = new WatchClient(fixture).resume(MUCH_CREDIT);
        expect(plain);
        plain.stop(plain.pullId);
        expect(plain, "PULL_STOPPED");
        producer.store("a=1");
        expect(client, "a=1");

        expect(plain.resume(MUCH_CREDIT), "a=1");
        client.stop(client.pullId);
        expect(client, "PULL_STOPPED");
        producer.store("a=2");
        expect(plain, "a=2");
    }

    @Test
    void shouldSelectAnyNumberOfTagsAndCombineThemWithKeys()
    {
        final WatchClient many = new WatchClient(fixture).change(DEFINE_TAGS, texts(1000, (i) -> "t" + i));
        final WatchClient both = new WatchClient(fixture).change(DEFINE_KEYS, ">");
        expect(many.resume(MUCH_CREDIT));
        expect(both.resume(MUCH_CREDIT, "t1000".hashCode(), (1L << 32) + "t0".hashCode()));

        List.of("t0", "t0", "t1000", "t999").forEach((tag) -> producer.send(1, 0, tag.getBytes(), tag.hashCode()));
        producer.send(1, 1, "other queue".getBytes(), "t0".hashCode());

        expect(many, "=t0", "=t0", "=t999");
        expect(both, "=t1000");
    }

    @Test
    void shouldCombineKeysWithSql()
    {
        final WatchClient client = new WatchClient(fixture).change(DEFINE_KEYS, "a");
        client.deliver(new FilterPartEncoder().wrapAndApplyHeader(client.buffer, 0, client.header)
            .sessionId(client.sessionId).sequence(client.nextSequence++).filterId(1).lengthBytes(14)
            .putSlice("UNIQ_KEY = 'x'".getBytes(), 0, 14).encodedLength());
        client.filterId = 1;
        expect(client);
        producer.sendKeyed(0, "b", "x", "1");
        producer.sendKeyed(0, "a", "y", "2");
        producer.sendKeyed(0, "a", "x", "3");

        expect(client.resume(MUCH_CREDIT), "a=3");
        expect(client.change(ADD, "b"), "complete 2");
        producer.sendKeyed(0, "b", "x", "4");
        expect(client, "b=4");
    }

    @Test
    void shouldBringOnlyTheLastValuesOfAddedKeys()
    {
        producer.keepLastValues();
        producer.store("a.1=1", "a.2=2", "a.2=3" + KeyedProducer.PADDING, "a.3=4", "a.3=", "b=5", "c=6");
        final WatchClient client = watching("a.1");
        expect(client, "a.1=1");

        expect(client.change(ADD, "c", "b", "none"), "b=5", "c=6", "complete 2");
        expect(client.change(ADD, "a.>"), "a.2=3", "complete 3");
        expect(client.change(ADD, "a.2").change(REMOVE, "a.>", "b"), "complete 5");
        producer.store("a.2=7", "a.3=8", "b=9");
        expect(client, "a.2=7");
        expect(client.change(REMOVE, "c").change(ADD, "c"), "c=6", "complete 7");
    }

    @Test
    void shouldFindFewAddedValuesAmongManyAndManyAddedValues()
    {
        producer.keepLastValues();
        producer.store(texts(2500, (i) -> "k" + i + "=1"));
        producer.store("last.key=2");
        final WatchClient client = watching();

        expect(client.change(ADD, "last.>"), "last.key=2", "complete 2");
        expect(client.change(ADD, texts(600, (i) -> "k" + 4 * i)),
            texts(601, (i) -> i < 600 ? "k" + 4 * i + "=1" : "complete 3"));
    }

    @Test
    void shouldApplyAChangeToTheBacklogOnlyWithoutLastValues()
    {
        producer.keepLastValues();
        final WatchClient withValues = new WatchClient(fixture).change(DEFINE_KEYS, "a", "c").resume(0);
        final WatchClient without = new WatchClient(fixture).change(DEFINE_KEYS, "a", "c");
        without.takesValues = false;
        expect(without.resume(0));
        producer.store("a=1", "b=2", "b=3", "c=4", "a=5");
        for (final WatchClient client : List.of(withValues, without))
        {
            client.change(ADD, "b").change(REMOVE, "c").credit(client.pullId, MUCH_CREDIT);
        }

        expect(withValues, "a=1", "a=5", "b=3", "complete 3");
        expect(without, "complete 3", "a=1", "b=2", "b=3", "a=5");
    }

    @Test
    void shouldLoseNothingOfAStoppedSubscriberAndServeTheOthers()
    {
        final WatchClient stopped = new WatchClient(fixture).change(DEFINE_KEYS, "k0").resume(0);
        final WatchClient other = watching("k1");
        for (int i = 0; i < 200; i++)
        {
            producer.store("k0=" + i, "k1=" + i + " ".repeat(400));
            expect(other, "k1=" + i);
        }
        assertEquals(1, fixture.counter(TYPE_ROUTER_OVERFLOWS));

        stopped.credit(stopped.pullId, MUCH_CREDIT);
        expect(stopped, texts(200, (i) -> "k0=" + i));
        final long wokenCount = fixture.counter(TYPE_LONG_POLLS_WOKEN);
        producer.store("k2=0");
        assertEquals(wokenCount, fixture.counter(TYPE_LONG_POLLS_WOKEN));
    }

    @Test
    void shouldLoseNothingWhenTheMatchesOfAStalledPullAreFreed()
    {
        final List<WatchClient> clients = IntStream.range(0, 30)
            .mapToObj((i) -> new WatchClient(fixture).change(DEFINE_KEYS, "k0").resume(0)).toList();
        fixture.runUntilIdle();
        producer.store(texts(24, (i) -> "k" + i % 2 + "=" + i / 2));
        fixture.pass(SECONDS.toNanos(2));
        producer.store(texts(6, (i) -> "k" + i % 2 + "=" + (12 + i / 2)));

        assertEquals(0, fixture.counter(TYPE_ROUTER_OVERFLOWS));
        for (final WatchClient client : clients)
        {
            client.credit(client.pullId, MUCH_CREDIT);
            expect(client, texts(15, (i) -> "k0=" + i));
        }
    }

    @Test
    void shouldReportRetentionOnlyToAPullThatMayHaveMissedAMessage()
    {
        restart((ctx) -> ctx.set(BrokerContext.CHECKPOINT_INTERVAL, SECONDS.toNanos(1))
            .journal().set(JournalContext.RETENTION_LENGTH, 4L * BrokerFixture.SEGMENT_LENGTH)
            .set(JournalContext.RETENTION_INTERVAL, SECONDS.toNanos(1) / 100));
        final WatchClient idle = watching("a");
        final WatchClient stopped = new WatchClient(fixture).change(DEFINE_KEYS, "b").resume(0);
        for (int i = 0; i < 30; i++)
        {
            producer.store(texts(10, (j) -> "b=" + j + KeyedProducer.PADDING));
            fixture.pass(SECONDS.toNanos(1) / 2);
            stopped.keepAlive();
            idle.keepAlive();
            producer.store("a=" + i);
            expect(idle, "a=" + i);
        }

        stopped.credit(stopped.pullId, MUCH_CREDIT);
        expect(stopped, "OFFSET_TOO_SMALL");
    }

    @Test
    void shouldReportADamagedMessageWhateverItsKeyWas()
    {
        producer.store("a=1");
        final long position = fixture.broker().commitPosition();
        producer.store("b=2");
        producer.store("a=3");
        restart(settings);
        fixture.storage.flipBit(Path.of("/data/commitlog/00000000000000000000"), position + 64, 0);

        final WatchClient client = watching("a");
        expect(client, "a=1", "CORRUPT");
        expect(client.resume(MUCH_CREDIT), "a=3");
        fixture.errors.clear();
    }

    @Test
    void shouldEndThePullOfADeletedTopicAndRefuseAListOfAnotherTopic()
    {
        final WatchClient client = watching("a");
        final WatchClient other = new WatchClient(fixture);
        other.listTopicId = 2;
        expect(other.change(DEFINE_KEYS, "a").resume(MUCH_CREDIT), "REQUEST_INVALID");

        producer.deleteTopic(BrokerFixture.TOPIC);
        producer.createTopic(BrokerFixture.TOPIC, 1);
        fixture.pass(SECONDS.toNanos(1) / 2);
        expect(client, "TOPIC_NOT_FOUND");
    }

    @Test
    void shouldLeaveTheListAsItWasAfterARefusal()
    {
        restart((ctx) -> ctx.set(BrokerContext.MAX_WATCH_MEMORY, 300_000));
        final WatchClient client = watching("k1");
        final long usedBytes = fixture.counter(TYPE_WATCH_BYTES);

        expect(client.change(ADD, "k2", "a.>.b"), "PATTERN_INVALID");
        assertTrue(client.explanation.contains("'a.>.b'"), client.explanation);
        expect(client.change(ADD, texts(3000, (i) -> "k" + i)), "TOO_MANY_PATTERNS");
        assertTrue(client.explanation.contains("300000 bytes"), client.explanation);
        expect(client.change(DEFINE_KEYS, "k2", ""), "PATTERN_INVALID");
        assertEquals(usedBytes, fixture.counter(TYPE_WATCH_BYTES));

        expect(client.change(ADD, "k3"), "complete 5");
        producer.store("k1=1", "k2=2", "k3=3");
        expect(client, "k1=1", "k3=3");
    }

    @Test
    @Tag("long")
    void shouldRefuseOnePatternPastTheLimit()
    {
        final WatchClient client = watching(texts(WatchList.MAX_PATTERNS, (i) -> "k" + i));

        expect(client.change(ADD, "more"), "TOO_MANY_PATTERNS");
        assertEquals("a list may have 200000 patterns", client.explanation);
        producer.store("k199999=1", "more=2");
        expect(client, "k199999=1");
    }

    @Test
    void shouldSelectTheTagsOfAPullFrameWithoutAnyMemory()
    {
        restart((ctx) -> ctx.set(BrokerContext.MAX_WATCH_MEMORY, 0));
        final WatchClient client = new WatchClient(fixture).resume(MUCH_CREDIT, 7);
        expect(client);

        producer.send(1, 0, "6".getBytes(), 6);
        producer.send(1, 0, "7".getBytes(), 7);
        expect(client, "=7");
    }

    @Test
    void shouldIgnoreAnUnfinishedChangeAndFreeEverythingWithTheSession()
    {
        final WatchClient client = watching("a");
        client.number++;
        client.part(ADD, false, "b");
        client.part(DROP, true);
        expect(client);
        producer.store("a=1", "b=2");
        expect(client, "a=1");

        client.change(REMOVE, "a");
        assertEquals(ErrorCode.REQUEST_INVALID.status(), client.closeStatus());
        assertEquals(0, fixture.counter(TYPE_WATCH_PATTERNS));
        assertEquals(0, fixture.counter(TYPE_WATCH_BYTES));
    }

    @Test
    void shouldFreeReplacedListsAsFastAsNewOnesArrive()
    {
        final List<WatchClient> clients = IntStream.range(0, 16).mapToObj((i) -> new WatchClient(fixture)).toList();
        final String[] patterns = texts(16, (i) -> "k" + i);
        for (int i = 0; i < 16; i++)
        {
            clients.forEach((client) -> client.change(DEFINE_KEYS, patterns));
        }
        fixture.cycle(1_000);

        assertEquals(clients.size() * patterns.length, fixture.counter(TYPE_WATCH_PATTERNS));
    }

    @Test
    void shouldShareOneListAmongPullsWithEqualTags()
    {
        final List<WatchClient> clients = IntStream.range(0, 4).mapToObj((i) -> new WatchClient(fixture)).toList();
        clients.forEach((client) -> expect(client.resume(MUCH_CREDIT, 7, 8)));
        assertEquals(2, fixture.counter(TYPE_WATCH_PATTERNS));

        for (final int index : new int[]{1, 0, 3, 2})
        {
            final WatchClient client = clients.get(index);
            client.events();
            producer.send(1, 0, "7".getBytes(), 7);
            expect(client, "=7");
            client.stop(client.pullId);
            expect(client, "PULL_STOPPED");
        }
        assertEquals(0, fixture.counter(TYPE_WATCH_BYTES));

        expect(clients.get(2).resume(MUCH_CREDIT, 8, 7));
        producer.send(1, 0, "8".getBytes(), 8);
        expect(clients.get(2), "=8");
    }

    @Test
    void shouldRefuseChangesAndPullsThatFitNoList()
    {
        expect(new WatchClient(fixture).change(ADD, "a"), "REQUEST_INVALID");
        expect(new WatchClient(fixture).change(9, "a"), "REQUEST_INVALID");
        expect(new WatchClient(fixture).change(DEFINE_TAGS, "a").change(ADD, "b"), "REQUEST_INVALID");
        expect(new WatchClient(fixture).change(DEFINE_TAGS, "a").resume(1, 7), "REQUEST_INVALID");

        final WatchClient client = watching("a");
        client.startedNumber = 2;
        expect(client.resume(1), "REQUEST_INVALID");
    }

    private WatchClient watching(final String... patterns)
    {
        final WatchClient client = new WatchClient(fixture).change(DEFINE_KEYS, patterns).resume(MUCH_CREDIT);
        fixture.runUntilIdle();
        return client;
    }

    private void restart(final Consumer<BrokerContext> newSettings)
    {
        settings = newSettings;
        fixture.stop();
        fixture.start();
        producer = new KeyedProducer(fixture);
    }

    private static String[] texts(final int count, final IntFunction<String> text)
    {
        return IntStream.range(0, count).mapToObj(text).toArray(String[]::new);
    }

    private static void expect(final WatchClient client, final String... events)
    {
        assertEquals(List.of(events), client.events());
    }
}
