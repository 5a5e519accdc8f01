package io.perigee.server.command.message;

import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SubscriptionReporterTest
{
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final SubscriptionReporter reporter = new SubscriptionReporter(new PrintStream(err, true), "b1: ");

    @Test
    void shouldReportADamagedMessage()
    {
        reporter.onMessageDamaged("orders", 2, 7, 976, "commitlog/0");

        assertEquals("b1: orders/2 skips offset 7: PG-2106 the message is damaged at position 976 in commitlog/0; " +
            "restore that file from a backup", err.toString().strip());
        assertTrue(reporter.hasSkipped());
    }

    @Test
    void shouldNameTheCauseIfTheExplanationDoesNot()
    {
        reporter.onConnected();
        reporter.onStale(ErrorCode.TOPIC_NOT_READABLE, "");
        reporter.onDisconnected(ErrorCode.TOPIC_NOT_FOUND, "prices");

        assertEquals(List.of(
            "b1: new messages may be missing: PG-1017 the topic may not be read",
            "b1: connection lost, connecting again: PG-1004 the topic does not exist: prices"),
            err.toString().lines().toList());
    }

    @Test
    void shouldReportEachReasonOfALossOnce()
    {
        reporter.onDisconnected(ErrorCode.BROKER_UNREACHABLE, "");
        reporter.onConnected();
        for (int i = 0; i < 2; i++)
        {
            reporter.onDisconnected(ErrorCode.SESSION_EXPIRED, "silent");
            reporter.onDisconnected(ErrorCode.BROKER_UNREACHABLE, "gone");
            reporter.onDisconnected(ErrorCode.BROKER_UNREACHABLE, "gone");
            reporter.onConnected();
        }

        final List<String> loss = List.of(
            "b1: connection lost, connecting again: PG-2005 the session was silent for too long: silent",
            "b1: connection lost, connecting again: PG-1002 the broker did not answer: gone",
            "b1: connected again");
        assertEquals(loss, err.toString().lines().limit(3).toList());
        assertEquals(loss, err.toString().lines().skip(3).toList());
    }
}
