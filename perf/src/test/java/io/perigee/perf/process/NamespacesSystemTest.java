package io.perigee.perf.process;

import io.perigee.testkit.process.RunException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

@Tag("system")
@Timeout(60)
class NamespacesSystemTest
{
    private static final long ROUND_TRIP_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private Namespaces namespaces;

    @BeforeEach
    void create(@TempDir final Path directory)
    {
        assumeTrue(Files.isWritable(Path.of("/dev/net/tun")), "needs /dev/net/tun");
        try
        {
            namespaces = new Namespaces(directory, 2);
        }
        catch (final RunException ex)
        {
            abort("needs root and iproute2: " + ex.getMessage());
        }
    }

    @AfterEach
    void close()
    {
        if (null != namespaces)
        {
            namespaces.close();
        }
    }

    @Test
    void shouldDelayAnAnswerByTheRoundTrip()
    {
        namespaces.impair(ROUND_TRIP_NS, 0);

        final long startNs = System.nanoTime();
        assertEquals("refused", connect("30"));
        assertTrue(System.nanoTime() - startNs >= ROUND_TRIP_NS);
    }

    @Test
    void shouldLosePackets()
    {
        assertEquals("refused", connect("30"));

        namespaces.impair(0, 100);
        assertEquals("silent", connect("0.3"));
    }

    /** The other host has no server, so its kernel answers. */
    private String connect(final String seconds)
    {
        return namespaces.run(1, "bash", "-c", "case $(LC_ALL=C timeout " + seconds + " bash -c '< /dev/tcp/" +
            namespaces.host(2) + "/9' 2>&1) in *refused*) echo refused;; '') echo silent;; esac").strip();
    }
}
