package io.perigee.server.command.bundle;

import io.perigee.server.terminal.ShutdownSignal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Exchanger;
import java.util.zip.ZipFile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

@Timeout(30)
class SupportBundleTest
{
    @Test
    void shouldWaitForStartedPartsTogether(@TempDir final Path directory) throws IOException
    {
        final Path file = directory.resolve("bundle.zip");
        final Exchanger<String> meeting = new Exchanger<>();
        try (SupportBundle bundle = new SupportBundle(file, List.of("sesame"), new ShutdownSignal()))
        {
            bundle.start("first", () -> meeting.exchange("no answer"));
            bundle.start("second", () ->
            {
                throw new IOException(meeting.exchange("open sesame"));
            });
            bundle.addStarted();

            assertEquals(List.of("missing second: no answer"), bundle.missing());
        }

        try (ZipFile zip = new ZipFile(file.toFile()))
        {
            assertEquals("open ***", new String(zip.getInputStream(zip.getEntry("first")).readAllBytes(), UTF_8));
        }
    }
}
