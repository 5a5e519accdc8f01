package io.perigee.gateway.produce;

import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

class BatchSendTest
{
    private final int[] lengths = { 100, 100, 100, 100 };

    @Test
    void shouldNameOnlyTheCertainPositionsAroundTheEndOfASegment()
    {
        assertEquals(List.of(800L, 900L, 1024L, 1124L), BatchSend.positions(800, lengths, 1024, ErrorCode.OK));
        assertEquals(
            List.of(800L, 900L, 1000L, 1100L), BatchSend.positions(800, lengths, 1024, ErrorCode.MESSAGE_NOT_FOUND));
        assertEquals(List.of(800L, 900L), BatchSend.positions(800, lengths, 1024, ErrorCode.OUTCOME_UNKNOWN));
        assertEquals(List.of(1000L), BatchSend.positions(1000, lengths, 1024, ErrorCode.BROKER_UNREACHABLE));
    }
}
