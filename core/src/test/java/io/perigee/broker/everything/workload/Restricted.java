package io.perigee.broker.everything.workload;

import io.perigee.broker.TestIdentities;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.World;
import io.perigee.client.Admin;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.SecurityMode;

import java.util.HashSet;
import java.util.Set;
import java.util.random.RandomGenerator;

import static java.util.concurrent.TimeUnit.SECONDS;

/** A user whose right to write comes and goes, and who never has the right to read. */
final class Restricted extends Publishing
{
    /** A policy affects running sessions within a second. */
    private static final long GRACE_NS = SECONDS.toNanos(1);
    /** In a second; more than any user needs. */
    private static final long RATE_BYTES = 16 * 1024 * 1024;

    private final Set<Sent> forbidden = new HashSet<>();
    private final RandomGenerator rates;
    private long forbiddenNs = Long.MAX_VALUE;
    /** When the policy was applied. A log that is taken back may lose it. */
    private int takeBackCount;

    Restricted(final World world)
    {
        super(world, World.ORDERS, true);
        rates = world.simulation.random("rates");
        world.hasPolicy = true;
        checker.explain(ErrorCode.ACCESS_DENIED);
        world.network.identify(world.operator.process.address, TestIdentities.ADMIN);
        world.cluster.addSettings((ctx) ->
        {
            final Identity identity = TestIdentities.of(Principal.Kind.BROKER, ctx.get(BrokerContext.NAME), "b0");
            ctx.securityMode(SecurityMode.OPTIONAL).identity(() -> identity);
            world.network.identify(ctx.transport().address().host(), identity);
        });
        world.operator.require("policy", (admin) -> apply(admin, "write:orders"));
    }

    @Override
    void connect()
    {
        world.network.identify(process.address, TestIdentities.ANN);
        super.connect();
        final Subscriber subscriber = process.connect().addSubscriber(new Subscription().broker(broker).topic(topic));
        process.poll(() -> subscriber.poll(
            (message) -> checker.require(false, Verdict.UNSELECTED, () -> "a user reads without the right"), 1));
    }

    @Override
    void act()
    {
        checker.require(null == world.passes || !world.passes.hasBlocks(process),
            Verdict.UNSELECTED, () -> "a user gets a log stream without the right");
        if (!world.isHealed && 0 == random.nextInt(3))
        {
            final boolean isAllowed = Long.MAX_VALUE != forbiddenNs;
            if (world.operator.attempt(broker, (admin) -> apply(admin, isAllowed ? "write:orders" : "write:other")))
            {
                forbiddenNs = isAllowed ? Long.MAX_VALUE : world.simulation.nowNs() + GRACE_NS;
            }
        }
    }

    @Override
    Sent create()
    {
        final Sent sent = super.create();
        sent.user = TestIdentities.ANN.principal().name();
        if (world.simulation.nowNs() > forbiddenNs)
        {
            forbidden.add(sent);
        }
        return sent;
    }

    @Override
    void onSuccess(final Sent sent)
    {
        checker.require(!forbidden.contains(sent) || takeBackCount != checker.log(broker).takeBackCount,
            Verdict.UNWANTED, () -> "sent without the right: " + sent);
        super.onSuccess(sent);
    }

    private void apply(final Admin admin, final String rules)
    {
        forbiddenNs = Long.MAX_VALUE;
        forbidden.clear();
        takeBackCount = checker.log(broker).takeBackCount;
        // A user with a rate must leave the shared stream.
        final long rate = rates.nextInt(3) > 0 ? Quotas.UNSET : RATE_BYTES;
        admin.applyPolicy(TestIdentities.policy(rules, new Quotas(Quotas.UNSET, rate, Quotas.UNSET)));
    }
}
