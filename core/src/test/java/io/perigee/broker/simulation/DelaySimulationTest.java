package io.perigee.broker.simulation;

import io.perigee.sim.Seeds;
import org.junit.jupiter.api.Test;

class DelaySimulationTest
{
    @Test
    void shouldDeliverEachDelayedMessageOnceAndNotEarlyUnderFaults()
    {
        SeedRunner.run(DelaySimulationTest.class, Seeds.all(Seeds.count(8, 200)), DelayRun::new);
    }
}
