package io.perigee.faultlab.live;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.QueueOffsets;
import io.perigee.faultlab.load.LoadClient;
import io.perigee.faultlab.load.LoadSetup;
import io.perigee.faultlab.process.BrokerFootprint;
import io.perigee.process.RunException;
import io.perigee.transport.aeron.ChannelPreference;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Each run sends datagrams to its own broker.
 */
final class HostileExperiment extends LifeExperiment
{
    /** Aeron keeps a stream for two timeouts of ten seconds, and its mappings for ten more. */
    private static final Duration RETURN_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration SEND_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration LOOK_INTERVAL = Duration.ofMillis(500);
    private static final long MIN_PAUSE_NS = 1_000_000_000;
    private static final long MAX_TAKEN_KIB = 16 * 1024;
    private static final long MAX_MORE_KIB = 64;
    private static final long MAX_LOG_GROWTH = 16 * 1024;

    private static final List<String> REFUSALS =
        List.of("datagrams refused", "Invalid packets", "nameserver invalid datagrams");

    private final int frames;
    private final boolean isRegistered;

    HostileExperiment(final long seed, final int frames, final boolean isRegistered)
    {
        super("hostile", 1, seed);
        this.frames = frames;
        this.isRegistered = isRegistered;
    }

    @Override
    void begin(final long lifeNumber, final RandomGenerator random)
    {
        live(
            BrokerChoice.settings(directory().resolve("data"), random).option("--flush", BrokerChoice.flush(random)),
            LoadSetup.ALL, ChannelPreference.IPC, ChannelPreference.UDP);
        life().start(false);
        life().awaitReady(false);
    }

    @Override
    void cycle(final RandomGenerator random) throws IOException
    {
        awaitStored();
        if (!life().drive(true, BrokerLife.SETTLE_TIMEOUT, life().load()::isConnected))
        {
            throw new RunException("not all clients are connected after " + BrokerLife.SETTLE_TIMEOUT);
        }
        final BrokerFootprint before = life().broker().footprint();
        final long logLength = logLength();
        final long lostBefore = sessionsLost();
        final long pauseNs;
        try (HostileSender sender = new HostileSender(random, life().settings().port(), frames, isRegistered))
        {
            if (!life().drive(true, SEND_TIMEOUT, sender::send))
            {
                throw new RunException("the datagrams were not sent within " + SEND_TIMEOUT.toSeconds() + " s");
            }
            sender.kinds().forEach(this::add);
            pauseNs = sender.longestPauseNs();
        }
        final long takenKib = life().broker().footprint().sharedMemoryKib() - before.sharedMemoryKib();
        add("KiB of shared memory taken by datagrams, in sum", takenKib);
        if (takenKib > MAX_TAKEN_KIB)
        {
            throw new RunException("the datagrams took " + takenKib + " KiB of shared memory");
        }
        awaitStored();
        add("datagrams counted as invalid by the broker", life().broker().counters(REFUSALS));
        check();
        if (sessionsLost() != lostBefore)
        {
            if (Math.max(pauseNs, life().broker().longestPauseNs()) < MIN_PAUSE_NS)
            {
                throw new RunException("an innocent client lost its session");
            }
            count("runs with lost sessions after a pause of the machine of a second");
        }

        awaitReturnTo(before);
        final long growth = logLength() - logLength;
        add("bytes added to server.log", growth);
        if (growth > MAX_LOG_GROWTH)
        {
            throw new RunException("server.log has grown by " + growth + " bytes");
        }
        checkNewClient();
    }

    private long sessionsLost()
    {
        return counted("consumers disconnected") + counted("sends with unknown outcome");
    }

    private void awaitReturnTo(final BrokerFootprint before)
    {
        final long startNs = System.nanoTime();
        BrokerFootprint now = life().broker().footprint();
        while (!now.isBackAt(before, MAX_MORE_KIB))
        {
            if (System.nanoTime() - startNs > RETURN_TIMEOUT.toNanos())
            {
                throw new RunException(
                    "the broker has not released all resources: before " + before + ", now " + now);
            }
            life().drive(false, LOOK_INTERVAL, () -> false);
            now = life().broker().footprint();
        }
        life().broker().checkAlive();
        add("ms until all resources were released, in sum", (System.nanoTime() - startNs) / 1_000_000);
    }

    private void checkNewClient()
    {
        try (PerigeeClient client = life().settings().connect(ChannelPreference.AUTO); Admin admin = client.admin())
        {
            final long count = LoadClient.ends(admin).stream().mapToLong(QueueOffsets::maxOffset).sum();
            if (count < life().load().storedCount())
            {
                throw new RunException("a new client reads fewer messages than were stored");
            }
        }
    }

    private long logLength() throws IOException
    {
        return Files.size(life().settings().directory().resolve("logs/server.log"));
    }
}
