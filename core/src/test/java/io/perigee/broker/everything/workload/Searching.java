package io.perigee.broker.everything.workload;

import io.perigee.broker.LogAccess;
import io.perigee.broker.everything.check.Stored;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.World;
import io.perigee.broker.simulation.ReplicaSet;
import io.perigee.client.Admin;
import io.perigee.client.StoredMessage;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Searches for stored messages by their keys. */
final class Searching extends Workload
{
    private boolean hasRecovered;

    Searching(final World world)
    {
        super(world);
    }

    @Override
    public Stream<String> waiting()
    {
        return hasRecovered ? Stream.empty() : Stream.of("no search succeeds");
    }

    @Override
    void open()
    {
    }

    @Override
    void act()
    {
        final String broker = world.any(world.cluster.brokers);
        final List<Stored> records = IntStream.range(0, World.QUEUES).boxed()
            .flatMap((queueId) -> checker.log(broker).queue(World.ORDERS, queueId).stream())
            .filter((record) -> !record.isGone() && !record.sent.key.isEmpty() && !record.sent.isKeyed).toList();
        final boolean isAnswered = hasRecovered || records.isEmpty() || world.operator.attempt(broker, (admin) ->
        {
            // Indexes that were built over damage lack exactly those records.
            records.stream().filter((record) -> record.wasHit).forEach((record) -> search(admin, record));
            for (int i = 0; i < 2; i++)
            {
                search(admin, world.any(records));
            }
        });
        hasRecovered = world.isHealed && isAnswered;
    }

    private boolean isRemovedAtASlave(final Stored record)
    {
        return world.cluster.set instanceof ReplicaSet pair && pair.slaves().stream()
            .anyMatch((slave) -> slave.isReady() && LogAccess.of(slave.broker()).minPosition() > record.position);
    }

    private void search(final Admin admin, final Stored record)
    {
        // A slave answers for an absent master, and may be behind it.
        final boolean isReadable = admin.describeReplica().dispatchPosition() > record.position;
        final List<StoredMessage> found =
            admin.queryMessage(World.ORDERS, record.sent.key, 8, 0, Long.MAX_VALUE).messages();
        found.forEach((message) -> checker.require(record.sent == checker.sends.identify(message.record()),
            Verdict.UNSELECTED, () -> "a search for " + record.sent + " finds " + message));
        checker.require(!found.isEmpty() || record.isGone() || !isReadable || isRemovedAtASlave(record),
            Verdict.SKIPPED, () -> "a search does not find " + record.sent);
        progress++;
    }
}
