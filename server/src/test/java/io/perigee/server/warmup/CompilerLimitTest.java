package io.perigee.server.warmup;

import io.perigee.broker.config.BrokerContext;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.server.Compilation;
import io.perigee.server.PerigeeServerContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class CompilerLimitTest
{
    @ParameterizedTest
    @CsvSource({
        "AUTO,    1, 4,  SHARED,    YIELD, true",
        "AUTO,    1, 5,  SHARED,    YIELD, false",
        "AUTO,    0, 2,  SHARED,    YIELD, false",
        "AUTO,    1, 2,  DEDICATED, YIELD, false",
        "AUTO,    1, 2,  SHARED,    SPIN,  false",
        "FULL,    1, 2,  SHARED,    YIELD, false",
        "LIMITED, 0, 64, DEDICATED, SPIN,  true",
    })
    void shouldLimitOnlyAMemberWithoutCoresToSpareUnlessItIsTold(
        final Compilation compilation,
        final int memberId,
        final int cores,
        final ThreadingMode threading,
        final IdleStrategyKind idle,
        final boolean isWanted)
    {
        assertEquals(isWanted, CompilerLimit.isWanted(new PerigeeServerContext()
            .set(PerigeeServerContext.COMPILATION, compilation)
            .set(BrokerContext.MEMBER_ID, memberId)
            .set(BrokerContext.THREADING, threading)
            .set(BrokerContext.IDLE_STRATEGY, idle), cores));
    }
}
