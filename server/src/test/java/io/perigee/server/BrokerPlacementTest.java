package io.perigee.server;

import io.perigee.broker.config.BrokerContext;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.transport.thread.CoreLayout;
import io.perigee.transport.thread.Cores;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class BrokerPlacementTest
{
    @ParameterizedTest
    @CsvSource({
        "auto,0-1,SHARED,true", "1,0-1,SHARED,true", "auto,0-2,SHARED,true", "2,0-2,SHARED,false",
        "auto,0-3,SHARED,false", "auto,0-15,DEDICATED,true", "11-15,0-15,DEDICATED,false"})
    void shouldSpinOnlyOnCoresThatAreNotShared(
        final String choice, final String allowed, final ThreadingMode mode, final boolean mustYield)
    {
        final PerigeeServerContext context = new PerigeeServerContext()
            .set(PerigeeServerContext.CORES, choice)
            .set(BrokerContext.THREADING, mode)
            .set(BrokerContext.IDLE_STRATEGY, IdleStrategyKind.SPIN);

        assertEquals(mustYield, BrokerPlacement.mustYield(context, CoreLayout.of(choice, Cores.tryParse(allowed))));
    }
}
