package io.perigee.broker.everything.fault;

import io.perigee.sim.NetworkSettings;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** For some further faults each frame takes milliseconds, so that requests and changes cross on their way. */
final class SlowNetwork extends Fault
{
    SlowNetwork(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        final NetworkSettings usual = cluster.swarm.network().healed();
        world.network.settings(new NetworkSettings(
            usual.delayMinNs(), MILLISECONDS.toNanos(random.nextInt(1, 10)), usual.maxFrameLengthBytes(),
            usual.windowLengthBytes(), 0, 0, usual.connectTimeoutNs(), usual.endSeenMaxNs(), 0, Long.MAX_VALUE,
            0, 0, 0, 0));
        scene.later(() -> scene.later(() -> world.network.settings(usual)));
        return true;
    }
}
