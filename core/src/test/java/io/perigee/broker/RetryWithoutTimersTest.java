package io.perigee.broker;

import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The same retries in a log whose record version has no timers. */
class RetryWithoutTimersTest extends RetryTest
{
    private static final int VERSION = 3;

    @Override
    int maxRecordVersion()
    {
        return VERSION;
    }

    @Test
    void shouldLeaveRoomForOtherGroupsAndDeadLetters()
    {
        final int groupId = join();
        long position = send("one");
        while (ErrorCode.OK == sendBack(groupId, TOPIC, position, NEXT_LEVEL, RETRIES))
        {
            position = send("next");
        }

        assertEquals(ErrorCode.OK, sendBack(groupId, TOPIC, position, DEAD_LETTER, RETRIES));
        assertEquals(ErrorCode.OK, sendBack(join("risk"), TOPIC, position, NEXT_LEVEL, RETRIES));
    }

    @Nested
    class ClockSteps extends ClockStepTest
    {
        @Override
        int maxRecordVersion()
        {
            return VERSION;
        }
    }
}
