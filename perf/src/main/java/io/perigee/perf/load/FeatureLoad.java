package io.perigee.perf.load;

import io.perigee.client.Admin;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;

/**
 * A use case with figures of its own. One thread stores its messages, and then polls all its clients.
 */
abstract class FeatureLoad extends PerigeeTarget
{
    final IdleStrategy idleStrategy = YieldingIdleStrategy.INSTANCE;

    private long refusedCount;

    FeatureLoad(final LoadSettings settings)
    {
        super(settings);
    }

    abstract void measure(LoadResult result);

    /** Measure once, and close. A refused message fails the run. */
    final LoadResult run()
    {
        try (FeatureLoad load = this)
        {
            final LoadResult result = new LoadResult(settings);
            load.measure(result);
            result.json().put("refused", refusedCount);
            return result.judge();
        }
    }

    final void keepLastValues(final String name, final int keyCount, final int valueLengthBytes)
    {
        try (Admin admin = firstBroker(client()))
        {
            admin.keepLastValues(name, keyCount, valueLengthBytes);
        }
    }

    final Publisher openPublisher(final String name)
    {
        final Publisher publisher = client().addPublisher(name, QUEUE_ID).ackHandler(
            (sequence, count, status, queueId, queueOffset, position, length) ->
            refusedCount += 0 == status ? 0 : count);
        publisher.awaitConnected(CONNECT_TIMEOUT);
        return publisher;
    }

    final Subscriber openSubscriber(final Subscription subscription)
    {
        final Subscriber subscriber = client().addSubscriber(subscription);
        subscriber.awaitConnected(CONNECT_TIMEOUT);
        return subscriber;
    }

    /** Send the messages with the numbers from 0, and wait until all are stored. */
    final void store(final String name, final int count, final IntFunction<OutgoingMessage> messages)
    {
        try (Publisher publisher = openPublisher(name))
        {
            for (int number = 0; number < count; number++)
            {
                final OutgoingMessage message = messages.apply(number);
                if (!isSent(publisher.offer(message), publisher))
                {
                    pollUntil(publisher::poll, () -> isSent(publisher.offer(message), publisher));
                }
            }
            if (!publisher.awaitAnswers(CONNECT_TIMEOUT) || refusedCount > 0)
            {
                throw new RunException("the broker has not stored all messages of " + name);
            }
        }
    }

    /** Poll at least once. The condition is checked after each poll, and not again once it holds. */
    final void pollUntil(final IntSupplier poll, final BooleanSupplier condition)
    {
        final Deadline deadline = Deadline.after(CONNECT_TIMEOUT);
        for (int workCount = poll.getAsInt(); !condition.getAsBoolean(); workCount = poll.getAsInt())
        {
            if (deadline.isOver())
            {
                throw new RunException("the broker has not answered for " + CONNECT_TIMEOUT.toSeconds() + " s");
            }
            idleStrategy.idle(workCount);
        }
    }
}
