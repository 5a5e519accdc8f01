package io.perigee.client;

import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.SendBackEncoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Members of a group with slow handlers and bad inputs. Each of four queues of orders is copied to fills. */
class ProcessorProgressTest extends ClientFixture implements ProcessorListener
{
    private static final String BAD = "bad";

    private final List<String> calls = new ArrayList<>();
    private final List<String> rewinds = new ArrayList<>();
    private final List<RuntimeException> errors = new ArrayList<>();
    private Processor processor;
    private PublishedTopic fills;

    enum Mistake
    {
        NO_KEY(ErrorCode.KEY_MISSING),
        CONDITION(ErrorCode.CONDITION_FAILED),
        NO_QUEUE(ErrorCode.QUEUE_NOT_FOUND),
        NO_TOPIC(ErrorCode.TOPIC_NOT_FOUND),
        ENDLESS(ErrorCode.OUTPUTS_TOO_LARGE),
        EXCEPTION(ErrorCode.HANDLER_FAILED);

        final ErrorCode code;

        Mistake(final ErrorCode code)
        {
            this.code = code;
        }
    }

    @Override
    public void onRewind(final String topic, final int queueId, final long queueOffset, final ErrorCode reason)
    {
        rewinds.add(queueId + "#" + queueOffset);
    }

    @Test
    void shouldEndASlowPollWithinTheSession()
    {
        start();
        final String[] orders = IntStream.range(0, 70).mapToObj(Integer::toString).toArray(String[]::new);
        broker.store(0, orders);
        final int linkCount = links.size();

        run(1_000, taking(100, () -> {}));

        assertFills(orders);
        assertEquals(linkCount, links.size());
    }

    @ParameterizedTest
    @ValueSource(ints = {3_000, 4_900, 6_000, 60_000})
    void shouldStoreTheOutputsOfASlowCallWithoutRepeatingIt(final int callMs)
    {
        start();
        broker.store(0, "a", "b");

        run(3_000, taking(callMs, () -> {}));

        assertFills("a", "b");
        assertEquals(List.of("a", "b"), calls);
        assertEquals(List.of(), rewinds);
    }

    @Test
    void shouldServeAllQueuesAlthoughEachCallEndsTheSession()
    {
        start();
        IntStream.range(0, 4)
            .forEach((id) -> broker.store(id, Collections.nCopies(9, "q" + id).toArray(String[]::new)));

        passMs(5_000, () -> processor.poll(taking(6_000, () -> {}), calls.size() < 8 ? 1 : 0));

        assertEquals(Set.of("q0", "q1", "q2", "q3"), Set.copyOf(calls));
    }

    @Test
    void shouldReportOutputsThatWaitForTheRouteOfTheirKey()
    {
        start();
        broker.store(0, "a");
        nameServer.actor().pause(TimeUnit.MINUTES.toNanos(1));

        run(8_000, (input, step) -> step.send(fills, new OutgoingMessage().keys(bytes("k"), 0, 1).queueByKey()));

        assertEquals(ErrorCode.NAMESERVER_UNREACHABLE, processor.fault());
    }

    @Test
    void shouldDropTheOutputsOfASlowCallWhoseInputIsLost()
    {
        start();
        passMs(1_000);
        final SimulatedStorageIo before = broker.disk.copy();
        broker.store(0, "lost");
        passMs(50);
        assertEquals(1, processor.poll(taking(6_000, () -> {}), 9));
        broker.restartFrom(before);
        broker.store(0, "other");

        run(3_000, this::copy);

        assertFills("other");
        assertEquals(List.of("0#0"), rewinds);
    }

    @Test
    void shouldKeepTheQueuesOfAMemberThatIsKnownToBeSlow()
    {
        start();
        broker.store(0, "a", "b");
        final Processor rival = other.addProcessor(orders());

        // The rival takes each free queue, and never finishes an input.
        passMs(12_000, () ->
        {
            rival.poll(this::copy, 0);
            processor.poll(taking(8_000, () -> rival.poll(this::copy, 0)), 9);
        });

        assertFills("a", "b");
        assertEquals(List.of("a", "a", "b"), calls);
    }

    @ParameterizedTest
    @EnumSource
    void shouldStopOnlyTheQueueOfABadInputUntilItIsSkipped(final Mistake mistake)
    {
        start();
        broker.store(0, "a", BAD, "e");
        broker.store(1, "b", "c");
        run(3_000, making(mistake));
        final int linkCount = links.size();
        rewinds.clear();
        broker.store(2, "d");
        run(3_000, making(mistake));

        assertFills("a", "b", "c", "d");
        assertEquals(linkCount, links.size());
        assertTrue(rewinds.stream().allMatch("0#1"::equals), rewinds.toString());
        assertEquals(mistake.code, processor.fault());
        assertTrue(processor.faultDetail().contains("offset 1 of queue 0 of 'orders'"), processor.faultDetail());
        assertEquals(Mistake.CONDITION == mistake, errors.isEmpty());

        final FailedInput failed = processor.failedInputs().get(0);
        assertTrue(processor.skip(failed));
        run(100, making(mistake));

        assertFills("a", "b", "c", "d", "e");
        assertEquals(ErrorCode.OK, processor.fault());
        assertFalse(processor.skip(failed));
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_KEY", "EXCEPTION"})
    void shouldPassABadInputOnceItIsADeadLetter(final Mistake mistake)
    {
        start();
        broker.store(0, "a", BAD, "b");

        passMs(1_000, () ->
        {
            run(10, making(mistake));
            processor.failedInputs().forEach((failed) -> assertTrue(processor.deadLetter(failed)));
        });

        assertFills("a", "b");
        assertEquals(List.of(BAD), bodies(Admin.DEAD_LETTER_TOPIC_PREFIX + "g"));
    }

    @Test
    void shouldReadAnInputAgainWhoseDeadLetterIsRefused()
    {
        start();
        broker.store(0, BAD, "a");
        edit(SendBackEncoder.TEMPLATE_ID, ALWAYS, (frame) -> new SendBackEncoder().wrap(frame, 0).position(8));

        passMs(3_000, () ->
        {
            run(10, calls.isEmpty() ? making(Mistake.EXCEPTION) : this::copy);
            processor.failedInputs().forEach(processor::deadLetter);
        });

        assertFills("a", BAD);
    }

    @Test
    void shouldNameASlowInputAtItsFirstFailure()
    {
        start();
        broker.store(0, BAD);
        passMs(50);

        run(10, (input, step) ->
        {
            passMs(6_000);
            throw new ArithmeticException();
        });

        assertEquals(ErrorCode.HANDLER_FAILED, processor.fault());
    }

    @Test
    void shouldGiveTheOtherQueuesTimeBesideAnInputThatFailsSlowly()
    {
        start();
        broker.store(0, BAD);
        broker.store(1, "a");

        run(4_000, (input, step) ->
        {
            passMs(BAD.equals(body(input)) ? 6_000 : 0);
            making(Mistake.NO_KEY).onMessage(input, step);
        });

        assertFills("a");
        assertEquals(ErrorCode.KEY_MISSING, processor.fault());
    }

    @Test
    void shouldKeepAMemberWithoutStepsOutEvenWhileTheOthersAreAway()
    {
        start();
        final Subscriber plain = other.addSubscriber(orders());
        assertCode(ErrorCode.GROUP_USES_STEPS, () -> plain.awaitConnected(TIMEOUT));
        broker.store(0, "a");

        passMs(8_000, () -> assertEquals(0, plain.poll((message) -> {}, 9)));
        run(2_000, this::copy);

        assertFills("a");
        assertEquals(ErrorCode.GROUP_USES_STEPS, plain.fault());
    }

    @Test
    void shouldWaitUntilTheMembersWithoutStepsHaveLeft()
    {
        final Subscriber plain = other.addSubscriber(orders());
        plain.awaitConnected(TIMEOUT);
        assertCode(ErrorCode.GROUP_WITHOUT_STEPS, this::start);
        plain.close();
        broker.store(0, "a");

        run(2_000, this::copy);

        assertFills("a");
    }

    @Test
    void shouldOnlyCountTheMessagesOfAnOverlongStep()
    {
        final Publisher publisher = client().addPublisher("orders", 0);
        publisher.awaitConnected(TIMEOUT);
        final UnsafeBuffer body = new UnsafeBuffer(new byte[1 << 20]);
        final Step step = new Step();

        IntStream.range(0, 1_000).forEach((i) -> step.send(publisher.topic(), 0, body, 0, body.capacity()));

        assertEquals(1_000, step.messageCount());
        assertTrue(step.payload().capacity() <= 4 << 20);
        assertEquals(Publisher.MESSAGE_TOO_LARGE, publisher.offer(step));
        assertTrue(publisher.offer(step.clear().send(publisher.topic(), 0, body, 0, 8)) > 0);
    }

    private static Subscription orders()
    {
        return new Subscription().topic("orders").group("g");
    }

    private void start()
    {
        broker.admin().createTopic("fills", 1);
        broker.admin().keepLastValues("fills", 1_000, 256);
        processor = client().addProcessor(orders(), this);
        fills = processor.addTopic("fills");
        processor.awaitConnected(TIMEOUT);
        assertTrue(processor.awaitStored(TIMEOUT));
    }

    private void copy(final RecordView input, final Step step)
    {
        calls.add(body(input));
        step.send(fills, 0, new OutgoingMessage().keys(bytes("k"), 0, 1)
            .body(input.buffer(), input.bodyOffset(), input.bodyLength()));
    }

    private StepHandler taking(final int callMs, final Runnable others)
    {
        return (input, step) ->
        {
            copy(input, step);
            passMs(callMs, others);
        };
    }

    private StepHandler making(final Mistake mistake)
    {
        return (input, step) ->
        {
            copy(input, step);
            if (BAD.equals(body(input)))
            {
                final UnsafeBuffer body = new UnsafeBuffer(new byte[100_000]);
                switch (mistake)
                {
                    case NO_KEY -> step.send(fills, 0, body, 0, 1);
                    case CONDITION -> step.expectEnd(fills, 0, 99);
                    case NO_QUEUE -> step.send(fills, 7, body, 0, 1);
                    case NO_TOPIC -> step.send(processor.addTopic("missing"), 0, body, 0, 1);
                    case ENDLESS -> Stream.generate(() -> body).forEach((it) -> step.send(fills, 0, it, 0, 100_000));
                    case EXCEPTION -> throw new ArithmeticException();
                }
            }
        };
    }

    private void run(final int durationMs, final StepHandler handler)
    {
        passMs(durationMs, () ->
        {
            try
            {
                processor.poll(handler, 64);
            }
            catch (final PerigeeException | ArithmeticException ex)
            {
                errors.add(ex);
            }
        });
    }

    private List<String> bodies(final String topic)
    {
        return broker.stored(topic).stream().map((message) -> body(message.record())).sorted().toList();
    }

    private void assertFills(final String... expected)
    {
        assertEquals(Stream.of(expected).sorted().toList(), bodies("fills"));
    }
}
