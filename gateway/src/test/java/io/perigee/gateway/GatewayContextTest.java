package io.perigee.gateway;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class GatewayContextTest
{
    @Test
    void shouldRequireErrorHandler()
    {
        assertEquals("errorHandler must be set",
            assertThrows(IllegalArgumentException.class, new GatewayContext()::conclude).getMessage());
    }
}
