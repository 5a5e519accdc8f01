package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.check.BrokerLog;
import io.perigee.broker.everything.check.Reading;

import java.util.List;
import java.util.stream.IntStream;

/** The operator moves a group at one broker, forwards or backwards. */
final class OffsetReset extends Fault
{
    OffsetReset(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        if (world.checker.groups().isEmpty())
        {
            return false;
        }
        final Reading group = world.any(world.checker.groups());
        final BrokerLog log = world.checker.log(world.any(cluster.brokers));
        return world.operator.attempt(log.broker, (admin) ->
        {
            final int queueCount = admin.describeTopic(group.topic).readQueueCount();
            final long offset = random.nextLong(1 + IntStream.range(0, queueCount)
                .map((queueId) -> log.queue(group.topic, queueId).size()).min().orElseThrow());
            world.note(() -> "of " + group.name + " at " + log.broker + " to " + offset);
            final Runnable onDone = group.onReset(log, queueCount, offset);
            world.operator.move(List.of(group), log, () -> admin.resetOffsets(group.name, group.topic, offset));
            onDone.run();
        });
    }
}
