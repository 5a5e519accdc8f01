package io.perigee.perf.scenario;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LoadSettingsTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldReadBackWrittenSettings()
    {
        final Path file = directory.resolve("load.properties");
        new LoadSettings()
            .with(LoadKey.WORKLOAD, Workload.ACK)
            .with(LoadKey.CARRIER, Carrier.UDP)
            .with(LoadKey.RATE, 50_000L)
            .with(LoadKey.SIZE_BYTES, 100)
            .with(LoadKey.DURATION_NS, 20_000_000_000L)
            .with(LoadKey.SINGLE_JVM, true)
            .with(LoadKey.NAMESERVER, "127.0.0.1:9876")
            .with(LoadKey.DATA_DIRECTORY, directory)
            .write(file);

        final LoadSettings settings = LoadSettings.read(file);
        assertEquals(Workload.ACK, settings.get(LoadKey.WORKLOAD));
        assertEquals(Carrier.UDP, settings.get(LoadKey.CARRIER));
        assertEquals(50_000, settings.get(LoadKey.RATE));
        assertEquals(100, settings.get(LoadKey.SIZE_BYTES));
        assertEquals(20_000_000_000L, settings.get(LoadKey.DURATION_NS));
        assertTrue(settings.has(LoadKey.SINGLE_JVM));
        assertEquals("127.0.0.1:9876", settings.get(LoadKey.NAMESERVER));
        assertEquals(directory, settings.get(LoadKey.DATA_DIRECTORY));
        assertEquals(0, settings.get(LoadKey.MESSAGES));
    }

    @Test
    void shouldNotShareChangesWithACopy()
    {
        final LoadSettings settings = new LoadSettings().with(LoadKey.WORKLOAD, Workload.E2E)
            .with(LoadKey.CARRIER, Carrier.IPC).with(LoadKey.RATE, 1L);
        settings.copy().with(LoadKey.RATE, 2L);

        assertEquals(1, settings.get(LoadKey.RATE));
        assertFalse(settings.has(LoadKey.EPSILON));
        assertEquals("ipc", settings.toJson().path("transport").asString());
    }
}
