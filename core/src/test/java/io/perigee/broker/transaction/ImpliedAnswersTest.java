package io.perigee.broker.transaction;

import org.agrona.collections.LongArrayList;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ImpliedAnswersTest
{
    private static final int SESSION_COUNT = 2000;
    private static final int ROOM = 64;

    @Test
    void shouldCountTheChecksOfAsManySessionsAsTheBrokerAllows()
    {
        final ImpliedAnswers implied = new ImpliedAnswers(SESSION_COUNT);
        final LongArrayList answered = new LongArrayList();
        for (int round = 0; round < 2; round++)
        {
            for (int sessionId = 1; sessionId <= SESSION_COUNT; sessionId++)
            {
                implied.onQuery(sessionId, ROOM, answered::addLong);
                implied.onCheck(sessionId, sessionId);
            }
        }

        assertEquals(SESSION_COUNT, answered.size());
    }
}
