package io.perigee.client.internal.classic.consumer;

import io.perigee.client.PerigeeException;
import io.perigee.client.common.MQAdminMethods;
import io.perigee.client.consumer.WatchListener;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.common.message.MessageExt;
import io.perigee.protocol.ErrorCode;

import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Passes the changes of a consumer's watch lists to its subscribers at all brokers, and reports a pattern when each has
 * applied it and its values are consumed. Belongs to the I/O thread, except for the public methods.
 */
public final class ConsumerWatches
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");

    private final ConsumerOptions settings;
    private final BrokerConsumers consumers;
    private final Executor listenerThread;
    private final Map<String, ConsumerKeys> topics = new LinkedHashMap<>();
    /** Messages that were with the dispatcher when their keys were removed. They stay so if a key returns. */
    private final Set<MessageExt> unwatched =
        Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    /** While the listener has calls to finish, further patterns wait in their sets, where they merge. */
    private final AtomicInteger unreportedCount = new AtomicInteger();
    private volatile boolean hasUnwatched;
    private String lastRefusal = "";

    ConsumerWatches(final ConsumerOptions settings, final BrokerConsumers consumers, final Executor listenerThread)
    {
        this.settings = settings;
        this.consumers = consumers;
        this.listenerThread = listenerThread;
    }

    /**
     * Add or remove patterns for the application.
     *
     * @param running    null if the consumer does not run, and cannot start during this call.
     * @param expression of the topic; null if the consumer has none.
     */
    public static void change(
        final RunningConsumer running,
        final boolean isBroadcasting,
        final String topic,
        final SubscriptionExpression expression,
        final boolean isAdded,
        final String... patterns)
        throws MQClientException
    {
        final ConsumerKeys keys = null == expression ? null : expression.keys();
        if (null == keys || !isBroadcasting)
        {
            throw MQAdminMethods.failure(new PerigeeException(ErrorCode.CONFIGURATION_INVALID, null == keys ?
                "topic '" + topic + "' has no watch list: subscribe to it with MessageSelector.byKeys()" :
                "the members of a group share a fixed watch list: set MessageModel.BROADCASTING to change it"));
        }

        final PerigeeException refusal = null == running ? attempt(isAdded ? keys::watch : keys::unwatch, patterns) :
            running.call(() -> running.watches().change(topic, keys, isAdded, patterns));
        if (null != refusal)
        {
            throw MQAdminMethods.failure(refusal);
        }
    }

    /** The messages without those whose keys were removed while they were cached. */
    public List<MessageExt> retainWatched(final List<MessageExt> messages)
    {
        return !hasUnwatched ? messages :
            messages.stream().filter((message) -> !unwatched.contains(message)).collect(Collectors.toList());
    }

    void subscribe(final Map<String, SubscriptionExpression> subscription)
    {
        topics.clear();
        subscription.forEach((topic, expression) -> topics.compute(topic, (name, none) -> expression.keys()));
    }

    void poll()
    {
        if (!topics.isEmpty())
        {
            topics.forEach(this::poll);
        }
    }

    private void poll(final String topic, final ConsumerKeys keys)
    {
        if (!keys.refusals.isEmpty())
        {
            remove(topic, keys, keys.refusals.keySet().toArray(new String[0]));
            keys.refusals.forEach((pattern, reason) -> onRefused(topic, pattern, MQAdminMethods.failure(reason)));
            keys.refusals.clear();
        }
        if (keys.arrived.isEmpty() && !keys.awaited.isEmpty() && !consumers.isChanging())
        {
            findArrived(topic, keys);
        }
        if (!keys.arrived.isEmpty() && 0 == unreportedCount.get() &&
            keys.unconsumed.stream().allMatch(BooleanSupplier::getAsBoolean))
        {
            keys.arrived.forEach((pattern) -> report((listener) -> listener.onWatching(topic, pattern)));
            keys.arrived.clear();
        }
    }

    private PerigeeException change(
        final String topic, final ConsumerKeys keys, final boolean isAdded, final String[] patterns)
    {
        return attempt(isAdded ? (all) -> add(topic, keys, all) : (all) -> remove(topic, keys, all), patterns);
    }

    /** Returns why the change is refused, or null. */
    private static PerigeeException attempt(final Consumer<String[]> change, final String[] patterns)
    {
        try
        {
            change.accept(patterns);
            return null;
        }
        catch (final PerigeeException ex)
        {
            return ex;
        }
    }

    private void add(final String topic, final ConsumerKeys keys, final String[] patterns)
    {
        final String[] added = keys.watch(patterns);
        try
        {
            brokers(topic, keys).forEach((broker) -> broker.queues.watch(topic, added));
        }
        catch (final PerigeeException ex)
        {
            remove(topic, keys, added);
            throw ex;
        }
    }

    private void remove(final String topic, final ConsumerKeys keys, final String[] patterns)
    {
        keys.unwatch(patterns);
        brokers(topic, keys).forEach((broker) -> broker.subscriber.unwatch(topic, patterns));
        intakes(topic, keys).forEach((intake) -> unwatched.addAll(intake.retain(keys)));
        hasUnwatched = !unwatched.isEmpty();
    }

    private void findArrived(final String topic, final ConsumerKeys keys)
    {
        final List<QueueOwnership> brokers = brokers(topic, keys).toList();
        final Iterator<String> patterns = keys.awaited.iterator();
        while (patterns.hasNext() && !brokers.isEmpty())
        {
            final String pattern = patterns.next();
            if (!brokers.stream().allMatch((broker) -> broker.subscriber.isWatching(topic, pattern)))
            {
                break;
            }
            patterns.remove();
            keys.arrived.add(pattern);
        }
        if (!keys.arrived.isEmpty())
        {
            keys.unconsumed.clear();
            intakes(topic, keys).forEach((intake) -> keys.unconsumed.add(intake.whenConsumed()));
        }
    }

    private Stream<QueueOwnership> brokers(final String topic, final ConsumerKeys keys)
    {
        return consumers.brokers().stream().map(BrokerConsumer::ownership).filter((it) -> keys == it.keys(topic));
    }

    private Stream<QueueIntake> intakes(final String topic, final ConsumerKeys keys)
    {
        return brokers(topic, keys).flatMap((broker) -> broker.queues.all().stream())
            .filter((intake) -> topic.equals(intake.window().queue().getTopic()));
    }

    private void onRefused(final String topic, final String pattern, final MQClientException reason)
    {
        if (!lastRefusal.equals(reason.getErrorMessage()))
        {
            lastRefusal = reason.getErrorMessage();
            LOGGER.log(System.Logger.Level.WARNING, "group " + settings.getConsumerGroup() + " does not watch '" +
                pattern + "' in " + topic + ": " + lastRefusal);
        }
        report((listener) -> listener.onWatchRefused(topic, pattern, reason));
    }

    private void report(final Consumer<WatchListener> event)
    {
        final WatchListener listener = settings.watchListener();
        if (null != listener)
        {
            unreportedCount.incrementAndGet();
            listenerThread.execute(() ->
            {
                try
                {
                    event.accept(listener);
                }
                catch (final Throwable ex)
                {
                    ClientRuntime.current().onListenerFailure(ex);
                    LOGGER.log(System.Logger.Level.WARNING, "the WatchListener threw", ex);
                }
                finally
                {
                    unreportedCount.decrementAndGet();
                }
            });
        }
    }
}
