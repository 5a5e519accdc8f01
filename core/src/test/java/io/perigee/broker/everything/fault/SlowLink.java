package io.perigee.broker.everything.fault;

/** For some further faults a client or a broker has a link of 8 to 512 frames a second, in each direction. */
final class SlowLink extends Fault
{
    SlowLink(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        final boolean isClient = random.nextBoolean();
        final String address = drawClient((each) -> isClient).map((client) -> client.address)
            .orElseGet(() -> drawReplica().address());
        if (world.network.hasRateLimit(address))
        {
            return false;
        }
        final long bytesPerSecond = (long)cluster.swarm.network().maxFrameLengthBytes() << random.nextInt(3, 10);
        world.note(() -> bytesPerSecond + " bytes a second");
        world.network.limitRate(address, bytesPerSecond);
        scene.later(() -> scene.later(() -> world.network.limitRate(address, 0)));
        return true;
    }
}
