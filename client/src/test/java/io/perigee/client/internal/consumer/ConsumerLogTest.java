package io.perigee.client.internal.consumer;

import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Filter;
import java.util.logging.Logger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ConsumerLogTest
{
    @Test
    void shouldLogTheFirstOfManyRefusedQueuesAndCountTheOthers()
    {
        final Logger logger = Logger.getLogger("io.perigee.client");
        final Filter former = logger.getFilter();
        final List<String> lines = new ArrayList<>();
        logger.setFilter((line) -> !line.getMessage().startsWith("group wide ") || !lines.add(line.getMessage()));
        try
        {
            final ConsumerLog log = new ConsumerLog("wide");
            for (int queueId = 4096; queueId < 10_000; queueId++)
            {
                log.onQueueRefused(new MessageQueue("ticks", "b0", queueId), ErrorCode.LIMIT_REACHED, "");
            }
            log.reportTotals();
            log.reportTotals();
        }
        finally
        {
            logger.setFilter(former);
        }

        assertEquals(2, lines.size(), lines::toString);
        assertTrue(lines.get(0).contains("cannot read queue 4096 of ticks at b0"), lines.get(0));
        assertTrue(lines.get(1).contains("cannot read 5904 queues of ticks at b0"), lines.get(1));
    }
}
