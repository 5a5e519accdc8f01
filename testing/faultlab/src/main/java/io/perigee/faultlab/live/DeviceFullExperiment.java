package io.perigee.faultlab.live;

import io.perigee.faultlab.load.LoadSetup;
import io.perigee.faultlab.process.DiskFiller;
import io.perigee.faultlab.process.LoopImage;
import io.perigee.faultlab.process.MountNamespace;
import io.perigee.process.RunException;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Each run has its own file system, because only fsck shows the data that ext4 has kept after such an error.
 * <pre>
 *   broker ─► page cache ─► ext4 ─► loop device ─► image, sparse ─► tmpfs, full
 * </pre>
 */
final class DeviceFullExperiment extends LifeExperiment
{
    static final String FILE_SYSTEM = "ext4";
    private static final List<String> FAILURE_CODES = List.of("PG-3004", "PG-3003");
    private static final int BACKING_MIB = 128;
    private static final int MAX_LOAD_MS = 1_000;
    private static final Duration END_TIMEOUT = Duration.ofSeconds(45);

    private MountNamespace namespace;
    private LoopImage image;
    private DiskFiller filler;

    DeviceFullExperiment(final long seed)
    {
        super("eio-device", 1, seed);
    }

    @Override
    void begin(final long lifeNumber, final RandomGenerator random) throws IOException
    {
        namespace = new MountNamespace();
        final Path backing = Files.createDirectory(directory().resolve("backing"));
        final Path mountPoint = Files.createDirectory(directory().resolve("mount"));
        namespace.run("mount", "-t", "tmpfs", "-o", "mode=0700,size=" + BACKING_MIB + "m", "perigee-faultlab",
            backing.toString());
        filler = new DiskFiller(namespace.outside(backing).resolve("filler"));
        image = new LoopImage(namespace, backing.resolve("image"), namespace.outside(backing).resolve("image"),
            mountPoint, FILE_SYSTEM);
        image.mount();
        live(BrokerChoice.settings(mountPoint.resolve("data"), random)
            .option("--flush", "sync")
            .prefix(namespace.prefix()), LoadSetup.ALL, channel(random));
        life().start(false);
        life().awaitReady(false);
    }

    @Override
    void cycle(final RandomGenerator random)
    {
        awaitStored();
        load(random, MAX_LOAD_MS);
        life().broker().checkAlive();
        filler.fill();
        if (!life().drive(true, END_TIMEOUT, BrokerLife.nowAndThen(() -> !life().broker().isAlive())))
        {
            throw new RunException("the broker still runs " + END_TIMEOUT.toSeconds() +
                " s after its device began to fail" + life().broker().tail());
        }
        life().broker().checkNoFault();
        final int exitCode = life().broker().awaitExit(Duration.ofSeconds(1));
        final String code = failureOf(life().broker().lines());
        if (0 == exitCode || null == code)
        {
            throw new RunException("the broker ended with " + exitCode +
                ", but not with an error of its device" + life().broker().tail());
        }
        count("ended with " + exitCode + " and " + code);

        filler.free();
        image.unmount();
        image.mount();
        startAndCheck(random);
    }

    /** The error code of a broker whose storage has failed or is full; null without one. */
    static String failureOf(final List<String> lines)
    {
        return FAILURE_CODES.stream()
            .filter((code) -> lines.stream().anyMatch((line) -> line.contains(code))).findFirst().orElse(null);
    }

    @Override
    void release()
    {
        CloseHelper.quietClose(namespace);
        namespace = null;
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
