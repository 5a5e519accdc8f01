package io.perigee.broker.simulation;

import io.perigee.sim.Seeds;
import org.junit.jupiter.api.Test;

class LastValueSimulationTest
{
    @Test
    void shouldKeepLastValuesUnderFaults()
    {
        SeedRunner.run(LastValueSimulationTest.class, Seeds.all(Seeds.count(24, 600)), LastValueRun::new);
    }
}
