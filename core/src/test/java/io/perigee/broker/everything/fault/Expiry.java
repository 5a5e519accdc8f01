package io.perigee.broker.everything.fault;

import io.perigee.broker.TestIdentities;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** One client or all of them reconnect with credentials that soon expire. The renewal comes after further faults. */
final class Expiry extends Fault
{
    private static final int MAX_VALID_MS = 300;

    private final Set<String> holders = new LinkedHashSet<>();

    Expiry(final Scene scene)
    {
        super(scene);
        world.identity = TestIdentities.ADMIN;
    }

    @Override
    public boolean inject()
    {
        final List<String> addresses = (random.nextBoolean() ? drawClient((each) -> true).stream() :
            scene.workloads().stream().map((each) -> each.process).filter(Objects::nonNull))
            .map((process) -> process.address).filter((address) -> null != world.network.identity(address))
            .distinct().toList();
        final long expiryMs = random.nextInt(MAX_VALID_MS) + replicas.stream().filter((each) -> null != each.context())
            .mapToLong((each) -> each.context().epochClock().time()).min().orElseThrow();
        world.checker.explain(ErrorCode.CREDENTIALS_EXPIRED);
        holders.addAll(addresses);
        issue(addresses, expiryMs);
        addresses.forEach(world.network::loseLinks);

        final Runnable renew = () -> issue(addresses, Long.MAX_VALUE);
        scene.later(random.nextBoolean() ? renew : () -> scene.later(renew));
        return !addresses.isEmpty();
    }

    /** After a step back of a clock, sessions with the old credentials would end in the calm phase. */
    @Override
    public void afterOthers()
    {
        if (scene.has(FaultKind.CLOCK_STEP))
        {
            holders.forEach(world.network::loseLinks);
        }
    }

    private void issue(final List<String> addresses, final long expiryMs)
    {
        world.note(() -> "the credentials of " + addresses + " are valid until " + expiryMs);
        for (final String address : addresses)
        {
            final Identity former = world.network.identity(address);
            world.network.identify(address, new Identity(former.principal(), former.serial(), expiryMs));
        }
    }
}
