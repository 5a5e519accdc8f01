package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Stored;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.World;
import io.perigee.client.Admin;
import io.perigee.client.StoredMessage;

import java.util.List;
import java.util.stream.Stream;

/** Gets the last values of single keys. Each must have been the value at some time during its call. */
final class ValueSearching extends Workload
{
    private boolean hasRecovered;

    ValueSearching(final World world)
    {
        super(world);
    }

    @Override
    public Stream<String> waiting()
    {
        return hasRecovered ? Stream.empty() : Stream.of("no search for a last value succeeds");
    }

    @Override
    void open()
    {
    }

    @Override
    void act()
    {
        final int queueId = random.nextInt(World.QUEUES);
        boolean isAnswered = true;
        for (final String broker : world.cluster.brokers)
        {
            isAnswered &= hasRecovered || checker.log(broker).values(World.PRICES, queueId).isEmpty() ||
                world.operator.attempt(broker, (admin) -> search(admin, broker, queueId));
        }
        hasRecovered = world.isHealed && isAnswered;
    }

    private void search(final Admin admin, final String broker, final int queueId)
    {
        final List<Stored> before = checker.log(broker).values(World.PRICES, queueId);
        final String key = world.any(before).sent.key;
        final Stored last = before.stream().filter((each) -> key.equals(each.sent.key)).reduce((a, b) -> b).get();
        // A slave answers for an absent master, and may be behind it.
        final boolean isReadable = admin.describeReplica().dispatchPosition() > last.position;
        final StoredMessage value = admin.lastValue(World.PRICES, key);
        final Sent found = null == value ? null : checker.sends.identify(value.record());

        final boolean isCurrent = checker.log(broker).values(World.PRICES, queueId).stream().anyMatch((each) ->
            each.offset >= last.offset && key.equals(each.sent.key) &&
            found == (0 == each.sent.length ? null : each.sent));
        checker.require(isCurrent || !isReadable || last.isGone(),
            Verdict.STALE, () -> "the last value of " + key + " is " + found + " after " + last.sent);
        progress++;
    }
}
