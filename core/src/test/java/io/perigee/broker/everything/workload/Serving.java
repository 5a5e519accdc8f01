package io.perigee.broker.everything.workload;

import io.perigee.broker.LogAccess;
import io.perigee.broker.everything.check.BrokerLog;
import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.World;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.ServiceInstance;
import io.perigee.client.Subscription;
import io.perigee.protocol.ErrorCode;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** An instance of a service that reads the orders of all other features. It is started again when it has stopped. */
final class Serving extends Workload
{
    private static final String NEW_TOPIC = "bids";
    private static final Set<ErrorCode> OWN_FAULTS = Set.of(ErrorCode.SERVICE_FAILED, ErrorCode.MESSAGE_TOO_LARGE,
        ErrorCode.QUEUE_NOT_FOUND, ErrorCode.TOPIC_NOT_FOUND);

    final ServiceHistory history;

    private final OddService.Method oddMethod;
    private final String broker;
    /** Whether retention comes before a snapshot is due by its distance. */
    private final boolean hasRareSnapshots;
    private ServiceInstance instance;
    /** Whether a start after the faults has failed, because inputs or snapshots are destroyed. */
    private boolean isRuined;
    /** Of the newest snapshot when the instance was started. */
    private long snapshotPosition;
    /** The trait for which the instance has stopped. It starts again when that is corrected. */
    private Trait stoppedBy;

    private Serving(final World world, final String broker, final ServiceHistory history, final Program program)
    {
        super(world);
        this.program = program;
        final int methodCount = program.trait().hasWrongOutput() ? 2 : OddService.Method.values().length;
        oddMethod =
            OddService.Method.values()[world.simulation.random("method").nextInt(methodCount + 1) % methodCount];
        this.broker = broker;
        hasRareSnapshots = 0 == world.simulation.random("snapshots " + program.name).nextInt(3);
        this.history = history;
    }

    static List<Workload> group(final World world)
    {
        return group(world, new Program(world, "digest"), World.ORDERS);
    }

    static List<Workload> oddGroup(final World world)
    {
        return group(world, new Program(world, "tally", Trait.SLOW, Trait.SLOW, Trait.OVERLONG, Trait.OVERLONG,
            Trait.STUCK, Trait.THROWS, Trait.NO_QUEUE, Trait.TOO_LARGE, Trait.ENDLESS, Trait.NO_TOPIC), World.ORDERS);
    }

    /** The service and its input topic are created among the faults, when the log may have lost its start. */
    static List<Workload> lateGroup(final World world)
    {
        return group(world, new Program(world, "auction"), NEW_TOPIC);
    }

    /** One to three instances, and a publisher at their broker. */
    private static List<Workload> group(final World world, final Program program, final String topic)
    {
        final Publishing inputs = new Publishing(world, topic, true);
        final ServiceHistory history =
            new ServiceHistory(world.checker, world.checker.log(inputs.broker), program.name, topic);
        world.operator.requireTopic(history.outputs, World.QUEUES);

        return Stream.<Workload>concat(Stream.generate(() -> new Serving(world, inputs.broker, history, program))
            .limit(world.random.nextInt(1, 4)), Stream.of(inputs)).toList();
    }

    @Override
    public void attend()
    {
        if (null != process || !NEW_TOPIC.equals(history.inputs) || world.isHealed || 0 == random.nextInt(3))
        {
            super.attend();
        }
    }

    @Override
    public void start()
    {
        if (null == process && NEW_TOPIC.equals(history.inputs))
        {
            world.operator.requireTopic(NEW_TOPIC, World.QUEUES);
            world.operator.trySetUp(broker, NEW_TOPIC);
        }
        super.start();
    }

    /** All instances end, so the log alone must have the state. */
    @Override
    public void onSettled()
    {
        process.kill();
    }

    @Override
    public int trips()
    {
        return 2 * super.trips();
    }

    /** While no instance is active, outputs wait for the grace time. */
    @Override
    public Stream<String> pending()
    {
        return ServiceInstance.Role.ACTIVE == instance.role() ? history.nextOutput().stream() : Stream.empty();
    }

    @Override
    Stream<Violation> unprocessed(final Predicate<Place> queues)
    {
        final boolean isDone = !queues.test(new Place(broker, history.inputs, 0)) || isRuined() ||
            instance.isConfirmed() && history.isComplete() && !history.isExpired(history.snapshotPosition());
        return isDone ? Stream.empty() : Stream.of(new Violation(
            Verdict.STUCK, process.name + " is " + instance.role() + " with " + instance.fault() + "; " + history));
    }

    @Override
    void open()
    {
        final PerigeeClient client = process.connect();
        final boolean isAfterFaults = world.isHealed;
        client.context().set(ClientContext.SERVICE_GRACE, MILLISECONDS.toNanos(random.nextInt(1, 40)))
            .set(ClientContext.SERVICE_SNAPSHOT_DISTANCE,
                hasRareSnapshots ? 64L << 20 : random.nextLong(4_096, 16_384));
        final ServiceInstance own = client.addService(program.name,
            new Subscription().broker(broker).topic(history.inputs),
            new OddService(this, process, oddMethod, new ServiceHistory.Digest(history.outputs)));
        stoppedBy = null;
        isRuined = false;
        snapshotPosition = history.snapshotPosition();
        instance = own;
        process.onExit(own::close);
        process.poll(() -> poll(own, isAfterFaults));
    }

    @Override
    void act()
    {
        if (ServiceInstance.Role.STOPPED == instance.role() && !isRuined() && program.trait() != stoppedBy)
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
            process.report(ex.getMessage());
            if (program.explainsRefusals() && OWN_FAULTS.contains(ex.code()))
            {
                stoppedBy = program.namesObstacle(ex.getMessage()) ? program.trait() : null;
                return 1;
            }
            checker.require(isExplained(ex.code()), Verdict.REFUSED, () -> process.name + ": " + ex.getMessage());
            isRuined = isAfterFaults;
            checker.require(!isRuined || mayBeRuined(ex.code()), Verdict.STUCK,
                () -> program + " cannot start from " + snapshotPosition + ": " + ex.getMessage());
            return 1;
        }
    }

    /** An instance that still runs can store a new snapshot. */
    private boolean isRuined()
    {
        return isRuined && snapshotPosition == history.snapshotPosition();
    }

    private boolean mayBeRuined(final ErrorCode code)
    {
        final BrokerLog log = checker.log(broker);
        return switch (code)
        {
            case TOPIC_DELETED, BOOKMARK_OF_OTHER_LOG -> log.hasDeleted(history.inputs);
            case LOG_DAMAGED, BOOKMARK_EXPIRED, SNAPSHOT_MISSING ->
                history.lacksInput(snapshotPosition) || log.records.stream().anyMatch((record) -> record.wasHit);
            default -> false;
        };
    }

    private boolean isExplained(final ErrorCode code)
    {
        final BrokerLog log = checker.log(broker);
        final boolean isDamaged = log.records.stream().anyMatch((record) -> record.wasHit);
        final boolean hasRemoved = world.cluster.set.replicas.stream()
            .anyMatch((each) -> !each.isReady() || LogAccess.of(each.broker()).minPosition() > 0);

        return switch (code)
        {
            case TOPIC_DELETED, TOPIC_NOT_FOUND -> checker.mayLoseQueues();
            // In a restored log, a recreated topic cannot be told from that of another broker.
            // A backup can also precede the creation of a late topic.
            case BOOKMARK_OF_OTHER_LOG -> checker.mayLoseQueues() &&
                (log.hasDeleted(history.inputs) || NEW_TOPIC.equals(history.inputs) && log.takeBackCount > 0);
            case LOG_DAMAGED -> isDamaged;
            case BOOKMARK_EXPIRED -> hasRemoved;
            case SNAPSHOT_MISSING -> hasRemoved || isDamaged || log.takeBackCount > 0;
            default -> false;
        };
    }
}
