package io.perigee.platform.thread;

import io.perigee.platform.host.CpuTimes;
import io.perigee.process.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

@Tag("system")
@Timeout(30)
class ThreadPlacementSystemTest
{
    private final Cores allowed = Affinity.coresOf(Affinity.processId());
    private final ExecutorService other = Executors.newSingleThreadExecutor();

    @BeforeEach
    void requireTwoCores()
    {
        assumeTrue(null != allowed && allowed.count() > 1);
    }

    @AfterEach
    void endThread()
    {
        other.shutdown();
    }

    @Test
    void shouldKeepAllOtherThreadsAwayUntilClosed() throws Exception
    {
        final CoreLayout layout = ThreadPlacement.layout("auto");
        final List<String> self = List.of(Affinity.currentThreadId());
        try (ThreadPlacement placement = ThreadPlacement.place(layout, layout.brokerCores(0)))
        {
            assertEquals(placement.cores(), Affinity.coresOf(self.get(0)));
            assertEquals(layout, ThreadPlacement.layout("auto"));

            final String later = call(Affinity::currentThreadId);
            Await.until(() -> self.equals(threadsOff(layout.others())));
            assertEquals(layout.others(), Affinity.coresOf(later));
        }

        assertEquals(List.of(), threadsOff(allowed));
    }

    @Test
    void shouldPutFollowersOnTheCoresOfClients() throws Exception
    {
        final String follower = call(() ->
        {
            ThreadPlacement.follow();
            return Affinity.currentThreadId();
        });
        assertEquals(allowed, Affinity.coresOf(follower));

        final CoreLayout layout = ThreadPlacement.layout("auto");
        try (ThreadPlacement placement = ThreadPlacement.place(layout, layout.clientCores()))
        {
            assertEquals(placement.cores(), Affinity.coresOf(follower));

            ThreadPlacement.unfollow(call(Thread::currentThread));

            Await.until(() -> layout.others().equals(Affinity.coresOf(follower)));
        }
    }

    @Test
    void shouldReturnTheCoresWhenThePlacedThreadEnds() throws Exception
    {
        final CoreLayout layout = ThreadPlacement.layout("auto");
        call(() -> ThreadPlacement.place(layout, layout.clientCores()));
        assertEquals(layout.others(), Affinity.coresOf(Affinity.currentThreadId()));

        other.shutdown();

        Await.until(() -> threadsOff(allowed).isEmpty());
    }

    @Test
    void shouldKeepThePlacementOfAnEndedThreadForItsFollowers() throws Exception
    {
        final CoreLayout layout = ThreadPlacement.layout("auto");
        final String follower = call(() ->
        {
            ThreadPlacement.follow();
            return Affinity.currentThreadId();
        });
        final Thread main = new Thread(() -> ThreadPlacement.place(layout, layout.clientCores()));
        main.start();
        main.join();

        // The close checks all placements.
        ThreadPlacement.place(layout, layout.clientCores()).close();

        assertEquals(layout.clientCores(), Affinity.coresOf(follower));
        other.shutdown();
        Await.until(() -> threadsOff(allowed).isEmpty());
    }

    @Test
    void shouldNameAnEarlierPlacementThatLeavesNoCore() throws Exception
    {
        final CoreLayout first = ThreadPlacement.layout("auto");
        final CoreLayout second = CoreLayout.of(first.others().toString(), allowed);
        try (ThreadPlacement placement = ThreadPlacement.place(first, first.clientCores()))
        {
            final String text = call(() -> assertThrows(
                PlacementException.class, () -> ThreadPlacement.place(second, second.clientCores())).getMessage());

            assertTrue(text.contains(allowed.text() + " and has placed threads on " + first.hot().text()), text);
            assertEquals(placement.cores(), Affinity.coresOf(Affinity.currentThreadId()));
        }
    }

    @Test
    void shouldNameACoreThatTheProcessCannotUse()
    {
        final String text = assertThrows(PlacementException.class, () -> ThreadPlacement.layout("9999")).getMessage();

        assertTrue(text.contains("core 9999 is not available to this process, which has " + allowed.text()), text);
        assertEquals(List.of(), threadsOff(allowed));
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto", "off", "fast", "9999"})
    void shouldPlaceTheFirstFollowerIfTheSettingCanBeUsed(final String choice) throws Exception
    {
        final CoreLayout layout = CoreLayout.of("auto", allowed);
        final Thread follower = call(Thread::currentThread);
        System.setProperty("perigee.cores", choice);
        try
        {
            other.submit(ThreadPlacement::follow).get();

            assertEquals("auto".equals(choice) ? layout.clientCores() : allowed,
                Affinity.coresOf(call(Affinity::currentThreadId)));
        }
        finally
        {
            System.clearProperty("perigee.cores");
            other.shutdown();
            follower.join();
        }
        Await.until(() -> threadsOff(allowed).isEmpty());
    }

    @Test
    void shouldOnlyWarnOfOneCoreAndOfASmallQuota()
    {
        final List<String> warnings = new ArrayList<>();
        final CpuTimes times = new CpuTimes(1, 0, 0.5, 0);
        final Function<String, CoreLayout> oneCore = (choice) -> CoreLayout.of(choice, Cores.tryParse("0"));

        assertNull(ThreadPlacement.tryLayout("auto", oneCore, times, warnings::add));
        assertThrows(PlacementException.class, () -> ThreadPlacement.tryLayout("0", oneCore, times, warnings::add));
        assertEquals(oneCore.apply("1"), ThreadPlacement.tryLayout("1", oneCore, times, warnings::add));

        assertLinesMatch(List.of(".*give it two.*", ".*a CPU quota of 0.50 cores.*"), warnings);
    }

    private <T> T call(final Callable<T> task) throws Exception
    {
        return other.submit(task).get();
    }

    private static List<String> threadsOff(final Cores cores)
    {
        return Affinity.threadIds().stream()
            .filter((id) -> !cores.equals(Objects.requireNonNullElse(Affinity.coresOf(id), cores)))
            .toList();
    }
}
