package io.perigee.client;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PullDecoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.WatchReplyDecoder;
import io.perigee.protocol.WatchReplyEncoder;
import io.perigee.protocol.watch.WatchList;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Watch lists at one broker. A message is written as KEY=BODY, and has its key as its tag. The events of a pattern are
 * +PATTERN if it is watched, and !PATTERN if it is refused.
 */
class WatchTest extends ClientFixture implements SubscriptionListener
{
    private static final String ORDERS = "orders";

    private final List<String> events = new ArrayList<>();
    private final PerigeeClient reading = client();
    private Subscriber subscriber;
    private int unwantedBytes;

    @BeforeEach
    void keepLastValues()
    {
        broker.admin().keepLastValues(ORDERS, 100, 8192);
        countUnwantedBytes();
    }

    private void countUnwantedBytes()
    {
        unwantedBytes = 0;
        edits.clear();
        edit(RecordsDecoder.TEMPLATE_ID, ALWAYS, (frame) -> unwantedBytes += new RecordsDecoder()
            .wrap(frame, 0, RecordsDecoder.BLOCK_LENGTH, RecordsDecoder.SCHEMA_VERSION).recordsLength());
    }

    @Test
    void shouldSelectWholeKeysAndPrefixesAtTheBroker()
    {
        subscribe(keys("a b", "end.", "\u682a.>", "fx.>", "fx.a"));
        send("a=1", "a b=1", "end=1", "end.=1", "end.x=1", "\u682a.\u00e9=1", "fx=1", "fx.=1", "fxa=1", "fx.a=1");

        expect("a b=1", "end.=1", "\u682a.\u00e9=1", "fx.=1", "fx.a=1");
        assertEquals(0, unwantedBytes);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldBringTheValueOfAnAddedKeyAndThenItsChanges(final boolean conflates)
    {
        final String longValue = "b=" + "2".repeat(5000);
        send("a=1", "b=1", longValue, "c=1", "c=");
        subscribe(conflates ? keys("a").conflate() : keys("a").fromLastValues());
        expect("a=1");

        subscriber.watch(ORDERS, "a", "b", "c");
        assertFalse(subscriber.isWatching(ORDERS, "b"));
        expect("+a", longValue, "+b", "+c");
        assertTrue(subscriber.isWatching(ORDERS, "b"));

        send("a=2", "b=3", "c=2");
        subscriber.unwatch(ORDERS, "a", "never listed");
        expect("b=3", "c=2");
    }

    @Test
    void shouldContinueTheKeysThatOverlappingStarsHandOver()
    {
        send("a.x=1", "a.y=1", "b.x=1", "c.z=1", "d.z=1");
        subscribe(keys("a.*", "c.*").fromLastValues());
        expect("a.x=1", "a.y=1", "c.z=1");

        send("a.x=2", "a.x=3", "a.y=2", "c.z=2", "c.z=3", "c.w=1");
        subscriber.watch(ORDERS, "*.x");
        subscriber.unwatch(ORDERS, "a.*");
        subscriber.watch(ORDERS, "*.z");
        subscriber.unwatch(ORDERS, "c.*");
        passMs(1_000, () -> subscriber.poll(this::onMessage, 100));

        assertEquals(
            List.of("a.x=2", "a.x=3", "b.x=1", "c.z=2", "c.z=3", "d.z=1"), messages().stream().sorted().toList());
        assertTrue(subscriber.isWatching(ORDERS, "*.z"));
    }

    @Test
    void shouldEndAReplacedPatternWithTheStarThatReplacedIt()
    {
        subscribe(keys("a.x").fromLastValues());
        expect();

        send("a.x=1");
        subscriber.watch(ORDERS, "a.*");
        subscriber.watch(ORDERS, "*.y");
        subscriber.unwatch(ORDERS, "a.x", "a.*");
        expect("+*.y");
    }

    @Test
    void shouldBringNoValuesUnlessTheTopicIsReadFromThem()
    {
        send("a=1");
        subscribe(keys().fromLatest());
        subscriber.watch(ORDERS, "a");
        expect("+a");
        send("a=2");
        expect("a=2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStartAKeyAfterTheMessageWhoseHandlerAddsIt(final boolean reconnects)
    {
        final String[] orders = announcedOrders(20);
        send("k0=too early");
        send(orders);
        subscribe(keys("new"));

        passMs(3_000, () -> subscriber.poll((message) ->
        {
            onMessage(message);
            subscriber.watch(ORDERS, body(message));
            if (reconnects && 0 == message.queueOffset() % 13)
            {
                cutAll();
            }
        }, 100));

        assertEquals(List.of(orders), messages());
        assertTrue(subscriber.isWatching(ORDERS, "k19"));
    }

    @Test
    void shouldStartAKeyAfterTheMessageAtWhichAPollHasEnded()
    {
        send(announcedOrders(1));
        subscribe(keys("new"));

        passMs(100);
        assertEquals(1, subscriber.poll(this::onMessage, 1));
        subscriber.watch(ORDERS, "k0");

        expect("new=k0", "+k0", "k0=filled");
    }

    @Test
    void shouldReadWhileKeysAreAddedBeforeEachPollAndThenSelectAtTheBrokerAgain()
    {
        subscribe(keys("a"));
        send("a=1", "b=1", "a=2");
        for (final String pattern : numbered("k", 20))
        {
            subscriber.watch(ORDERS, pattern);
            subscriber.poll(this::onMessage, 100);
            passMs(1);
        }
        assertEquals(List.of("a=1", "a=2"), messages());

        for (int i = 0; i < 6; i++)
        {
            send(numbered("b=", 200));
        }
        passMs(1_000, () -> subscriber.poll(this::onMessage, 100));
        assertTrue(events.contains("+k19"));
        events.clear();
        countUnwantedBytes();
        send("b=2", "k19=1");
        expect("k19=1");
        assertEquals(0, unwantedBytes);
    }

    @Test
    void shouldNotRepeatAKeyWhenItsPatternIsWidenedOrNarrowed()
    {
        send("x.a=1", "x.b=1");
        subscribe(keys("x.a").fromLastValues());
        send("x.a=2");
        subscriber.watch(ORDERS, "x.>");
        subscriber.unwatch(ORDERS, "x.a");
        expect("x.a=1", "x.a=2", "x.b=1", "+x.>");

        send("x.a=3", "x.b=2");
        subscriber.watch(ORDERS, "x.b");
        subscriber.unwatch(ORDERS, "x.>");
        expect("x.b=2", "+x.b");
    }

    @Test
    void shouldStartAReturningKeyWithItsValue()
    {
        subscribe(keys("a").fromLastValues());
        expect();
        send("a=1", "a=2");
        subscriber.unwatch(ORDERS, "a");
        subscriber.watch(ORDERS, "a");
        expect("a=2", "+a");
    }

    @Test
    void shouldResumeTheValuesAfterARestartWithoutOlderMessages()
    {
        subscribe(keys().fromLastValues());
        expect();
        send("a=1", "b=1", "a=2", "b=2", "c=1");
        subscriber.watch(ORDERS, "a", "b");
        passMs(50, () -> subscriber.poll(this::onMessage, events.isEmpty() ? 1 : 0));
        restart(1 << 20);
        subscriber.watch(ORDERS, "c");

        expect("a=2", "b=2", "+a", "+b", "c=1", "+c");
    }

    @Test
    void shouldResumeAfterTheMessagesThatTheBrokerHasLeftOut()
    {
        send("a=1", "b=1", "b=2");
        subscribe(keys("a"));
        expect("a=1");
        restart(1 << 20);
        expect();

        final UnsafeBuffer pull = sent(PullDecoder.TEMPLATE_ID).reduce((earlier, later) -> later).orElseThrow();
        assertEquals(3, new PullDecoder().wrapAndApplyHeader(pull, 0, new MessageHeaderDecoder()).queueOffset());
    }

    @Test
    void shouldServeOthersWhileASubscriberDoesNotRead()
    {
        final Subscriber stalled = other.addSubscriber(keys("a").creditBytes(1));
        stalled.awaitConnected(TIMEOUT);
        subscribe(keys("a"));
        final String[] changes = numbered("a=", 200);
        send(changes);
        expect(changes);

        passMs(3_000, () -> stalled.poll(this::onMessage, 10));
        assertEquals(List.of(changes), events);
    }

    @Test
    void shouldKeepTheListAfterAMalformedPattern()
    {
        subscribe(keys("a"));
        for (final String pattern : new String[]{null, "", "a>", "a.>.b", "a.*b", "\ud800", "x".repeat(256)})
        {
            assertCode(ErrorCode.PATTERN_INVALID, () -> keys(pattern));
            assertCode(ErrorCode.PATTERN_INVALID, () -> subscriber.watch(ORDERS, "b", pattern));
            assertCode(ErrorCode.PATTERN_INVALID, () -> subscriber.unwatch(ORDERS, "a", pattern));
        }
        assertCode(ErrorCode.CONFIGURATION_INVALID, () -> subscriber.watch("other", "b"));

        send("a=1", "b=1");
        expect("a=1");
    }

    @Test
    @Tag("long")
    void shouldRefuseOnePatternPastTheLimit()
    {
        subscribe(keys(numbered("k", WatchList.MAX_PATTERNS - 1)));
        assertCode(ErrorCode.TOO_MANY_PATTERNS, () -> subscriber.watch(ORDERS, "a", "b"));
        subscriber.watch(ORDERS, "k7", "b");
        expect("+k7", "+b");

        send("a=1", "b=1", "k199998=1");
        expect("b=1", "k199998=1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheListIfTheBrokerIsFull(final boolean reconnects)
    {
        restart(16 * 1024);
        subscribe(keys("a").fromLastValues());
        subscriber.watch(ORDERS, numbered("k", 500));
        if (reconnects)
        {
            cutAll();
        }
        expect(numbered("!k", 500));

        send("a=1", "k0=1", "k1=1");
        subscriber.watch(ORDERS, "k1");
        expect("a=1", "k1=1", "+k1");
        assertCode(ErrorCode.TOO_MANY_PATTERNS, () -> subscribe(keys(numbered("k", 500))));
    }

    @Test
    void shouldKeepAKeyThatWasAddedUnderARefusedPrefix()
    {
        restart(16 * 1024);
        send("x.a=1", "x.b=1");
        subscribe(keys("other").fromLastValues());
        expect();
        subscriber.watch(ORDERS, numbered("k", 500));
        subscriber.watch(ORDERS, "x.>");
        subscriber.unwatch(ORDERS, numbered("k", 500));
        subscriber.watch(ORDERS, "x.a");

        expect("!x.>", "x.a=1", "+x.a");
    }

    @Test
    void shouldMergeTheChangesOfADeniedList()
    {
        edit(WatchReplyDecoder.TEMPLATE_ID, 1,
            (frame) -> new WatchReplyEncoder().wrap(frame, 0).status(ErrorCode.ACCESS_DENIED.status()));
        subscribe(keys());
        final String[] patterns = numbered("k", 1_000);
        for (int i = 0; i < 302; i++)
        {
            subscriber.watch(ORDERS, patterns);
            subscriber.unwatch(ORDERS, patterns);
            subscriber.poll(this::onMessage, 1);
        }

        subscriber.watch(ORDERS, "a");
        cutAll();
        expect("+a");
    }

    @Test
    void shouldFixTheListOfAGroup()
    {
        subscribe(keys("a", "b").group("g"));
        assertCode(ErrorCode.CONFIGURATION_INVALID, () -> subscriber.watch(ORDERS, "c"));
        assertCode(ErrorCode.SUBSCRIPTION_DIFFERS,
            () -> other.addSubscriber(keys("a").group("g")).awaitConnected(TIMEOUT));

        send("a=1", "c=1");
        expect("a=1");
    }

    @Test
    void shouldSelectManyTagsAtTheBrokerWhileItHasRoom()
    {
        subscribe(new Subscription().topic(ORDERS).tags(numbered("k", 5000)));
        send("a=1", "k4999=1");
        expect("k4999=1");
        assertEquals(0, unwantedBytes);

        restart(0);
        send("a=2", "k0=2");
        expect("k0=2");
    }

    @Override
    public void onWatching(final String topic, final String pattern)
    {
        events.add("+" + pattern);
    }

    @Override
    public void onWatchRefused(final String topic, final String pattern, final ErrorCode code, final String explanation)
    {
        events.add(explanation.contains(BrokerContext.MAX_WATCH_MEMORY.name()) ? "!" + pattern : explanation);
    }

    private static Subscription keys(final String... patterns)
    {
        return new Subscription().topic(ORDERS).queue(0).keys(patterns);
    }

    private static String[] numbered(final String prefix, final int count)
    {
        return IntStream.range(0, count).mapToObj((i) -> prefix + i).toArray(String[]::new);
    }

    private static String[] announcedOrders(final int count)
    {
        return Stream.of(numbered("k", count)).flatMap((key) -> Stream.of("new=" + key, key + "=filled"))
            .toArray(String[]::new);
    }

    private List<String> messages()
    {
        return events.stream().filter((event) -> event.contains("=")).toList();
    }

    private void restart(final int watchMemoryBytes)
    {
        broker.restart((ctx) -> ctx.set(BrokerContext.MAX_WATCH_MEMORY, watchMemoryBytes));
    }

    private void subscribe(final Subscription subscription)
    {
        subscriber = reading.addSubscriber(subscription.listener(this));
        subscriber.awaitConnected(TIMEOUT);
    }

    private void send(final String... texts)
    {
        broker.store(ORDERS, Stream.of(texts).map((text) ->
        {
            final String[] parts = text.split("=", -1);
            final UnsafeBuffer key = new UnsafeBuffer(parts[0].getBytes(UTF_8));
            return new OutgoingMessage()
                .keys(key, 0, key.capacity()).tag(parts[0]).body(bytes(parts[1]), 0, parts[1].length());
        }).toArray(OutgoingMessage[]::new));
    }

    private void expect(final String... expected)
    {
        passMs(1_000, () -> subscriber.poll(this::onMessage, 100));
        assertEquals(List.of(expected), events);
        events.clear();
    }

    private void onMessage(final RecordView message)
    {
        unwantedBytes -= message.length();
        events.add(message.buffer().getStringWithoutLengthUtf8(message.keysOffset(), message.keysLength()) + "=" +
            body(message));
    }
}
