package io.perigee.client.internal.classic.consumer;

import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.logging.Filter;
import java.util.logging.Logger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ConsumerLogTest
{
    @Test
    void shouldLogTheFirstOfManyRefusedQueuesAndCountTheOthers()
    {
        final List<String> lines = linesOf((log) ->
        {
            for (int queueId = 4096; queueId < 10_000; queueId++)
            {
                log.onQueueRefused(new MessageQueue("ticks", "b0", queueId), ErrorCode.LIMIT_REACHED, "");
            }
            log.reportTotals();
            log.reportTotals();
        });

        assertEquals(2, lines.size(), lines::toString);
        assertTrue(lines.get(0).contains("cannot read queue 4096 of ticks at b0"), lines.get(0));
        assertTrue(lines.get(1).contains("cannot read 5904 queues of ticks at b0"), lines.get(1));
    }

    @Test
    void shouldBlameTheNetworkForASlowStartOnlyIfTheBrokerIsSilent()
    {
        final List<String> lines = linesOf((log) ->
        {
            log.onNotConnected("b0", ErrorCode.OK, "");
            log.onNotConnected("b0", ErrorCode.OK, "at 10.0.0.1:9000");
        });

        assertTrue(lines.get(0).contains("continues in the background"), lines.get(0));
        assertTrue(lines.get(1).contains(ErrorCode.BROKER_UNREACHABLE.label()), lines.get(1));
    }

    @Test
    void shouldNameTheBrokerOfALostConnection()
    {
        final List<String> lines = linesOf((log) ->
        {
            log.onConnected("b2");
            log.onDisconnected(ErrorCode.SHUTTING_DOWN, "");
            log.onConnected("b2");
        });

        assertEquals(List.of(
            "group wide is disconnected from b2 and reconnects: the broker is shutting down (PG-5001).",
            "group wide is connected to b2 again"), lines);
    }

    private static List<String> linesOf(final Consumer<ConsumerLog> events)
    {
        final Logger logger = Logger.getLogger("io.perigee.client");
        final Filter former = logger.getFilter();
        final List<String> lines = new ArrayList<>();
        logger.setFilter((line) -> !line.getMessage().startsWith("group wide ") || !lines.add(line.getMessage()));
        try
        {
            events.accept(new ConsumerLog("wide"));
        }
        finally
        {
            logger.setFilter(former);
        }
        return lines;
    }
}
