package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.simulation.ReplicaSet;
import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.journal.inspect.BackupReport;
import io.perigee.journal.inspect.InspectionListener;
import io.perigee.journal.inspect.JournalBackup;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.server.SimulatedServer;

import java.nio.file.Path;

/** A backup of a running broker later replaces its directory. */
final class Restore extends Fault
{
    private static final Path BACKUP = Path.of("/sim/backup");

    private boolean isPending;
    private boolean hasRestored;

    Restore(final Scene scene)
    {
        super(scene);
        if (cluster.set instanceof ReplicaSet pair)
        {
            world.operator.process.repeat(500, () -> pair.slaves().forEach(this::emptyIfDiverged));
        }
    }

    @Override
    public boolean inject()
    {
        final SimulatedReplica replica = cluster.set instanceof ReplicaSet pair ? pair.master : drawReplica();
        // The backup of a former master is no backup of the current log.
        if (isPending || !replica.isReady() || scene.has(FaultKind.PROMOTION))
        {
            return false;
        }
        final SimulatedStorageIo source = replica.storage.copy();
        source.capacityBytes(Long.MAX_VALUE);
        final long forcedPosition = replica.durablePosition();
        final BackupReport report =
            new JournalBackup(source, SimulatedServer.DIRECTORY, BACKUP, InspectionListener.NONE).run();
        if (!report.verification().isWhole())
        {
            world.checker.require(scene.has(FaultKind.DAMAGE), Verdict.LOST, () -> "the backup is damaged: " + report);
            return false;
        }

        isPending = true;
        final Runnable restore = () ->
        {
            world.note(() -> "RESTORE of " + replica.address() + " to " + report.endPosition());
            isPending = false;
            hasRestored = true;
            replica.die(false, drawDurationNs());
            replica.storage = source.copyDirectory(BACKUP, SimulatedServer.DIRECTORY);
            cluster.observer(replica).mayLoseFrom(forcedPosition);
        };
        scene.later(random.nextBoolean() ? restore : () -> scene.later(restore));
        return true;
    }

    /** A slave that has more of the log than the backup stops, and needs an empty directory. */
    private void emptyIfDiverged(final SimulatedReplica slave)
    {
        if (hasRestored && null != slave.refusal && ErrorCode.LOG_DIVERGED == slave.refusal.code())
        {
            world.note(() -> "the operator empties " + slave.address());
            slave.die(false, 0);
            slave.storage = new SimulatedStorageIo();
            slave.refusal = null;
        }
    }
}
