package io.perigee.protocol;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ErrorKindTest
{
    @Test
    void shouldNotStopAClientAtATemporaryError()
    {
        for (final ErrorCode code : ErrorCode.values())
        {
            assertFalse(code.kind().isTemporary() && code.kind().stopsClient(), code.name());
        }
        assertTrue(ErrorCode.CREDENTIALS_EXPIRED.kind().isTemporary());
        assertTrue(ErrorKind.FINAL.stopsClient());
    }
}
