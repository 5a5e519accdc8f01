package io.perigee.broker.everything.fault;

import io.perigee.journal.JournalContext;

import static java.util.concurrent.TimeUnit.SECONDS;

/** Retention lasts a few seconds, so that it ends among the faults. A flood fills the newest segment. */
final class ShortRetention extends Fault
{
    ShortRetention(final Scene scene)
    {
        super(scene);
        final long retentionNs = SECONDS.toNanos(random.nextInt(2, 5));
        cluster.addSettings((ctx) -> ctx.journal().set(JournalContext.RETENTION_TIME, retentionNs));
        world.operator.requireTopic(Flood.TOPIC, 1);
    }

    @Override
    public boolean inject()
    {
        return Flood.send(world, world.any(cluster.brokers), cluster.swarm.segmentLength(), 0, MAX_DURATION_NS / 4);
    }
}
