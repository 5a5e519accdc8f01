package io.perigee.broker.everything.workload;

import io.perigee.broker.TestIdentities;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.World;
import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.RecordList;
import io.perigee.client.StoredMessage;
import io.perigee.client.TopicInfo;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.SecurityMode;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lists delayed messages, retries and last values. Each row must have the body that was sent with its key, or the start
 * of that body. Under the policy of {@link Restricted}, only a user with the right to read gets a list.
 */
final class Listing extends Workload
{
    private final boolean mayRead;
    private PerigeeClient client;
    private boolean hasPolicy;
    private boolean hasRecovered;
    private ErrorCode lastFailure;

    private Listing(final World world, final boolean mayRead)
    {
        super(world);
        this.mayRead = mayRead;
        world.cluster.addSettings((ctx) -> hasPolicy = SecurityMode.OFF != ctx.securityMode());
    }

    static List<Workload> withPublishers(final World world)
    {
        return List.of(new Listing(world, true), new Listing(world, false),
            new DelayedPublishing(world), new ValuePublishing(world));
    }

    @Override
    public Stream<String> waiting()
    {
        return hasRecovered || isDenied() ? Stream.empty() : Stream.of("no listing succeeds: " + lastFailure);
    }

    @Override
    void open()
    {
        if (hasPolicy)
        {
            world.network.identify(process.address, mayRead ? TestIdentities.BOB : TestIdentities.ANN);
        }
        client = process.connect();
    }

    @Override
    void act()
    {
        if (hasRecovered)
        {
            return;
        }

        try (Admin admin = client.admin(world.any(world.cluster.brokers)).timeout(Duration.ofMillis(500)))
        {
            check(admin.listDelayed(World.ORDERS, "", 0));
            check(admin.listLastValues(World.PRICES, ""));
            admin.listTopics().stream().map(TopicInfo::name).filter((topic) -> topic.startsWith("%RETRY%"))
                .forEach((topic) -> check(admin.listDelayed(topic, "", 0)));
            hasRecovered = world.isHealed;
        }
        catch (final PerigeeException ex)
        {
            lastFailure = ex.code();
        }
    }

    private boolean isDenied()
    {
        return hasPolicy && !mayRead;
    }

    private void check(final RecordList list)
    {
        checker.require(!isDenied(), Verdict.UNSELECTED, () -> "a user gets a list without the right to read");
        for (final RecordList.Row row : list.rows())
        {
            final StoredMessage message = row.message();
            final Sent sent = identify(message.record(), row.bodyLength());
            checker.require(sent.key.equals(message.keys()),
                Verdict.INVENTED, () -> "the key " + message.keys() + " is listed with the body of " + sent);
            progress++;
        }
    }

    private Sent identify(final RecordView record, final int bodyLength)
    {
        return bodyLength == record.bodyLength() ?
            checker.sends.identify(record) : checker.sends.identifyStart(record, bodyLength);
    }
}
