package io.perigee.broker.everything.fault;

/** One NameServer or all of them restart without routes. */
final class NameServerCrash extends Fault
{
    NameServerCrash(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        // An old master serves again if no running NameServer has seen the promotion.
        final boolean hitsAll = !scene.has(FaultKind.PROMOTION) && random.nextBoolean();
        cluster.set.nameServers.stream().skip(hitsAll ? 0 : 1).forEach((server) -> server.crash(MAX_DURATION_NS));
        return true;
    }
}
