package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.SendAckEncoder;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.UserRules;
import io.perigee.sim.SimulatedClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import static io.perigee.protocol.ClusterName.DEFAULT;
import static java.util.concurrent.TimeUnit.DAYS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Running clients report a temporary refusal, wait, and continue once an operator has removed its cause. */
class TemporaryRefusalsTest extends ClientFixture
{
    private static final List<String> ALL = List.of("*");
    private static final long VALID_MS = DAYS.toMillis(1);

    private final SimulatedClock brokerClock = simulation.clock("broker");
    private final PerigeeClient client = client();
    private final List<Runnable> duties = new ArrayList<>();
    private final List<ServiceInstance> instances = new ArrayList<>();

    enum Cause
    {
        EXPIRY(ErrorCode.CREDENTIALS_EXPIRED, (it) -> it.stepClock(2 * VALID_MS), (it) -> it.issue("2", 3 * VALID_MS)),
        CLOCK(ErrorCode.CREDENTIALS_EXPIRED, (it) -> it.stepClock(2 * VALID_MS), (it) -> it.stepClock(-2 * VALID_MS)),
        REVOKED(ErrorCode.CREDENTIALS_REVOKED, (it) -> it.apply(ALL, ALL, 100, "1"), (it) -> it.issue("2", VALID_MS)),
        QUOTA(ErrorCode.QUOTA_EXCEEDED, (it) -> it.apply(ALL, ALL, 1), (it) -> it.apply(ALL, ALL, 100)),
        NO_USER(ErrorCode.ACCESS_DENIED, (it) -> it.apply(Policy.EMPTY), (it) -> it.apply(ALL, ALL, 100));

        final ErrorCode code;
        final Consumer<TemporaryRefusalsTest> begin;
        final Consumer<TemporaryRefusalsTest> end;

        Cause(
            final ErrorCode code,
            final Consumer<TemporaryRefusalsTest> begin,
            final Consumer<TemporaryRefusalsTest> end)
        {
            this.code = code;
            this.begin = begin;
            this.end = end;
        }
    }

    TemporaryRefusalsTest()
    {
        broker.restart((ctx) -> ctx.epochClock(brokerClock));
        network.identify("10.0.1.2",
            new Identity(new Principal(DEFAULT, Principal.Kind.ADMIN, "a"), "a", Long.MAX_VALUE));
        issue("1", VALID_MS);
        apply(ALL, ALL, 100);
        broker.admin().createTopic("fills", 1);
        broker.admin().createTopic("notes", 1);

        // The oldest sessions stay, and fill a quota of one.
        final Subscriber oldest = client.addSubscriber(new Subscription().topic("orders"));
        oldest.awaitConnected(TIMEOUT);
        duties.add(() -> oldest.poll((order) -> {}, 10));
    }

    @ParameterizedTest
    @EnumSource
    void shouldOutlastARefusalOfAllSessions(final Cause cause)
    {
        final List<String> inQueue = new ArrayList<>();
        final List<String> inLog = new ArrayList<>();
        final Subscriber subscriber = client.addSubscriber(new Subscription().topic("fills"));
        final Subscriber ordered = client.addSubscriber(new Subscription().topic("fills").inLogOrder());
        final Publisher publisher = client.addIdempotentPublisher("orders", "", 0);
        final Processor processor = client.addProcessor(new Subscription().topic("orders").group("clerks"));
        final PublishedTopic notes = processor.addTopic("notes");
        duties.add(() -> subscriber.poll((fill) -> inQueue.add(body(fill)), 10));
        duties.add(() -> ordered.poll((fill) -> inLog.add(body(fill)), 10));
        duties.add(publisher::poll);
        duties.add(() -> processor.poll((order, step) -> step.send(notes, 0, bytes("note"), 0, 4), 10));
        addInstance(new CountingService());
        addInstance(new CountingService());
        await(() -> publisher.offer(bytes("a"), 0, 1) > 0);
        await(() -> 1 == inQueue.size() && 1 == inLog.size() && areHealthy());

        cause.begin.accept(this);
        passMs(3_000, this::poll);
        broker.store(0, "b");
        passMs(10_000, this::poll);
        await(() -> List.of(subscriber.fault(), ordered.fault(), publisher.fault(), processor.fault()).stream()
            .allMatch(cause.code::equals) && haveFault(cause.code));
        assertEquals(List.of("1a"), fills());

        cause.end.accept(this);
        await(() -> publisher.offer(bytes("c"), 0, 1) > 0);
        await(() -> 3 == inQueue.size() && 3 == inLog.size() && areHealthy() && processor.isConnected());
        passMs(100, this::poll);
        assertEquals(List.of("1a", "2b", "3c"), inQueue);
        assertEquals(inQueue, inLog);
        assertEquals(3, broker.stored("notes").size());
    }

    @ParameterizedTest
    @EnumSource
    void shouldOutlastARefusalAtEachStageOfAServicesStart(final Cause cause)
    {
        addInstance(new CountingService());
        broker.store(0, "a");
        await(this::areHealthy);

        // Each instance has had another number of polls, so it meets the refusal at another stage.
        IntStream.range(0, 12).forEach((i) ->
        {
            addInstance(new CountingService());
            passMs(1);
            poll();
            passMs(1);
            poll();
        });
        cause.begin.accept(this);
        passMs(1_500);
        await(() -> haveFault(cause.code));

        cause.end.accept(this);
        broker.store(0, "b");
        await(this::areHealthy);
        passMs(200, this::poll);
        assertEquals(List.of("1a", "2b"), fills());
    }

    @Test
    void shouldStartAServiceOnceItHasEachRight()
    {
        final List<String> own = List.of("orders", "counter%*");
        apply(new UserRules(List.of("orders"), List.of(), List.of(), List.of(), false, Quotas.NONE));
        final ServiceInstance instance = addInstance(new CountingService());
        assertDenied("'read' for counter%", instance);

        apply(new UserRules(own, own, List.of(), List.of(), false, Quotas.NONE));
        passMs(1_500, this::poll);
        assertDenied("perigee topics create counter%", instance);

        apply(own, List.of("orders"), 100);
        passMs(1_500, this::poll);
        assertDenied("cannot write to one of [counter%", instance);

        apply(own, own, 100);
        broker.store(0, "a");
        await(() -> ServiceInstance.Role.STARTING != instance.role() && haveFault(ErrorCode.ACCESS_DENIED));

        apply(own, ALL, 100);
        await(this::areHealthy);
        assertEquals(List.of("1a"), fills());
    }

    @Test
    void shouldKeepAServiceWaitingWhileItMayNotWrite()
    {
        addInstance(new CountingService());
        addInstance(new CountingService());
        broker.store(0, "a");
        await(this::areHealthy);

        apply(ALL, List.of("counter%*"), 100);
        broker.store(0, "b");
        await(() -> haveFault(ErrorCode.ACCESS_DENIED));
        passMs(3_000, this::poll);

        apply(ALL, ALL, 100);
        await(this::areHealthy);
        assertEquals(List.of("1a", "2b"), fills());
    }

    @Test
    void shouldEndTheFaultOfAStandbyWhenTheOtherInstanceHasStoredTheOutputs()
    {
        broker.admin().keepLastValues("fills", 1, 256);
        IntStream.range(0, 2).forEach((i) -> addInstance(new CountingService()
        {
            @Override
            void apply(final String text, final Outputs out)
            {
                out.send("fills", 0, new OutgoingMessage().keys(bytes(text), 0, 1).body(bytes(text), 0, 1));
            }
        }));
        broker.store(0, "a");
        await(this::areHealthy);
        broker.store(0, "b");
        await(() -> haveFault(ErrorCode.TOO_MANY_KEYS));

        broker.admin().keepLastValues("fills", 2, 256);
        await(this::areHealthy);
        assertEquals(List.of("a", "b"), fills());
    }

    @Test
    void shouldKeepAProcessorWaitingAtALimitOfTheBroker()
    {
        final Processor processor = client.addProcessor(new Subscription().topic("orders").group("clerks"));
        final PublishedTopic notes = processor.addTopic("notes");
        processor.awaitConnected(TIMEOUT);
        duties.add(() -> processor.poll((order, step) -> step.send(notes, 0, bytes("note"), 0, 4), 10));
        passMs(500, this::poll);
        edit(SendAckEncoder.TEMPLATE_ID, 1, (frame) ->
            new SendAckEncoder().wrap(frame, 0).resultsCount(1).next().status(ErrorCode.LIMIT_REACHED.status()));

        broker.store(0, "a");
        await(() -> ErrorCode.LIMIT_REACHED == processor.fault());
        broker.store(0, "b");
        await(() -> ErrorCode.OK == processor.fault() && processor.isConnected());
        assertEquals(2, broker.stored("notes").size());
    }

    private ServiceInstance addInstance(final Service service)
    {
        final ServiceInstance instance = client.addService("counter", new Subscription().topic("orders"), service);
        instances.add(instance);
        duties.add(instance::poll);
        return instance;
    }

    private static void assertDenied(final String part, final ServiceInstance instance)
    {
        final String text = assertCode(ErrorCode.ACCESS_DENIED, () -> instance.awaitReady(TIMEOUT)).getMessage();
        assertTrue(text.contains(part), text);
    }

    private boolean areHealthy()
    {
        return haveFault(ErrorCode.OK) && instances.stream().allMatch((it) -> it.isConfirmed() && it.position() > 0);
    }

    private boolean haveFault(final ErrorCode code)
    {
        return instances.stream().allMatch((instance) -> code == instance.fault());
    }

    private void issue(final String serial, final long validMs)
    {
        network.identify("10.0.1.1",
            new Identity(new Principal(DEFAULT, Principal.Kind.USER, "risk"), serial, clock.time() + validMs));
    }

    private void stepClock(final long deltaMs)
    {
        brokerClock.stepEpochMs(deltaMs);
    }

    private void apply(final List<String> read, final List<String> write, final long sessions, final String... revoked)
    {
        final Quotas quotas = new Quotas(sessions, Quotas.UNSET, Quotas.UNSET);
        apply(new UserRules(read, write, ALL, ALL, false, quotas), revoked);
    }

    private void apply(final UserRules rules, final String... revoked)
    {
        apply(new Policy(Map.of("risk", rules), Quotas.NONE, Set.of(revoked)));
    }

    private void apply(final Policy policy)
    {
        try (Admin admin = broker.admin())
        {
            admin.timeout(TIMEOUT.multipliedBy(2)).applyPolicy(policy);
        }
    }

    private void await(final BooleanSupplier isDone)
    {
        for (int i = 0; !isDone.getAsBoolean(); i++)
        {
            assertTrue(i < 10_000, () -> "" + instances.stream().map((it) -> it.role() + " " + it.fault()).toList());
            passMs(1);
            poll();
        }
    }

    private void poll()
    {
        duties.forEach(Runnable::run);
    }

    private List<String> fills()
    {
        return broker.stored("fills").stream().map((fill) -> body(fill.record())).toList();
    }
}
