package io.perigee.client;

import com.sun.management.ThreadMXBean;
import io.perigee.broker.request.Server;
import io.perigee.journal.inspect.InspectionListener;
import io.perigee.journal.inspect.JournalBackup;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.server.SimulatedServer;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A processor that copies orders to fills, at a lone broker. */
class ProcessorTest extends ClientFixture implements ProcessorListener
{
    private final List<String> events = new ArrayList<>();
    private Processor processor;
    private PublishedTopic fills;

    @Override
    public void onStored(final String topic, final int queueId, final long nextOffset)
    {
        events.add("stored " + nextOffset);
    }

    @Override
    public void onRewind(final String topic, final int queueId, final long queueOffset, final ErrorCode reason)
    {
        events.add("rewind " + queueOffset + (ErrorCode.BROKER_UNREACHABLE == reason ? "" : " " + reason));
    }

    @Test
    void shouldPipelineSteps()
    {
        start("a", "b", "c");
        IntStream.range(0, 3).forEach((i) -> assertEquals(1, processor.poll(this::copy, 1)));

        assertEquals(3, processor.inFlight());
        assertTrue(processor.awaitStored(TIMEOUT));
        assertEquals(List.of("stored 1", "stored 2", "stored 3"), events);
        assertStored(3, "a", "b", "c");
    }

    @Test
    void shouldRepeatOnlyTheInputsOfLostSteps()
    {
        start("a", "b");
        processor.poll(this::copy, 1);
        passMs(50);
        link(Lane.REQUEST).cut("the answer is lost");
        run(this::copy);
        broker.store(0, "c");
        passMs(50);
        processor.poll(this::copy, 1);
        cutAll();
        run(this::copy);

        assertEquals(List.of("stored 1", "stored 2", "rewind 2", "stored 3"), events);
        assertStored(3, "a", "b", "c");
    }

    /** A restored log can have the same offset for other reasons, such as an earlier topic of the same name. */
    @Test
    void shouldNotJudgeAnUnansweredStepByTheOffsetOfAnotherLog()
    {
        start("a");
        assertEquals(1, processor.poll(this::copy, 1));
        passMs(1_000);
        final Path backup = Path.of("/sim/backup");
        final SimulatedStorageIo disk = broker.disk.copy();
        new JournalBackup(disk, SimulatedServer.DIRECTORY, backup, InspectionListener.NONE).run();
        broker.restartFrom(disk.copyDirectory(backup, SimulatedServer.DIRECTORY));
        run(this::copy);

        assertEquals(List.of("rewind 1"), events);
        assertStored(1, "a");
    }

    @Test
    void shouldNotRepeatInputsForAMemberWithAnEarlierStart()
    {
        final ClientContext context = other.context();
        final GroupAssignment early =
            new GroupAssignment("one broker", orders().fromLatest(), GroupAssignment::averagely, context.random());
        early.onSubscribed("orders", context.nanoClock().nanoTime());
        broker.store(0, "before the stored start");
        passMs(50);
        start(orders().fromLatest(), this);
        broker.store(0, "a");
        run(this::copy);
        processor.close();

        processor = other.addProcessor(orders().fromLatest().assignment(early));
        fills = processor.addTopic("fills");
        broker.store(0, "b");
        run(this::copy);

        assertStored(3, "a", "b");
    }

    @Test
    void shouldDropOnlyTheOutputsOfAFailedInput()
    {
        start("a", "b");
        assertThrows(ArithmeticException.class, () -> run(atSecond((step) -> Math.negateExact(Long.MIN_VALUE))));
        assertThrows(IllegalStateException.class, () -> run(atSecond(Step::clear)));
        assertThrows(IllegalStateException.class, () -> run(atSecond((step) -> processor.poll(this::copy, 1))));
        final PublishedTopic foreign = other.addPublisher("fills", 0).topic();
        assertThrows(IllegalArgumentException.class, () -> run(atSecond((step) -> step.expectEnd(foreign, 0, 0))));
        assertCode(ErrorCode.QUEUE_NOT_FOUND, () -> run(atSecond((step) -> step.send(fills, 1, bytes("x"), 0, 1))));
        assertCode(ErrorCode.OUTPUTS_TOO_LARGE, () -> run(atSecond(
            (step) -> step.send(fills, 0, bytes("x".repeat(MAX_MESSAGE_LENGTH)), 0, MAX_MESSAGE_LENGTH))));
        assertStored(1, "a");
        assertEquals(List.of("rewind 1 REQUEST_INVALID", "rewind 1 QUEUE_NOT_FOUND", "rewind 1 OUTPUTS_TOO_LARGE"),
            events.stream().filter((event) -> event.startsWith("rewind")).toList());

        run(this::copy);
        assertStored(2, "a", "b");
    }

    @Test
    void shouldStopExactlyAtARefusedInput()
    {
        start("a", "b", "c");
        run(atSecond((step) -> step.expectEnd(fills, 0, 7)));

        assertEquals(ErrorCode.CONDITION_FAILED, processor.fault());
        assertTrue(processor.faultDetail().contains("queue 0 of 'fills'"), processor.faultDetail());
        assertEquals("rewind 0 CONDITION_FAILED", events.get(0));
        assertStored(1, "a");

        run((input, step) -> copy(input, step.expectEnd(fills, 0, input.queueOffset())));
        assertEquals(ErrorCode.OK, processor.fault());
        assertStored(3, "a", "b", "c");
    }

    @Test
    void shouldDropTheExpectedTermOfAFailedInput()
    {
        start("a", "b");
        assertThrows(IllegalStateException.class, () -> run(atSecond((step) -> step.expectTerm(0, 99).clear())));
        run(this::copy);

        assertEquals(List.of("stored 1", "stored 2"), events);
    }

    @Test
    void shouldNotLetAnInputReplaceTheExpectedTermOfAnother()
    {
        start("a", "b");
        run((input, step) -> copy(input, step.expectTerm(0, 0 == input.queueOffset() ? 99 : 0)));

        assertEquals(ErrorCode.TERM_CHANGED, processor.fault());
        assertStored(0);
    }

    @Test
    void shouldDivideLongOutputsAmongSteps()
    {
        final String[] bodies = {"a", "b".repeat(200_000), "c".repeat(200_000), "d"};
        start(bodies);
        run(this::copy);

        assertStored(4, bodies);
    }

    @Test
    void shouldFenceAnOwnerThatWakesInItsHandler()
    {
        start("a", "b");
        final Processor next = other.addProcessor(orders());
        final PublishedTopic output = next.addTopic("fills");
        processor.poll(atSecond((frozen) ->
            passMs(7_000, () -> next.poll((input, step) -> step.send(output, 0, bytes("next"), 0, 4), 9))), 9);
        next.close();
        run(this::copy);

        assertEquals(List.of(), events);
        assertStored(2, "next", "next");
    }

    @Test
    void shouldProcessAgainAfterAReset()
    {
        start("a", "b");
        run(this::copy);
        broker.admin().resetOffsets("g", "orders", 0);
        run(this::copy);

        assertEquals(List.of("stored 2", "rewind 0 OFFSETS_RESET", "stored 2"), events);
        assertStored(2, "a", "b", "a", "b");
    }

    @Test
    void shouldPassInputsThatTheFilterLeavesOut()
    {
        start(orders().sql("side = 'buy'"), this);
        broker.store("orders", new OutgoingMessage().property("side", "buy").body(bytes("a"), 0, 1));
        broker.store(0, "b", "c");
        passMs(16_000, () -> processor.poll(this::copy, 9));

        assertStored(3, "a");
    }

    @Test
    void shouldWaitForAnOutputThatIsAtAnotherBroker()
    {
        new Server(1).admin().createTopic("audit", 1);
        start("a");
        processor.addTopic("audit");

        final String text = assertCode(ErrorCode.TOPIC_NOT_FOUND, () -> processor.awaitConnected(TIMEOUT)).getMessage();
        assertTrue(text.contains("'audit' must be at broker b0"), text);
        assertEquals(0, processor.poll(this::copy, 9));

        broker.admin().createTopic("audit", 1);
        run(this::copy);
        assertStored(1, "a");
    }

    @Test
    void shouldRefuseOtherStarts()
    {
        final PerigeeClient client = client();

        Stream.of(new Subscription().topic("orders"), orders().fromOffset(0), orders().conflate(),
            orders().inLogOrder())
            .forEach((refused) -> assertCode(ErrorCode.CONFIGURATION_INVALID, () -> client.addProcessor(refused)));
    }

    @Test
    void shouldProcessWithoutAllocating()
    {
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        final StepHandler handler = this::copy;
        final Publisher publisher = other.addPublisher("orders", 0);
        publisher.awaitConnected(TIMEOUT);
        start(orders(), ProcessorListener.NONE);
        network.tap((from, to, buffer, offset, length) -> {});

        assertEquals(0, LongStream.generate(() ->
        {
            IntStream.range(0, 300).forEach((i) -> publisher.offer(bytes("order"), 0, 5));
            passMs(50, publisher::poll);
            broker.actor().pause(1);
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 100; i++)
            {
                assertEquals(3, processor.poll(handler, 3));
            }
            return threads.getCurrentThreadAllocatedBytes() - before;
        }).limit(10).min().orElseThrow());
    }

    private static Subscription orders()
    {
        return new Subscription().broker("b0").topic("orders").queue(0).group("g");
    }

    private void start(final String... orders)
    {
        start(orders(), this);
        broker.store(0, orders);
        passMs(50);
    }

    private void start(final Subscription subscription, final ProcessorListener listener)
    {
        broker.admin().createTopic("fills", 1);
        processor = client().addProcessor(subscription, listener);
        fills = processor.addTopic("fills");
        processor.awaitConnected(TIMEOUT);
        assertTrue(processor.awaitStored(TIMEOUT), processor.faultDetail());
        events.clear();
    }

    private void copy(final RecordView input, final Step step)
    {
        step.send(fills, 0, input.buffer(), input.bodyOffset(), input.bodyLength());
    }

    private StepHandler atSecond(final Consumer<Step> action)
    {
        return (input, step) ->
        {
            copy(input, step);
            if (1 == input.queueOffset())
            {
                action.accept(step);
            }
        };
    }

    private void run(final StepHandler handler)
    {
        passMs(2_000, () -> processor.poll(handler, 64));
    }

    private void assertStored(final long groupOffset, final String... bodies)
    {
        assertEquals(List.of(bodies), broker.stored("fills").stream().map((fill) -> body(fill.record())).toList());
        assertEquals(groupOffset, broker.admin().committedOffset("g", "orders", 0));
    }
}
