package io.perigee.broker.everything.fault;

import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.sim.server.SimulatedServer;

import java.nio.file.Path;
import java.util.List;

/** A broker restarts without one of the files that it can rebuild from its log. */
final class IndexLoss extends Fault
{
    IndexLoss(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        // A rebuild is hardest over damage.
        final SimulatedReplica replica = replicas.stream().filter((each) -> each.hasBadDisk && random.nextBoolean())
            .findFirst().orElseGet(this::drawReplica);
        final Path directory = SimulatedServer.DIRECTORY.resolve(
            world.any(List.of(DirectoryLayout.TIMERS, DirectoryLayout.CONSUME_QUEUES, DirectoryLayout.KEY_INDEX)));
        final List<Path> files = replica.storage.files().stream().filter((file) -> file.startsWith(directory)).toList();
        if (files.isEmpty())
        {
            return false;
        }
        final Path file = world.any(files);
        world.note(() -> "of " + file);
        replica.die(false, drawDurationNs());
        replica.hasBadDisk = true;
        replica.storage.lose(file);
        return true;
    }
}
