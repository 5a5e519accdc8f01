package io.perigee.broker.everything.workload;

import io.perigee.broker.LogAccess;
import io.perigee.broker.everything.check.BrokerLog;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.World;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.ServiceInstance;
import io.perigee.client.Subscription;
import io.perigee.protocol.ErrorCode;

import java.util.List;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** An instance of a service that reads the orders of all other features. It is started again when it has stopped. */
final class Serving extends Workload
{
    private final ServiceHistory history;
    private final String broker;
    private ServiceInstance instance;
    /** Whether a fault has destroyed inputs or snapshots for good. */
    private boolean isRuined;

    private Serving(final World world, final String broker, final ServiceHistory history)
    {
        super(world);
        this.broker = broker;
        this.history = history;
    }

    /** One to three instances, and a publisher at their broker. */
    static List<Workload> group(final World world)
    {
        final Publishing orders = new Publishing(world, World.ORDERS, true);
        final ServiceHistory history = new ServiceHistory(world.checker, world.checker.log(orders.broker));
        world.cluster.foundWithSteps();
        world.operator.requireTopic(ServiceHistory.OUTPUTS, World.QUEUES);

        return Stream.<Workload>concat(
            Stream.generate(() -> new Serving(world, orders.broker, history)).limit(world.random.nextInt(1, 4)),
            Stream.of(orders)).toList();
    }

    @Override
    public Stream<String> waiting()
    {
        return isRuined || instance.isConfirmed() && history.isComplete() ? Stream.empty() :
            Stream.of(process.name + " is " + instance.role() + " with " + instance.fault() + "; " + history);
    }

    @Override
    void open()
    {
        final PerigeeClient client = process.connect();
        final boolean isAfterFaults = world.isHealed;
        client.context().set(ClientContext.SERVICE_GRACE, MILLISECONDS.toNanos(random.nextInt(1, 40)))
            .set(ClientContext.SERVICE_SNAPSHOT_DISTANCE, random.nextLong(4_096, 16_384));
        final ServiceInstance own = client.addService(ServiceHistory.NAMES.service(),
            new Subscription().broker(broker).topic(World.ORDERS), new ServiceHistory.Digest());
        instance = own;
        process.onExit(own::close);
        process.poll(() -> poll(own, isAfterFaults));
    }

    @Override
    void act()
    {
        if (ServiceInstance.Role.STOPPED == instance.role() && !isRuined)
        {
            process.exit();
            start();
        }
    }

    private int poll(final ServiceInstance own, final boolean isAfterFaults)
    {
        final ServiceInstance.Role before = own.role();
        try
        {
            final int workCount = ServiceInstance.Role.STOPPED == before ? 0 : own.poll();
            progress += own.isConfirmed() && own.position() > 0 ? 1 : 0;
            if (before != own.role())
            {
                world.note(() -> process.name + " is " + own.role() + " at " + own.position());
            }
            return workCount;
        }
        catch (final PerigeeException ex)
        {
            world.note(() -> process.name + " stops: " + ex.getMessage());
            checker.require(isExplained(ex.code()), Verdict.REFUSED, () -> process.name + ": " + ex.getMessage());
            isRuined = isAfterFaults;
            return 1;
        }
    }

    private boolean isExplained(final ErrorCode code)
    {
        final BrokerLog log = checker.log(broker);
        final boolean isDamaged = log.records.stream().anyMatch((record) -> record.wasHit);
        final boolean hasRemoved = world.cluster.set.replicas.stream()
            .anyMatch((each) -> !each.isReady() || LogAccess.of(each.broker()).minPosition() > 0);

        return switch (code)
        {
            case TOPIC_DELETED, TOPIC_NOT_FOUND, BOOKMARK_OF_OTHER_LOG -> checker.mayLoseQueues();
            case LOG_DAMAGED -> isDamaged;
            case BOOKMARK_EXPIRED -> hasRemoved;
            case SNAPSHOT_MISSING -> hasRemoved || isDamaged || log.takeBackCount > 0;
            default -> false;
        };
    }
}
