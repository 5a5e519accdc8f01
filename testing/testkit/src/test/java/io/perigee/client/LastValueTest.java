package io.perigee.client;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static io.perigee.protocol.ErrorCode.KEY_MISSING;
import static io.perigee.protocol.ErrorCode.OK;
import static io.perigee.protocol.ErrorCode.TOO_MANY_KEYS;
import static io.perigee.protocol.ErrorCode.VALUE_TOO_LARGE;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Last values and conflation at one broker. A message is written as KEY=BODY.
 */
class LastValueTest extends ClientFixture implements SubscriptionListener
{
    private final List<String> events = new ArrayList<>();
    private final List<ErrorCode> results = new ArrayList<>();
    private final Admin admin = broker.admin();
    private final PerigeeClient reading = client();
    private Publisher publisher;
    private Subscriber subscriber;

    @BeforeEach
    void keepLastValues()
    {
        admin.keepLastValues("orders", 3, 0);
        publisher = other.addPublisher("orders", 0).ackHandler(
            (sequence, count, status, queueId, queueOffset, position, length) ->
            results.addAll(Collections.nCopies(count, ErrorCode.of(status))));
    }

    @Test
    void shouldOfferByKeyUnlessAQueueIsNamed()
    {
        send("a=1");
        final List<Integer> queueIds = new ArrayList<>();
        publisher.ackHandler((sequence, count, status, queueId, queueOffset, position, length) ->
            queueIds.addAll(Collections.nCopies(count, queueId)));
        final UnsafeBuffer keys = new UnsafeBuffer(new byte[]{'a', 'b'});
        final OutgoingMessage message = new OutgoingMessage().queueByKey().body(keys, 0, 1);
        publisher.offer(message.keys(keys, 0, 1));
        publisher.offer(message.keys(keys, 1, 1));
        publisher.offer(message.keys(keys, 0, 1).queueId(0));
        publisher.awaitAnswers(Duration.ofSeconds(5));

        final int count = publisher.topic().queueCount();
        assertEquals(List.of(KeyQueues.indexOf("a", count), KeyQueues.indexOf("b", count), 0), queueIds);
    }

    @Test
    void shouldSendLastValuesAndThenEveryMessage()
    {
        send("a=1", "b=1", "c=1", "a=2", "c=");
        subscribe(queue0().fromLastValues());
        assertFalse(subscriber.isSnapshotComplete());
        assertEquals(List.of("start", "b=1", "a=2", "end 5"), poll());
        assertTrue(subscriber.isSnapshotComplete());

        send("a=3", "a=4", "b=", "x=");
        assertEquals(List.of("a=3", "a=4", "b=", "x="), poll());
    }

    @Test
    void shouldEndTheSnapshotOfAnEmptyQueue()
    {
        subscribe(queue0().conflate());
        assertEquals(List.of("start", "end 0"), poll());
        send("a=1");
        assertEquals(List.of("a=1"), poll());
    }

    @Test
    void shouldEndASnapshotOnlyAfterKeysThatChangedDuringIt()
    {
        send("a=1", "b=1", "c=1");
        subscribe(queue0().fromLastValues().creditBytes(1));
        assertEquals(1, subscriber.poll(this::onMessage, 1));
        send("c=2", "a=");

        assertEquals(List.of("start", "a=1", "b=1", "c=2", "a=", "end 5"), poll());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldResumeASnapshotAfterARestartWithoutADuplicate(final boolean conflates)
    {
        send("a=1", "b=1", "c=1", "a=2");
        subscribe(conflates ? queue0().conflate(1) : queue0().fromLastValues());
        assertEquals(1, subscriber.poll(this::onMessage, 1));
        broker.restart((ctx) -> {});

        assertEquals(List.of("start", "b=1", "c=1", "a=2", "end 4"), poll());
    }

    @Test
    void shouldStartAgainIfACrashTakesBackAValueThatHadReplacedAnother()
    {
        send("a=1", "b=1");
        passMs(100);
        final SimulatedStorageIo before = broker.disk.copy();
        send("a=2");
        subscribe(queue0().fromLastValues().creditBytes(1));
        assertEquals(1, subscriber.poll(this::onMessage, 1));
        broker.restartFrom(before);

        assertEquals(List.of("start", "b=1", "start", "a=1", "b=1", "end 2"), poll());
    }

    @Test
    void shouldKeepAQuietKeyAndItsLimitBeyondRetentionAndARestart()
    {
        final Runnable restart = () -> broker.restart((ctx) -> ctx.set(BrokerContext.CHECKPOINT_INTERVAL, 10_000_000L)
            .journal().set(JournalContext.RETENTION_LENGTH, 6L * MAX_MESSAGE_LENGTH)
            .set(JournalContext.RETENTION_INTERVAL, MILLISECONDS.toNanos(10)));
        restart.run();
        send("a=1", "b=1", "c=1", "b=");
        admin.createTopic("noise", 1);
        for (int i = 0; i < 20; i++)
        {
            broker.store("noise", new OutgoingMessage().body(new UnsafeBuffer(new byte[200_000]), 0, 200_000));
            passMs(100);
        }
        assertEquals(4, admin.queueOffsets("orders", 0).minOffset());
        restart.run();

        subscribe(queue0().fromLastValues());
        assertEquals(List.of("start", "a=1", "c=1", "end 4"), poll());
        assertEquals(List.of(OK, TOO_MANY_KEYS, OK), send("d=1", "e=1", "a=2"));
        assertEquals(List.of("d=1", "a=2"), poll());
    }

    @Test
    void shouldRefuseOneKeyTooManyAndNothingElse()
    {
        assertEquals(List.of(OK, OK, OK, TOO_MANY_KEYS, OK, OK, OK, TOO_MANY_KEYS),
            send("a=1", "b=1", "c=1", "d=1", "a=2", "b=", "d=2", "b=3"));
        assertEquals(List.of(KEY_MISSING, KEY_MISSING), send("=1", "=2"));
        assertEquals(List.of(OK, VALUE_TOO_LARGE), send("c=" + "x".repeat(255), "c=" + "x".repeat(256)));
        assertEquals(new LastValueInfo(3, 256, 3), admin.describeLastValues("orders"));
        assertEquals(7, admin.queueOffsets("orders", 0).maxOffset());

        admin.keepLastValues("orders", 4, 0);
        assertEquals(List.of(OK), send("e=1"));
    }

    @Test
    void shouldRefuseADelayedValue()
    {
        connect();
        assertTrue(publisher.offer(message("a=1").delayMs(1)) > 0 && !publisher.awaitAnswers(TIMEOUT));

        assertEquals(List.of(ErrorCode.VALUE_DEFERRED), results);
    }

    @Test
    void shouldDeliverMessagesThatWaitedBeforeTheTopicKeptValues()
    {
        admin.keepLastValues("orders", 0, 0);
        connect();
        final List<String> waiting = List.of("=1", "a=" + "x".repeat(300), "b=1", "c=1", "d=1");
        waiting.forEach((text) -> assertTrue(publisher.offer(message(text).delayMs(1_000)) > 0));
        assertTrue(publisher.awaitAnswers(TIMEOUT));
        admin.keepLastValues("orders", 3, 0);

        subscribe(queue0().fromEarliest());
        assertEquals(waiting, poll());
        subscriber.close();
        subscribe(queue0().fromLastValues());
        assertEquals(List.of("start", "b=1", "c=1", "d=1", "end 5"), poll());
        assertEquals(3, admin.describeLastValues("orders").keyCount());
    }

    @Test
    void shouldStoreOrRefuseABatchAsAWhole()
    {
        send("a=1");
        assertEquals(TOO_MANY_KEYS, sendBatch("b=1", "c=1", "d=1"));
        assertEquals(KEY_MISSING, sendBatch("b=1", "=1"));
        assertEquals(OK, sendBatch("b=2", "c=2", "b=3", "a=2"));

        subscribe(queue0().fromLastValues());
        assertEquals(List.of("start", "c=2", "b=3", "a=2", "end 5"), poll());
    }

    @Test
    void shouldRefuseLimitsThatAreNotValid()
    {
        send("a=1", "b=1");
        admin.createTopic("%DLQ%g", 1);
        for (final int[] limits : new int[][]{{-1, 0}, {1, 0}, {10_000_001, 1}, {5, -1}, {5, 65_537}})
        {
            assertCode(ErrorCode.LAST_VALUE_LIMITS_INVALID, () -> admin.keepLastValues("orders", limits[0], limits[1]));
        }
        assertCode(ErrorCode.LAST_VALUE_LIMITS_INVALID, () -> admin.keepLastValues("%DLQ%g", 1, 0));
        assertTrue(assertCode(ErrorCode.LAST_VALUE_LIMITS_INVALID, () -> admin.keepLastValues("orders", 1, 0))
            .getMessage().contains("orders has 2 keys, more than 1"));
        assertTrue(assertCode(ErrorCode.LAST_VALUE_LIMITS_INVALID, () -> admin.keepLastValues("orders", 5, 65_537))
            .getMessage().contains("1 to 65536 bytes, not 65537"));
        assertCode(ErrorCode.TOPIC_NOT_FOUND, () -> admin.keepLastValues("none", 1, 0));
        assertCode(ErrorCode.CONFIGURATION_INVALID, () -> queue0().conflate(0));
        assertCode(ErrorCode.CONFIGURATION_INVALID, () -> subscribe(queue0().sql("a = 1").conflate()));
        assertTrue(assertCode(ErrorCode.LIMIT_REACHED, () -> admin.keepLastValues("orders", 1_000_000, 0))
            .getMessage().contains("perigee.broker.max.last.values.length"));
        assertEquals(new LastValueInfo(3, 256, 2), admin.describeLastValues("orders"));
    }

    @Test
    void shouldRefuseAQueueWhileItsTopicKeepsNoValues()
    {
        send("a=1");
        subscribe(queue0().conflate());
        poll();
        assertEquals(new LastValueInfo(0, 0, 0), admin.keepLastValues("orders", 0, 0));
        assertEquals(List.of(OK, OK), send("=1", "a="));
        assertEquals(List.of("refused LAST_VALUES_NOT_KEPT"), poll());

        admin.keepLastValues("orders", 1, 0);
        send("b=1");
        assertEquals(List.of("start", "b=1", "end 4"), poll());
    }

    @Test
    void shouldStartAgainIfAKeyHasChangedWhileItsTopicKeptNoValues()
    {
        send("a=1");
        subscribe(queue0().conflate());
        poll();
        admin.keepLastValues("orders", 0, 0);
        send("a=");
        admin.keepLastValues("orders", 3, 0);

        assertEquals(List.of("refused LAST_VALUES_NOT_KEPT", "start", "end 2"), poll());
    }

    @Test
    void shouldPassOnTheDeletionOfAKeyWhoseValueTheBrokerHasDropped()
    {
        send("a=1");
        subscribe(queue0().conflate());
        poll();
        admin.keepLastValues("orders", 0, 0);
        admin.keepLastValues("orders", 3, 0);
        send("b=1", "a=");

        assertEquals(List.of("refused LAST_VALUES_NOT_KEPT", "b=1", "a="), poll());
    }

    @Test
    void shouldForgetTheValuesOfADeletedTopic()
    {
        send("a=1");
        admin.keepLastValues("orders", 100_000, 0);
        admin.deleteTopic("orders");
        admin.createTopic("orders", 1);

        assertEquals(new LastValueInfo(100_000, 256, 0), admin.keepLastValues("orders", 100_000, 0));
    }

    @Test
    void shouldKeepAKeyInTheQueueOfItsLastMessage()
    {
        send("a=1");
        broker.store("orders", message("a=2").queueId(1));
        subscribe(new Subscription().topic("orders").fromLastValues());

        assertEquals(List.of("a=2"), poll().stream().filter((event) -> event.contains("=")).toList());
    }

    @Test
    void shouldSelectLastValuesByTag()
    {
        for (final String tag : List.of("x", "y"))
        {
            broker.store("orders", message(tag + "=1").tagHash(tag.hashCode()));
        }
        subscribe(queue0().tags("x").conflate());

        assertEquals(List.of("start", "x=1", "end 2"), poll());
    }

    @Test
    void shouldSendValuesThatAreLongerThanAFrame()
    {
        final String value = "a=" + "x".repeat(65_535);
        admin.keepLastValues("orders", 3, 65_536);
        send("b=1", value, "c=1");
        subscribe(queue0().conflate());

        assertEquals(List.of("start", "b=1", value, "c=1", "end 3"), poll());
    }

    @Test
    void shouldGiveASlowSubscriberTheNewestValuesAndDeletions()
    {
        send("a=0", "b=0");
        subscribe(queue0().conflate(1));
        poll();
        send("c=0");
        send(IntStream.rangeClosed(1, 20).mapToObj((i) -> "a=" + i).toArray(String[]::new));
        send("b=");

        assertEquals(List.of("c=0", "a=20", "b="), poll());
    }

    @Test
    void shouldNotStarveAKeyThatChangesFasterThanTheSubscriberReads()
    {
        subscribe(queue0().conflate(1));
        poll();
        final Map<Character, Integer> lastRounds = new HashMap<>();
        for (int round = 0; round < 30; round++)
        {
            send("a=" + round, "b=" + round, "c=" + round);
            passMs(5);
            subscriber.poll(this::onMessage, 1);
        }
        events.forEach((event) -> lastRounds.put(event.charAt(0), Integer.parseInt(event.substring(2))));

        assertEquals(3, lastRounds.size());
        assertTrue(Collections.min(lastRounds.values()) >= 25, lastRounds::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLetFewValuesWaitForASlowSubscriber(final boolean returnsCredit)
    {
        subscribe(queue0().conflate().returnsCredit(returnsCredit));
        poll();
        final ArrayDeque<Integer> keptLengths = new ArrayDeque<>();
        for (int round = 0; round < 200; round++)
        {
            send("a=" + round, "b=" + round, "c=" + round);
            passMs(2);
            subscriber.poll((record) ->
            {
                onMessage(record);
                keptLengths.add(record.length());
            }, returnsCredit ? 100 : 1);
            subscriber.returnCredit(TOPIC, 0, keptLengths.remove());
        }

        // The application works on one value in each round.
        assertTrue(Integer.parseInt(events.get(199).substring(2)) >= 195, events::toString);
    }

    @Test
    void shouldGiveAllCreditBackToASubscriberThatEmptiesItsPolls()
    {
        admin.keepLastValues("orders", 20, 0);
        subscribe(queue0().conflate());
        for (int round = 0; round < 200; round++)
        {
            events.clear();
            send(IntStream.range(0, 20).mapToObj((key) -> key + "=1").toArray(String[]::new));
            passMs(5);
            subscriber.poll(this::onMessage, round < 150 ? 1 : 100);
        }

        assertEquals(20, events.size());
    }

    @Test
    void shouldStartAgainIfAMarkerIsDroppedBeforeItWasRead()
    {
        send("a=1");
        subscribe(queue0().conflate(1));
        poll();
        send("b=1");
        send("a=");
        for (int i = 0; i < 6; i++)
        {
            send(i + "=1", i + "=");
        }

        assertEquals(List.of("b=1", "start", "b=1", "end 15"), poll());
    }

    @Test
    void shouldGiveEachMemberOfAGroupASnapshotWhateverWasCommitted()
    {
        send("a=1", "b=1");
        for (int member = 0; member < 2; member++)
        {
            subscribe(queue0().fromLastValues().group("g").commitsDelivered(true));
            assertEquals(List.of("start", "a=1", "b=1", "end 2"), poll());
            subscriber.close();
            assertEquals(2, admin.committedOffset("g", "orders", 0));
        }
    }

    @Test
    void shouldContinueAtAStoredPositionWithoutASnapshot()
    {
        send("a=1", "b=1");
        subscribe(queue0().conflate());
        poll();
        final Subscriber.Position position = subscriber.position(TOPIC, 0);
        subscriber.close();
        send("a=2", "a=3");

        subscribe(queue0().conflate());
        subscriber.seek(TOPIC, 0, position);
        assertEquals(List.of("a=3"), poll().stream().filter((event) -> !"start".equals(event)).toList());
    }

    @Override
    public void onSnapshotStart(final String topic, final int queueId)
    {
        events.add("start");
    }

    @Override
    public void onSnapshotEnd(final String topic, final int queueId, final long queueOffset)
    {
        events.add("end " + queueOffset);
    }

    @Override
    public void onQueueRefused(final String topic, final int queueId, final ErrorCode code, final String explanation)
    {
        events.add("refused " + code);
    }

    private void onMessage(final RecordView record)
    {
        events.add(
            record.buffer().getStringWithoutLengthAscii(record.keysOffset(), record.keysLength()) + "=" + body(record));
    }

    private static Subscription queue0()
    {
        return new Subscription().topic("orders").queue(0);
    }

    private void subscribe(final Subscription subscription)
    {
        subscriber = reading.addSubscriber(subscription.listener(this));
        subscriber.awaitConnected(TIMEOUT);
        passMs(10);
    }

    /** Returns the events since the last call. */
    private List<String> poll()
    {
        passMs(2_000, () -> subscriber.poll(this::onMessage, 100));
        final List<String> polled = List.copyOf(events);
        events.clear();
        return polled;
    }

    /** The messages wait together, so that they form a run. */
    private List<ErrorCode> send(final String... texts)
    {
        connect();
        Stream.of(texts).forEach((text) -> assertTrue(publisher.offer(message(text)) > 0));
        awaitResults();
        return List.copyOf(results);
    }

    private ErrorCode sendBatch(final String... texts)
    {
        final MessageBatch batch = new MessageBatch(1024);
        Stream.of(texts).forEach((text) -> batch.add(message(text)));
        connect();
        assertTrue(publisher.offerBatch(0, batch) > 0);
        awaitResults();
        return results.get(0);
    }

    private void awaitResults()
    {
        final boolean areStored = publisher.awaitAnswers(TIMEOUT);
        assertEquals(results.stream().allMatch(ErrorCode.OK::equals), areStored);
    }

    private void connect()
    {
        publisher.poll();
        publisher.awaitConnected(TIMEOUT);
        results.clear();
    }

    private static OutgoingMessage message(final String text)
    {
        final int keyLength = text.indexOf('=');
        return new OutgoingMessage()
            .keys(bytes(text), 0, keyLength).body(bytes(text + " "), keyLength + 1, text.length() - keyLength - 1);
    }
}
