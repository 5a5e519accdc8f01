package io.perigee.transport.aeron.driver;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

import static io.perigee.transport.aeron.driver.BusyPublications.MANY_STREAMS;
import static io.perigee.transport.aeron.driver.ShortSteps.PAUSE_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Also fails if a new version of Aeron has renamed what the short step needs. */
@Tag("system")
@Timeout(60)
class BusyPublicationsTest
{
    private static final String CHANNEL = "aeron:ipc?term-length=64k";
    /** Every JVM refuses a write to this field. */
    private static final ArrayList<Object> UNWRITABLE = new ArrayList<>(Collections.nCopies(MANY_STREAMS, ""));

    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[992]);
    private AgentInvoker conductor;

    @Test
    void shouldMoveOnlyTheLimitsOfBusyPublicationsBetweenWholeSteps(@TempDir final Path directory) throws Exception
    {
        try (MediaDriver driver = launch(directory);
            Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName())
                .useConductorAgentInvoker(true).driverAgentInvoker(conductor)))
        {
            final BusyPublications steps = new BusyPublications(conductor.agent(), 0);
            final Subscription subscription = aeron.addSubscription(CHANNEL, 1);
            assertFalse(steps.areMany());
            final List<ExclusivePublication> all =
                IntStream.range(0, MANY_STREAMS).mapToObj((i) -> aeron.addExclusivePublication(CHANNEL, 1)).toList();
            while (subscription.imageCount() < all.size() || 0 == all.get(all.size() - 1).positionLimit())
            {
                conductor.invoke();
                aeron.conductorAgentInvoker().invoke();
            }
            assertTrue(steps.areMany());
            assertOnlyWholeStepsWithoutInternals();
            final ExclusivePublication busy = all.get(7);
            final ExclusivePublication quiet = all.get(8);

            useWindow(busy, subscription);
            conductor.invoke();
            steps.onWholeStep(0);
            // One that follows at once, as after an event, finds no movement.
            steps.onWholeStep(0);
            useWindow(busy, subscription);
            useWindow(quiet, subscription);

            assertFalse(steps.isWholeStepDue(MANY_STREAMS * PAUSE_NS - 1));
            assertEquals(1, steps.shortStep(0));
            assertTrue(busy.availableWindow() > 0);
            assertEquals(0, quiet.availableWindow());

            assertTrue(steps.isWholeStepDue(MANY_STREAMS * PAUSE_NS));
            conductor.invoke();
            assertTrue(quiet.availableWindow() > 0);
        }
    }

    private void assertOnlyWholeStepsWithoutInternals() throws ReflectiveOperationException
    {
        final Field unwritable = BusyPublicationsTest.class.getDeclaredField("UNWRITABLE");
        unwritable.setAccessible(true);
        assertFalse(new BusyPublications(conductor.agent(), 0, () -> unwritable).areMany());

        for (final AeronMember member :
            List.of(AeronMember.IPC_PUBLICATIONS, AeronMember.TRACK_STREAM_POSITIONS, AeronMember.CONSUMER_POSITION))
        {
            try (MissingMember missing = new MissingMember(member))
            {
                final BusyPublications steps = new BusyPublications(conductor.agent(), 0);
                steps.onWholeStep(0);
                assertFalse(steps.areMany(), missing.member().name());
            }
        }
    }

    private MediaDriver launch(final Path directory)
    {
        return MediaDriver.launch(new MediaDriver.Context()
            .aeronDirectoryName(directory.resolve("driver").toString())
            .threadingMode(ThreadingMode.DEDICATED)
            .conductorThreadFactory((runner) ->
            {
                conductor = new AgentInvoker(Throwable::printStackTrace, null, ((AgentRunner)runner).agent());
                conductor.start();
                return new Thread(() -> {});
            }));
    }

    private void useWindow(final ExclusivePublication publication, final Subscription subscription)
    {
        while (publication.availableWindow() > 0)
        {
            publication.offer(frame);
            subscription.poll((buffer, offset, length, header) -> {}, 1);
        }
    }
}
