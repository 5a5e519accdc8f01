package io.perigee.perf.process;

import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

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
        namespaces.impair(Impairment.distant(ROUND_TRIP_NS, 0));

        final long startNs = System.nanoTime();
        assertEquals("refused", connect("30"));
        assertTrue(System.nanoTime() - startNs >= ROUND_TRIP_NS);
    }

    @Test
    void shouldLosePackets()
    {
        assertEquals("refused", connect("30"));

        namespaces.impair(Impairment.distant(0, 100));
        assertEquals("silent", connect("0.3"));
    }

    @Test
    void shouldChangeTheLongestDatagramThatPasses()
    {
        namespaces.impair(Impairment.NONE);
        assertTrue(passes(1_408));

        namespaces.impair(new Impairment(0, 0, 0, 0, 0, 0, 0, 0, 1_300));
        assertEquals(List.of(true, false), List.of(passes(1_272), passes(1_273)));

        namespaces.impair(new Impairment(0, 0, 0, 0, 0, 0, 0, 1_420, 0));
        assertEquals(List.of(true, false), List.of(passes(1_392), passes(1_408)));

        namespaces.impair(new Impairment(0, 0, 0, 0, 0, 0, 0, 9_000, 0));
        assertTrue(passes(8_972));
    }

    /** Sends one datagram, and waits until the router has dropped it or passed it on in one piece. */
    private boolean passes(final int length)
    {
        namespaces.run(1, "bash", "-c", "dd if=/dev/zero bs=" + length + " count=1 > /dev/udp/" + namespaces.host(2) +
            "/9");
        final List<PacketCounts> counts = new ArrayList<>();
        final BooleanSupplier hasPassed = () -> counts.stream().anyMatch((each) -> length + 28 == each.longestBytes());
        // An interface that is too narrow sends two fragments.
        final long dropCount = length + 28 > Integer.parseInt(mtuOfFirstHost()) ? 2 : 1;
        assertTrue(Deadline.after(Duration.ofSeconds(30)).await(() -> counts.add(namespaces.takeCounts()) &&
            (hasPassed.getAsBoolean() || dropCount == counts.stream().mapToLong(PacketCounts::tooLong).sum())));
        return hasPassed.getAsBoolean();
    }

    private String mtuOfFirstHost()
    {
        return namespaces.run(1, "ip", "link", "show", "type", "veth").replaceAll("(?s).* mtu (\\d+) .*", "$1");
    }

    /** The other host has no server, so its kernel answers. */
    private String connect(final String seconds)
    {
        return namespaces.run(1, "bash", "-c", "case $(LC_ALL=C timeout " + seconds + " bash -c '< /dev/tcp/" +
            namespaces.host(2) + "/9' 2>&1) in *refused*) echo refused;; '') echo silent;; esac").strip();
    }
}
