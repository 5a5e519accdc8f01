package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.BrokerLog;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.World;
import io.perigee.client.internal.lowlatency.relay.Relay;
import io.perigee.client.internal.lowlatency.relay.RelayFault;
import io.perigee.client.internal.lowlatency.relay.RelaySetup;
import io.perigee.client.internal.lowlatency.relay.RelayStatus;
import io.perigee.client.internal.lowlatency.relay.Reset;
import io.perigee.protocol.ErrorCode;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * An instance of a relay. With one broker it copies to other topics there. The first instance also acts as the
 * operator, who follows the fix of a lasting fault if the faults of the run explain it.
 */
final class Relaying extends Workload
{
    private static final int MAX_DAMAGE_ORDERS = 2;

    private final RelayHistory history;
    private final long takeoverNs;
    private final boolean isOperator;
    private RelaySetup setup;
    private Relay relay;
    private Relay reset;
    private RelayFault lastFault;
    private int damageOrders;

    private Relaying(final World world, final RelayHistory history, final long takeoverNs, final boolean isOperator)
    {
        super(world);
        this.history = history;
        this.takeoverNs = takeoverNs;
        this.isOperator = isOperator;
    }

    static List<Workload> group(final World world)
    {
        final Publishing trades = new Publishing(world, World.TRADES, true);
        final RelayHistory history = new RelayHistory(world.checker, trades.broker, world.any(world.cluster.brokers));
        final long takeoverNs = MILLISECONDS.toNanos(world.random.nextInt(100, 1_500));
        world.operator.requireTopic(World.TRADES, World.QUEUES);
        RelayHistory.TOPICS.forEach((topic) -> world.operator.requireTopic(topic.target(), World.QUEUES));
        return Stream.<Workload>concat(IntStream.range(0, world.random.nextInt(1, 4))
            .mapToObj((i) -> new Relaying(world, history, takeoverNs, 0 == i)), Stream.of(trades)).toList();
    }

    @Override
    public Stream<Violation> debts()
    {
        final Sent missing = history.firstMissing();
        final RelayStatus status = relay.status();
        // Each of many long messages would need an order of its own.
        final boolean isNamed = null != missing && isLong(missing) && null != status.fault() &&
            ErrorCode.MESSAGE_TOO_LARGE == status.fault().code();
        return isNamed || null == missing && history.hasBookmark() ? Stream.empty() : Stream.of(new Violation(
            Verdict.UNREAD, process.name + " is " + status.role() + " with " + status.fault() + " before " + missing));
    }

    @Override
    public int trips()
    {
        return 2;
    }

    /** An instance with a fault waits for the operator. */
    @Override
    public Stream<String> pending()
    {
        final boolean isCopying = RelayStatus.Role.ACTIVE == relay.status().role() && null == relay.status().fault();
        return isCopying ? super.pending() : Stream.empty();
    }

    @Override
    void open()
    {
        final boolean isArchive = 0 == world.simulation.seed() % 2;
        setup = new RelaySetup(RelayHistory.NAME, process.connect().context(), history.source.broker,
            process.connect().context(), history.target.broker, RelayHistory.TOPICS, isArchive, takeoverNs);
        final Relay own = new Relay(setup, null);
        relay = own;
        reset = null;
        process.onExit(own::close);
        process.poll(() ->
        {
            progress += own.status().copiedCount() > 0 ? 1 : 0;
            return own.poll();
        });
    }

    @Override
    void act()
    {
        final RelayFault fault = relay.status().fault();
        final boolean isLasting = null != fault && fault.equals(lastFault);
        lastFault = fault;
        reset = null == fault && null != reset && reset.isEnded() ? null : reset;
        world.note(() -> process.name + " is " + relay.status().role() + " with " + fault);
        if (isLasting && isOperator && (null == reset || reset.isEnded()))
        {
            follow(fault);
        }
    }

    private void follow(final RelayFault fault)
    {
        // A reset can meet a second obstacle.
        final RelayFault failed = null == reset || null != reset.resetBookmark() ? null : reset.status().fault();
        final RelayFault advice = null == failed || null == failed.reset() ? fault : failed;
        if (null != advice.reset())
        {
            checker.require(isExplained(advice.code()), Verdict.REFUSED, () -> process.name + ": " + advice);
            // Each advised reset passes one damaged place, and many of them would outlast the time for healing.
            damageOrders += world.isHealed && ErrorCode.LOG_DAMAGED == advice.code() ? 1 : 0;
            order(damageOrders > MAX_DAMAGE_ORDERS ? Reset.LATEST : advice.reset());
        }
        else if (ErrorCode.CONDITION_FAILED == fault.code() && world.isHealed && isDamaged(history.target))
        {
            order(Reset.LATEST);
        }
    }

    private void order(final Reset order)
    {
        world.note(() -> process.name + " resets to " + order);
        final Relay own = new Relay(setup, order);
        reset = own;
        lastFault = null;
        process.onExit(own::close);
        process.poll(own::poll);
    }

    private boolean isExplained(final ErrorCode code)
    {
        return switch (code)
        {
            case BOOKMARK_EXPIRED -> history.source.startPosition > 0 || history.source.takeBackCount > 0;
            case BOOKMARK_LOST, BOOKMARK_OF_OTHER_LOG, TOPIC_DELETED -> checker.mayLoseQueues();
            case LOG_DAMAGED -> isDamaged(history.source);
            case RELAY_RESET_NEEDED -> history.target.takeBackCount > 0 || isDamaged(history.target);
            case MESSAGE_TOO_LARGE -> history.source.records.stream().anyMatch((record) -> isLong(record.sent));
            default -> false;
        };
    }

    /** The step of one copy must fit twice into a segment, less a page. */
    private boolean isLong(final Sent sent)
    {
        return sent.length > (world.cluster.swarm.segmentLength() - 4096) / 2 - 512;
    }

    private static boolean isDamaged(final BrokerLog log)
    {
        return log.records.stream().anyMatch((record) -> record.wasHit);
    }
}
