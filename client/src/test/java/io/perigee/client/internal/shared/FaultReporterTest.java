package io.perigee.client.internal.shared;

import io.perigee.client.ClientContext;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.lowlatency.subscribe.ReportingListener;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.logging.Logger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static io.perigee.protocol.ErrorCode.LIMIT_REACHED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class FaultReporterTest
{
    private final Logger logger = Logger.getLogger("io.perigee.client");
    private final List<String> lines = new ArrayList<>();
    private final ClientContext context = new ClientContext();
    private final FaultReporter reporter = FaultReporter.of(context, "reader");
    private ErrorCode fault = LIMIT_REACHED;

    @BeforeEach
    void capture()
    {
        final Thread own = Thread.currentThread();
        logger.setFilter((record) -> own != Thread.currentThread() || !lines.add(record.getMessage()));
    }

    @AfterEach
    void release()
    {
        logger.setFilter(null);
    }

    @Test
    void shouldLogOnlyLastingFaultsAndAgainAfterALongAbsence()
    {
        reporter.sample(() -> fault, () -> "");
        check(3);
        fault = ErrorCode.OK;
        check(3);
        assertEquals(List.of(), lines);

        for (int i = 1; i <= 2; i++)
        {
            fault = LIMIT_REACHED;
            check(3 * FaultReporter.FORGET_CHECKS);
            assertEquals(i, lines.size());
            fault = ErrorCode.OK;
            check(FaultReporter.FORGET_CHECKS);
        }
    }

    @Test
    void shouldLogTheFaultAfterAStaleSourceOnlyIfItLastsToo()
    {
        reporter.sample(() -> fault, () -> "");
        fault = ErrorCode.REPLICA_STALE;
        check(20);
        fault = ErrorCode.NOT_MASTER;
        check(3);
        assertEquals(1, lines.size(), lines::toString);

        check(2);
        assertTrue(lines.get(1).contains(ErrorCode.NOT_MASTER.label()), lines::toString);
    }

    @Test
    void shouldBoundCausesAndQueuedLines()
    {
        assertEquals(FaultReporter.MAX_CAUSES,
            IntStream.range(0, 1_000).filter((i) -> reporter.isNew(LIMIT_REACHED, "t" + i)).count());
        IntStream.range(0, 1_000).forEach((i) -> reporter.log(LIMIT_REACHED, ""));
        assertEquals(List.of(), lines);
        check(1);
        assertEquals(ClientMonitor.MAX_QUEUED_LINES, lines.size());
        assertTrue(lines.get(0).endsWith("not logged [745 lines were dropped]"), lines.get(0));
    }

    @Test
    void shouldReportOneSlowCallbackButNotManyShortOnes()
    {
        final CallGuard guard = new CallGuard(context.monitor());
        guard.reporter(reporter);
        guard.leave(guard.enter());
        check(100);
        guard.enter();
        for (int i = 0; i < 10; i++)
        {
            guard.beginCallback("save");
            check(20);
        }
        assertEquals(List.of(), lines);
        check(100);
        assertEquals(1, lines.size());
        assertTrue(lines.get(0).contains("save has run for 10 s"), lines.get(0));
    }

    @Test
    void shouldFindAListenerOnlyAboveTheClientInAStack()
    {
        final Function<String, Boolean> hasCallback = (names) -> CallGuard.hasCallback(Stream.of(names.split(" "))
            .map((name) -> new StackTraceElement(name, "run", null, 0)).toArray(StackTraceElement[]::new));
        final String poll = " io.perigee.client.internal.Polled desk.Main java.lang.Thread";

        assertFalse(hasCallback.apply("java.lang.Thread io.aeron.Aeron io.perigee.transport.Link" + poll));
        assertTrue(hasCallback.apply("java.lang.Thread desk.Listener" + poll));
        assertTrue(hasCallback.apply("io.perigee.client.internal.Sender desk.Listener" + poll));
    }

    @Test
    void shouldForwardEachEventAndLogEachIgnoredError() throws ReflectiveOperationException
    {
        final Map<Class<?>, Object> samples =
            Map.of(String.class, "t", int.class, 1, long.class, 2L, ErrorCode.class, LIMIT_REACHED);
        for (final Method event : SubscriptionListener.class.getMethods())
        {
            final SubscriptionListener listener =
                ReportingListener.wrap(new Subscription(), FaultReporter.of(context, "reader")).listener();
            assertFalse(listener.getClass().getMethod(event.getName(), event.getParameterTypes()).isDefault());

            lines.clear();
            listener.onConnected();
            event.invoke(listener, Stream.of(event.getParameterTypes()).map(samples::get).toArray());
            check(1);
            final boolean isError =
                List.of(event.getParameterTypes()).contains(ErrorCode.class) || event.getName().endsWith("Damaged");
            assertEquals(isError ? 1 : 0, lines.size(), event.getName());
        }
    }

    private void check(final long count)
    {
        for (long i = 0; i < count; i++)
        {
            context.monitor().check();
            reporter.poll();
        }
    }
}
