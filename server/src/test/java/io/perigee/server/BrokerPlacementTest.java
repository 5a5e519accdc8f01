package io.perigee.server;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.platform.host.CpuBudget;
import io.perigee.platform.thread.CoreLayout;
import io.perigee.platform.thread.Cores;
import io.perigee.platform.thread.DiskInterrupts;
import io.perigee.platform.thread.PlacementException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BrokerPlacementTest
{
    @ParameterizedTest
    @CsvSource({
        "auto,0-1,SHARED,true", "1,0-1,SHARED,true", "auto,0-2,SHARED,true", "2,0-2,SHARED,true",
        "auto,0-3,SHARED,false", "auto,0-15,DEDICATED,true", "11-15,0-15,DEDICATED,true", "10-15,0-15,DEDICATED,false",
        "2-7,0-7,DEDICATED,true", "56-63,0-63,DEDICATED,false"})
    void shouldSpinOnlyOnCoresThatAreNotShared(
        final String choice, final String allowed, final ThreadingMode mode, final boolean mustYield)
    {
        final PerigeeServerContext context = new PerigeeServerContext()
            .set(PerigeeServerContext.CORES, choice)
            .set(BrokerContext.THREADING, mode)
            .set(BrokerContext.IDLE_STRATEGY, IdleStrategyKind.SPIN);

        assertEquals(mustYield, BrokerPlacement.mustYield(context, CoreLayout.of(choice, Cores.tryParse(allowed))));
    }

    @ParameterizedTest
    @CsvSource({"SHARED,1,2", "DEDICATED,5,4"})
    void shouldSpinWhereverEachThreadHasACoreOnUpTo128Cores(
        final ThreadingMode mode, final int threadCount, final int minOtherCores)
    {
        final PerigeeServerContext context = new PerigeeServerContext()
            .set(BrokerContext.THREADING, mode).set(BrokerContext.IDLE_STRATEGY, IdleStrategyKind.SPIN);
        assertThrows(PlacementException.class, () -> CoreLayout.of("auto", Cores.tryParse("0")));

        for (int last = 1; last < 128; last++)
        {
            final Cores machine = Cores.tryParse("0-" + last);
            for (int first = 0; first <= last; first++)
            {
                final CoreLayout layout = CoreLayout.of(0 == first ? "auto" : first + "-" + last, machine);
                final List<Cores> parts = new ArrayList<>(List.of(layout.others(), layout.clientCores()));
                IntStream.range(0, threadCount).mapToObj(layout::brokerCores).forEach(parts::add);
                final Cores used = Cores.tryParse(parts.stream().map(Cores::toString).collect(Collectors.joining(",")));
                final boolean areDisjoint = used.count() == parts.stream().mapToInt(Cores::count).sum();

                assertEquals(machine, Cores.tryParse(machine + "," + used), layout::toString);
                assertEquals(layout.hot().count() > threadCount, areDisjoint, layout::toString);
                assertEquals(areDisjoint && layout.others().count() >= minOtherCores,
                    !BrokerPlacement.mustYield(context, layout), layout::toString);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"0-1,0,use perigee.cores=0,0", "0-7,7,name other cores,3-6", "0-127,125,name other cores,126-127"})
    void shouldAdviseOtherCoresForAnInterruptThatCannotMove(
        final String allowed, final String interrupt, final String advice, final String advisedChoice)
    {
        final Cores machine = Cores.tryParse(allowed);
        final DiskInterrupts interrupts = new DiskInterrupts(List.of(), Cores.tryParse(interrupt));
        final String fix = FlusherPlacement.ofSyncFlush(CoreLayout.of("auto", machine), interrupts).fix();

        assertTrue(fix.contains(advice) && !fix.contains("/proc"), fix);
        assertEquals("", FlusherPlacement.ofSyncFlush(CoreLayout.of(advisedChoice, machine), interrupts).flaw());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "0-1|1|1|", "0-1|0-1|1|", "0-1|0|0|use perigee.cores=0 at", "0-1|5|0|write 1 to", "0-1||1|if sync flush",
        "0-2|2|0-1|write 0-1 to", "0-7|0-7|0-3|", "0-7|7|0-3|write 0-3 to", "0-7||0-3|if sync flush"})
    void shouldPutTheFlusherOnTheHotCoreOnlyWithoutSpareCores(
        final String allowed, final String interrupt, final String cores, final String fix)
    {
        final FlusherPlacement flusher = FlusherPlacement.ofSyncFlush(CoreLayout.of("auto", Cores.tryParse(allowed)),
            null == interrupt ? null : new DiskInterrupts(List.of("36"), Cores.tryParse(interrupt)));

        assertEquals(cores, flusher.cores().toString());
        assertTrue(null == fix ? flusher.flaw().isEmpty() : flusher.fix().startsWith(fix), flusher.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "1,NaN,true,one core", "1,0.5,true,0.50 cores", "64,1,true,1.00 cores", "2,NaN,true,", "64,2.5,true,",
        "3,NaN,false,", "64,8,false,"})
    void shouldWarnOnceAndNotSpinWithOneCoreOrLess(
        final int cores, final double quota, final boolean isShared, final String warning)
    {
        final CpuBudget budget = new CpuBudget(cores, quota, false);
        final PerigeeServerContext context =
            new PerigeeServerContext().set(BrokerContext.IDLE_STRATEGY, IdleStrategyKind.SPIN);
        final List<String> warnings = new ArrayList<>();

        BrokerPlacement.fit(context, budget, false, warnings::add);

        assertEquals(isShared, budget.areCoresShared());
        assertEquals(null == warning, IdleStrategyKind.SPIN == context.get(BrokerContext.IDLE_STRATEGY));
        assertEquals(null == warning ? 0 : 1, warnings.size());
        warnings.forEach((text) -> assertTrue(text.contains(warning), text));
    }

    @Test
    void shouldKeepTheFlusherOfAsyncFlushOffTheHotCore()
    {
        final CoreLayout layout = CoreLayout.of("auto", Cores.tryParse("0-1"));

        assertEquals(new FlusherPlacement(layout.others(), "", ""),
            FlusherPlacement.of(new PerigeeServerContext().set(BrokerContext.FLUSH_MODE, FlushMode.ASYNC), layout));
    }

    @Test
    void shouldPreferTheSettingOfTheBrokerToTheCommonOne()
    {
        try
        {
            System.setProperty("perigee.cores", "3");
            assertEquals("3", new PerigeeServerContext().get(PerigeeServerContext.CORES));
            assertEquals("off", new PerigeeServerContext().ignoreProperties().get(PerigeeServerContext.CORES));

            System.setProperty("perigee.broker.cores", "off");
            assertEquals("off", new PerigeeServerContext().get(PerigeeServerContext.CORES));
        }
        finally
        {
            System.clearProperty("perigee.cores");
            System.clearProperty("perigee.broker.cores");
        }
    }
}
