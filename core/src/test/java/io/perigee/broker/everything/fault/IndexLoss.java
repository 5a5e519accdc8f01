package io.perigee.broker.everything.fault;

import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.sim.server.SimulatedServer;

import java.nio.file.Path;
import java.util.List;

/** A broker restarts without one or all files of a kind that it can rebuild from its log. */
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
        final List<Path> lost = random.nextBoolean() ? files : List.of(world.any(files));
        world.note(() -> "of " + lost.size() + " files in " + directory + " at " + replica.address());
        replica.die(false, drawDurationNs());
        replica.hasBadDisk = true;
        lost.forEach(replica.storage::lose);
        return true;
    }
}
