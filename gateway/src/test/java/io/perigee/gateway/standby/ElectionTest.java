package io.perigee.gateway.standby;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ElectionTest
{
    @ParameterizedTest
    @CsvSource({
        "10.0.0.1:1, 10.0.0.2:2, true", "127.0.0.1:1, 127.0.0.1:2, true", "127.0.0.1:1, 10.0.0.2:2, true",
        "10.0.0.1:1, 127.0.0.1:2, false", "10.0.0.1:1, localhost:2, false", "[fd00::1]:1, [0:0:0:0:0:0:0:1]:2, false" })
    void shouldStandByOnlyForGatewayThatItsClientsReach(final String own, final String elected, final boolean standsBy)
    {
        assertEquals(standsBy ? elected : own, Election.choose(own, elected));
    }
}
