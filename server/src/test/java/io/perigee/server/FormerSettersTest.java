package io.perigee.server;

import io.perigee.broker.BrokerContext;
import io.perigee.journal.JournalContext;
import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

@SuppressWarnings("deprecation")
class FormerSettersTest
{
    private final JournalContext journal = new JournalContext();

    @Test
    void shouldUseTheNearestValueForOneThatWasOnceAllowed()
    {
        journal.retention().timeNs(Long.MAX_VALUE).intervalNs(Long.MAX_VALUE);
        journal.scrubIntervalNs(Long.MAX_VALUE).conclude();
        assertEquals(TimeUnit.HOURS.toNanos(1_000_000), journal.get(JournalContext.RETENTION_TIME));

        assertEquals(65_535, new BrokerContext().limits().maxAttributesLengthBytes(128 * 1024)
            .maxAttributesLengthBytes());
    }

    @Test
    void shouldRefuseQueueFilesThatEndWithinAPage()
    {
        assertThrows(IllegalArgumentException.class, () -> journal.indexes().consumeQueueFileEntries(1001));
    }
}
