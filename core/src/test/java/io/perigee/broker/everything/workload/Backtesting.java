package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.BrokerLog;
import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.World;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.SimulatedClock;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** Reads one period of the orders after the other: by queue, in log order, or paced, in the past or the near future. */
final class Backtesting extends Workload implements BrokerLog.Tap, MessageHandler, SubscriptionListener
{
    private static final int SPEED = 200;

    private record Order(int queueId, long offset, long storeNs, boolean isWatched)
    {
    }

    private final List<Order> stored = new ArrayList<>();
    private final List<Order> read = new ArrayList<>();
    private final String broker;
    private final BrokerLog log;
    private PerigeeClient client;
    /** Null between two periods. */
    private Subscriber subscriber;
    private long startNs;
    private long endNs;
    private boolean isInLogOrder;
    private boolean hasKeys;
    /** Whether the subscriber has reported a gap, or the log was taken back while it read. */
    private boolean isDisturbed;

    Backtesting(final World world)
    {
        super(world);
        broker = world.any(world.cluster.brokers);
        log = checker.log(broker);
        log.taps.add(this);
    }

    @Override
    public boolean onMessage(final String topic, final RecordView message, final long position)
    {
        if (World.ORDERS.equals(topic))
        {
            stored.add(orderOf(message));
        }

        return false;
    }

    @Override
    public void onTakenBack(final long position)
    {
        stored.removeIf((order) -> order.offset >= log.queue(World.ORDERS, order.queueId).size());
        isDisturbed = true;
    }

    @Override
    public void onMessage(final RecordView message)
    {
        checker.sends.identifyInput(message);
        read.add(orderOf(message));
    }

    @Override
    public void onOffsetMoved(
        final String topic, final int queueId, final long from, final long to, final ErrorCode code)
    {
        onGap(new Place(broker, topic, queueId) + " " + code);
    }

    @Override
    public void onMessageDamaged(
        final String topic, final int queueId, final long offset, final long position, final String file)
    {
        onGap("damage at " + position);
    }

    @Override
    public void onQueueEnded(final String topic, final int queueId, final ErrorCode code)
    {
        isDisturbed = true;
    }

    /** A clock that is behind may not reach the end for years. */
    @Override
    public Stream<String> waiting()
    {
        return null == subscriber || log.hasClockError() ? Stream.empty() :
            Stream.of(process.name + " has not reached " + endNs + ": " + subscriber.fault());
    }

    @Override
    void open()
    {
        client = process.connect();
        subscriber = null;
        process.poll(this::poll);
        process.onExit(this::close);
        process.repeat(200, this::burst);
    }

    @Override
    public void burst()
    {
        if (null != subscriber || world.isHealed || null == process || !process.isRunning())
        {
            return;
        }

        final long first = drawTimeNs();
        final long second = drawTimeNs();
        startNs = Math.min(first, second);
        endNs = Math.max(first, second);
        isInLogOrder = random.nextBoolean();
        hasKeys = random.nextBoolean();
        isDisturbed = false;
        read.clear();
        final Subscription period = new Subscription().broker(broker).topic(World.ORDERS).listener(this)
            .fromTime(Instant.EPOCH.plusNanos(startNs)).untilTime(Instant.EPOCH.plusNanos(endNs))
            .creditBytes(random.nextBoolean() ? 0 : 256);
        if (hasKeys)
        {
            period.keys("k1*");
        }
        if (isInLogOrder)
        {
            period.speed(random.nextBoolean() ? SPEED : Double.POSITIVE_INFINITY);
        }
        world.note(() -> process.name + " reads " + startNs + " to " + endNs + (isInLogOrder ? " in log order" : ""));
        subscriber = process.subscribe(client, period);
        process.actor.wake();
    }

    private long drawTimeNs()
    {
        return stored.isEmpty() || 0 == random.nextInt(4) ?
            MILLISECONDS.toNanos(SimulatedClock.EPOCH_START_MS + world.nowMs() + random.nextInt(300)) :
            stored.get(stored.size() - 1 - random.nextInt(Math.min(100, stored.size()))).storeNs + random.nextInt(2);
    }

    private int poll()
    {
        try
        {
            final int count = null == subscriber ? 0 : subscriber.poll(this, random.nextInt(1, 16));
            if (null != subscriber && subscriber.isAtEnd())
            {
                check();
                close();
            }

            return count;
        }
        catch (final PerigeeException ex)
        {
            onGap(ex.getMessage());
            close();
            return 1;
        }
    }

    private void check()
    {
        if (!isDisturbed && !log.hasClockError() && !checker.mayChangeQueues())
        {
            final Comparator<Order> order = isInLogOrder ? (a, b) -> 0 : Comparator.comparingInt(Order::queueId);
            final List<Order> expected = stored.stream()
                .filter((it) -> it.storeNs >= startNs && it.storeNs < endNs && (!hasKeys || it.isWatched))
                .sorted(order).toList();
            read.sort(order);
            checker.require(expected.equals(read), Verdict.SKIPPED,
                () -> process.name + " has got " + read + " in place of " + expected);
        }
        progress++;
    }

    private void onGap(final String text)
    {
        checker.require(log.hasLostMessages() || log.mayHaveRemoved() || checker.mayLoseQueues(),
            Verdict.REFUSED, () -> process.name + ": " + text);
        isDisturbed = true;
    }

    private void close()
    {
        if (null != subscriber)
        {
            subscriber.closeNow();
            subscriber = null;
        }
    }

    private static Order orderOf(final RecordView message)
    {
        final String key = message.buffer().getStringWithoutLengthAscii(message.keysOffset(), message.keysLength());
        return new Order(message.queueId(), message.queueOffset(), message.storeTimestampNs(), key.matches("k1[^.]*"));
    }
}
