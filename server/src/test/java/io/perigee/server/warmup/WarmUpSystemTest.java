package io.perigee.server.warmup;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.server.PerigeeServerContext;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(90)
class WarmUpSystemTest
{
    private final List<String> warnings = new ArrayList<>();
    private final PerigeeServerContext real = new PerigeeServerContext()
        .set(PerigeeServerContext.WARM_UP, TimeUnit.SECONDS.toNanos(30)).warningHandler(warnings::add);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"0, ''", "7, ''", "0, real.pem"})
    void shouldDeliverMessagesWithoutTheSettingsOfTheRealServerAndLeaveNothing(final int memberId, final String pem)
    {
        final Properties before = (Properties)System.getProperties().clone();
        try
        {
            System.setProperty(JournalContext.DIRECTORY.name(), directory.resolve("data").toString());
            System.setProperty(MediaDriverContext.DIRECTORY.name(), directory.resolve("driver").toString());
            System.setProperty(BrokerContext.REQUIRED_SLAVES.name(), "2");

            System.setProperty(PerigeeServerContext.CREDENTIALS.name(), pem);
            System.setProperty(AeronClientContext.CREDENTIALS.name(), "client.pem");
            real.set(BrokerContext.MEMBER_ID, memberId);
            assertTrue(new WarmUp(real, directory, () -> false).runOnce() > 300);
        }
        finally
        {
            System.setProperties(before);
        }

        assertEquals(List.of(), warnings);
        assertEquals(List.of(), List.of(directory.toFile().list()));
    }

    @Test
    void shouldEndWhenCancelledAndDeleteOnlyAbandonedDirectories() throws IOException
    {
        final Path starting = Files.createTempDirectory(directory, ScratchDirectory.PREFIX);
        Files.createFile(
            Files.createTempDirectory(directory, ScratchDirectory.PREFIX).resolve(ScratchDirectory.LOCK_FILE));

        assertEquals(0, new WarmUp(real.set(BrokerContext.MEMBER_ID, 1), directory, () -> true).runOnce());

        assertEquals(List.of(starting.toFile()), List.of(directory.toFile().listFiles()));
    }

    @Test
    void shouldEndAndSaySoWhileRealMessagesFlow()
    {
        final AtomicLong realMessages = new AtomicLong();
        final long stored = new WarmUp(real.noticeHandler(warnings::add), directory, () -> false)
            .run(realMessages::incrementAndGet);

        assertTrue(stored < 3000, () -> "more than one round has passed: " + stored);
        assertEquals(List.of("the warm-up has ended early, so that it does not delay real messages"), warnings);
    }

    @Test
    void shouldWarnIfNoMessageHasPassed()
    {
        assertEquals(0, new WarmUp(real.set(PerigeeServerContext.WARM_UP, 1L), directory, () -> false).runOnce());
        assertTrue(warnings.get(0).contains("no message has passed within 1ns"), warnings.toString());
    }

    @Test
    void shouldOnlyWarnWithoutADirectoryUnlessItIsOff()
    {
        final WarmUp warmUp = new WarmUp(real, directory.resolve("missing"), () -> false);
        assertEquals(0, warmUp.runOnce());
        real.set(PerigeeServerContext.WARM_UP, 0L);
        assertEquals(0, warmUp.runOnce());

        assertEquals(1, warnings.size());
        assertTrue(warnings.get(0).contains("missing (java.io.tmpdir). Remove that cause, or set perigee.broker.warm"));
    }
}
