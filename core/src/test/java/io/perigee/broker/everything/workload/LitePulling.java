package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.ReaderCursor;
import io.perigee.broker.everything.check.Reading;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.World;
import io.perigee.client.consumer.DefaultLitePullConsumer;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A {@link DefaultLitePullConsumer}. With manual commits it consumes polled messages later, and commits them then. */
final class LitePulling extends Workload
{
    private final boolean isManual;
    private final List<Sent> held = new ArrayList<>();
    private final Map<MessageQueue, Long> offsets = new TreeMap<>();
    private DefaultLitePullConsumer consumer;
    private Reading reading;
    private ReaderCursor cursor;

    LitePulling(final World world, final boolean isManual)
    {
        super(world);
        this.isManual = isManual;
    }

    @Override
    public Stream<Violation> debts()
    {
        return reading.debts();
    }

    /** The application polls without a pause, and consumes at once. */
    @Override
    public Stream<String> pending()
    {
        boolean hasMore = true;
        while (hasMore)
        {
            hasMore = poll(0);
        }
        consume();
        return super.pending();
    }

    @Override
    void open()
    {
        reading = checker.group(name, World.ORDERS, Selection.ALL);
        cursor = new ReaderCursor(reading, process.name, ReaderCursor.Order.ASCENDING);
        reading.addReports(process.reports);
        held.clear();
        offsets.clear();
        consumer = new DefaultLitePullConsumer(name);
        consumer.setAutoCommit(!isManual);
        consumer.setAwaitTerminationMillisWhenShutdown(300);
        process.start(consumer, () ->
        {
            consumer.subscribe(World.ORDERS);
            consumer.start();
        }, consumer::shutdown);
    }

    @Override
    void act()
    {
        if (isManual && (world.isHealed || random.nextBoolean()))
        {
            consume();
            commit();
        }
        int polls = world.isHealed ? Integer.MAX_VALUE : random.nextInt(12);
        while (polls > 0 && poll(2))
        {
            polls--;
        }
    }

    private boolean poll(final long timeoutMs)
    {
        final List<MessageExt> messages = consumer.poll(timeoutMs);
        for (final MessageExt message : messages)
        {
            final MessageQueue queue =
                new MessageQueue(message.getTopic(), message.getBrokerName(), message.getQueueId());
            final Sent sent = checker.sends.identify(message.getFlag(), message.getBody());
            cursor.onMessage(sent, Place.of(queue), message.getQueueOffset());
            held.add(sent);
            offsets.put(queue, message.getQueueOffset() + 1);
        }
        if (!isManual)
        {
            consume();
        }
        return !messages.isEmpty();
    }

    private void consume()
    {
        held.forEach(reading::onConsumed);
        progress += held.size();
        held.clear();
    }

    private void commit()
    {
        final boolean namesOffsets = random.nextBoolean();
        world.note(() -> process.name + " commits " + (namesOffsets ? offsets : "its polls"));
        try
        {
            if (namesOffsets)
            {
                consumer.commit(offsets, true);
            }
            else
            {
                consumer.commit();
            }
        }
        catch (final IllegalStateException | IllegalArgumentException ex)
        {
            // The queue has gone to another member, or has become shorter.
            world.note(ex::toString);
        }
        offsets.clear();
    }
}
