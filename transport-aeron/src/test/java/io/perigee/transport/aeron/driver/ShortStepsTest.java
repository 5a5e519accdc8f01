package io.perigee.transport.aeron.driver;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.UnicastFlowControl;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.perigee.process.Deadline;
import org.agrona.CloseHelper;
import org.agrona.LangUtil;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import static io.aeron.driver.status.SystemCounterDescriptor.BYTES_CURRENTLY_MAPPED;
import static io.aeron.driver.status.SystemCounterDescriptor.BYTES_RECEIVED;
import static io.aeron.driver.status.SystemCounterDescriptor.BYTES_SENT;
import static io.aeron.driver.status.SystemCounterDescriptor.STATUS_MESSAGES_SENT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The streams of a media driver lead to its own socket. Its clock stands still unless a test advances it. */
@Tag("system")
@Timeout(60)
class ShortStepsTest
{
    private static final int STREAMS = 8;
    private static final int TERM_LENGTH = 256 * 1024;
    private static final int FRAME_LENGTH = 1408;
    private static final int BLOCK_COUNT = 46;

    private final CachedNanoClock clock = new CachedNanoClock();
    private final ReceiverWindows windows = new ReceiverWindows(STREAMS * TERM_LENGTH);
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[FRAME_LENGTH - 32]);
    private final List<Throwable> errors = new ArrayList<>();
    private final Map<String, Agent> agents = new HashMap<>();
    /** The streams that a step has found without a datagram to send. */
    private final Set<Long> visited = new HashSet<>();
    private MediaDriver driver;
    private Aeron aeron;
    private AgentInvoker conductor;
    private Agent sender;
    private Agent receiver;
    private Subscription subscription;
    private List<ExclusivePublication> streams;
    private int receivedCount;

    @BeforeEach
    void before(@TempDir final Path directory)
    {
        driver = launch(directory);
        agents.values().forEach(Agent::onStart);
        conductor = new AgentInvoker(errors::add, null, agents.get("conductor"));
        conductor.start();
        sender = SenderSteps.of(agents.get("sender"), driver.context());
        receiver = ReceiverSteps.of(agents.get("receiver"), driver.context(), windows);
        aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName())
            .useConductorAgentInvoker(true).driverAgentInvoker(conductor));

        subscription = aeron.addSubscription("aeron:udp?endpoint=127.0.0.1:0", 1);
        stepUntil(0, () -> null != subscription.resolvedEndpoint());
        streams = IntStream.range(0, STREAMS).mapToObj(
            (i) -> aeron.addExclusivePublication("aeron:udp?endpoint=" + subscription.resolvedEndpoint(), 1)).toList();
        for (final ExclusivePublication stream : streams)
        {
            stepUntil(ShortSteps.MAX_PAUSE_NS, () -> stream.offer(frame) > 0);
        }
        stepUntil(ShortSteps.MAX_PAUSE_NS, () -> STREAMS == receivedCount);
        receivedCount = 0;
        step(sender);
        visited.clear();
    }

    @AfterEach
    void after()
    {
        CloseHelper.closeAll(aeron, driver);
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldSendABlockInOneStepAndVisitNoOtherPublication()
    {
        final ExclusivePublication busy = streams.get(3);
        final long sentBytes = count(BYTES_SENT);
        IntStream.range(0, BLOCK_COUNT).forEach((i) -> assertTrue(busy.offer(frame) > 0));

        step(sender);
        assertEquals(BLOCK_COUNT * FRAME_LENGTH, count(BYTES_SENT) - sentBytes);
        step(sender);
        assertEquals(Set.of(busy.registrationId()), visited);

        clock.advance(STREAMS * ShortSteps.PAUSE_NS);
        step(sender);
        assertEquals(STREAMS, visited.size());
    }

    @Test
    void shouldCarryManyTermsAndReportThemWithoutATimer()
    {
        final int frameCount = 8 * TERM_LENGTH / FRAME_LENGTH;
        final long statusCount = count(STATUS_MESSAGES_SENT);
        final long lengthBefore = count(BYTES_RECEIVED);
        for (int i = 0; i < frameCount; i++)
        {
            stepUntil(0, () -> streams.get(0).offer(frame) > 0);
        }
        stepUntil(0, () -> frameCount == receivedCount);

        assertTrue(count(STATUS_MESSAGES_SENT) > statusCount);
        assertTrue(count(BYTES_RECEIVED) - lengthBefore >= (long)frameCount * FRAME_LENGTH);
    }

    @Test
    void shouldGoOnAfterPublicationsWereUnmapped()
    {
        final long mappedBytes = count(BYTES_CURRENTLY_MAPPED);
        streams.subList(1, STREAMS).forEach(ExclusivePublication::close);
        stepUntil(10 * ShortSteps.MAX_PAUSE_NS,
            () -> mappedBytes - count(BYTES_CURRENTLY_MAPPED) > 6L * (STREAMS - 1) * TERM_LENGTH);

        stepUntil(0, () -> streams.get(0).offer(frame) > 0);
        stepUntil(0, () -> 1 == receivedCount);
    }

    @Test
    void shouldUseAeronsOwnStepsWithoutAMember() throws ReflectiveOperationException
    {
        assertNotSame(agents.get("sender"), sender);
        assertNotSame(agents.get("receiver"), receiver);
        try (MissingMember _ = new MissingMember(AeronMember.SEND);
            MissingMember _ = new MissingMember(AeronMember.RECEIVER_SOCKETS))
        {
            assertSame(agents.get("sender"), SenderSteps.of(agents.get("sender"), driver.context()));
            assertSame(agents.get("receiver"), ReceiverSteps.of(agents.get("receiver"), driver.context(), windows));
        }
    }

    private MediaDriver launch(final Path directory)
    {
        return MediaDriver.launch(AeronVersions.withoutAsyncThread(new MediaDriver.Context())
            .aeronDirectoryName(directory.resolve("driver").toString())
            .threadingMode(ThreadingMode.DEDICATED)
            .conductorThreadFactory(taking("conductor"))
            .senderThreadFactory(taking("sender"))
            .receiverThreadFactory(taking("receiver"))
            .nanoClock(clock)
            .errorHandler(errors::add)
            .publicationTermBufferLength(TERM_LENGTH)
            .initialWindowLength(TERM_LENGTH / 2)
            .socketRcvbufLength(EmbeddedDriver.grantedBufferLength(2 * TERM_LENGTH, true))
            .clientLivenessTimeoutNs(Duration.ofHours(1).toNanos())
            .publicationUnblockTimeoutNs(Duration.ofHours(2).toNanos())
            .unicastFlowControlSupplier((channel, streamId, registrationId) -> new Visits(registrationId))
            .congestControlSupplier((id, channel, streamId, sessionId, termLength, mtuLength, control, source, time,
            context, counters) -> windows.open(0, "socket", termLength, mtuLength, () -> true, clock.nanoTime())));
    }

    private ThreadFactory taking(final String name)
    {
        return (runner) ->
        {
            agents.put(name, ((AgentRunner)runner).agent());
            return new Thread(() -> {});
        };
    }

    private void stepUntil(final long stepNs, final BooleanSupplier isDone)
    {
        assertTrue(Deadline.after(Duration.ofSeconds(20)).await(() ->
        {
            clock.advance(stepNs);
            step(sender);
            step(receiver);
            receivedCount += subscription.poll((buffer, offset, length, header) -> {}, BLOCK_COUNT);
            conductor.invoke();
            windows.takeStatus();
            aeron.conductorAgentInvoker().invoke();
            return isDone.getAsBoolean();
        }));
    }

    private static void step(final Agent agent)
    {
        try
        {
            agent.doWork();
        }
        catch (final Exception ex)
        {
            LangUtil.rethrowUnchecked(ex);
        }
    }

    private long count(final SystemCounterDescriptor counter)
    {
        return driver.context().systemCounters().get(counter).get();
    }

    private final class Visits extends UnicastFlowControl
    {
        private final long registrationId;

        Visits(final long registrationId)
        {
            this.registrationId = registrationId;
        }

        @Override
        public long onIdle(final long nowNs, final long senderLimit, final long senderPosition, final boolean isEos)
        {
            visited.add(registrationId);
            return senderLimit;
        }
    }
}
