package io.perigee.client.internal.classic.producer;

import io.perigee.client.producer.TransactionMQProducer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(30)
class CheckCallsTest
{
    @Test
    void shouldWarnOfAHangingCheckAndRunTheOthersOnce() throws InterruptedException
    {
        final AtomicLong nowNs = new AtomicLong();
        final List<String> warnings = new ArrayList<>();
        final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
        final CompletableFuture<Void> released = new CompletableFuture<>();
        final CheckCalls checks =
            new CheckCalls(new TransactionMQProducer(), () -> nowNs.addAndGet(1000), warnings::add);
        try
        {
            checks.add("b0", 1, 100, () ->
            {
                calls.add("hangs");
                released.join();
            });
            assertEquals("hangs", calls.take());
            checks.add("b0", 1, 100, () -> calls.add("repeats the running one"));
            checks.add("b0", 2, 100, () -> calls.add("second"));
            checks.add("b0", 2, 100, () -> calls.add("repeats the waiting one"));
            assertEquals(1999, checks.room());

            nowNs.addAndGet(CheckCalls.HANG_NS);
            checks.watch();
            checks.add("b0", 1, 100, () -> calls.add("first again"));

            assertEquals(List.of("second", "first again"), List.of(calls.take(), calls.take()));
            assertEquals(1, warnings.size());
            assertTrue(warnings.get(0).contains("0000000000000001 at broker b0"), warnings.get(0));
        }
        finally
        {
            released.complete(null);
            checks.close();
        }
    }
}
