package io.perigee.faultlab.live;

import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.faultlab.process.DiskFiller;
import io.perigee.faultlab.process.MountNamespace;
import io.perigee.process.RunException;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Each run fills the file system and frees it again; some kill the broker while it is full.
 */
final class EnospcExperiment extends LifeExperiment
{
    private static final int CYCLES_PER_LIFE = 5;
    private static final int SIZE_MIB = 96;
    private static final int MAX_LOAD_MS = 600;
    private static final int KILLED_PERCENT = 35;
    private static final int STORED_AGAIN = 200;
    private static final Duration REFUSAL_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration RESUME_TIMEOUT = Duration.ofSeconds(10);
    private static final String FULL_CODE = "PG-3003";

    private MountNamespace namespace;
    private DiskFiller filler;

    EnospcExperiment(final long seed)
    {
        super("enospc", CYCLES_PER_LIFE, seed);
    }

    @Override
    void begin(final long lifeNumber, final RandomGenerator random) throws IOException
    {
        namespace = new MountNamespace();
        final Path mountPoint = Files.createDirectory(directory().resolve("mount"));
        namespace.run("mount", "-t", "tmpfs", "-o", "mode=0700,size=" + SIZE_MIB + "m", "perigee-faultlab",
            mountPoint.toString());
        filler = new DiskFiller(namespace.outside(mountPoint).resolve("filler"));
        final BrokerSettings settings = BrokerChoice.settings(mountPoint.resolve("data"), random)
            .option("--flush", BrokerChoice.flush(random))
            .prefix(namespace.prefix());
        live(settings, 0, channel(random));
        life().start(false);
        life().awaitReady(false);
    }

    @Override
    void cycle(final RandomGenerator random)
    {
        awaitStored();
        load(random, MAX_LOAD_MS);
        fill();
        load(random, MAX_LOAD_MS);
        life().broker().checkAlive();
        if (BrokerChoice.chance(random, KILLED_PERCENT))
        {
            killWhileFull();
        }
        else
        {
            // Old and new consumers receive all messages while the disk is full.
            check();
            filler.free();
        }

        final long stored = life().load().storedCount();
        final long freedNs = System.nanoTime();
        if (!life().drive(true, RESUME_TIMEOUT, () -> life().load().storedCount() >= stored + STORED_AGAIN))
        {
            throw new RunException("nothing is stored " + RESUME_TIMEOUT.toSeconds() + " s after space was freed: " +
                (life().load().storedCount() - stored) + " messages");
        }
        add("ms until messages were stored again, in sum", (System.nanoTime() - freedNs) / 1_000_000);
        check();
    }

    @Override
    void release()
    {
        CloseHelper.quietClose(namespace);
        namespace = null;
    }

    /** Fill the disk, again and again, until the broker refuses messages. */
    private void fill()
    {
        final long refused = life().load().refusedAsFull();
        add("bytes taken", filler.fill());
        final boolean isRefused = life().drive(true, REFUSAL_TIMEOUT, BrokerLife.nowAndThen(() ->
        {
            add("bytes taken", filler.fill());
            return life().load().refusedAsFull() > refused || !life().broker().isAlive();
        }));
        life().broker().checkAlive();
        if (!isRefused)
        {
            throw new RunException("messages were not refused with STORAGE_FULL within " +
                REFUSAL_TIMEOUT.toSeconds() + " s, although the disk is full");
        }
        count("times full");
    }

    /** A start on a full disk succeeds or is refused, and damages nothing. */
    private void killWhileFull()
    {
        life().broker().kill();
        life().start(false);
        life().drive(true, BrokerLife.START_TIMEOUT, BrokerLife.nowAndThen(
            () -> life().broker().isReady() || !life().broker().isAlive()));
        life().broker().checkNoFault();
        if (life().broker().isReady())
        {
            count("started on a full disk");
            filler.free();
            return;
        }

        if (life().broker().isAlive() || !life().broker().hasPrinted(FULL_CODE))
        {
            throw new RunException("a start on a full disk failed with another error" +
                life().broker().tail());
        }
        count("not started on a full disk");
        filler.free();
        life().start(false);
        life().awaitReady(true);
    }

    @Override
    String circumstances()
    {
        if (null != namespace)
        {
            namespace.rescue(directory().resolve("mount"), directory().resolve("rescued"));
        }
        return "";
    }
}
