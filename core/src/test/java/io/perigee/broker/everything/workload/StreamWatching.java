package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.KeyStreams;
import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.World;
import io.perigee.client.MessageHandler;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.MessageSelector;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.remoting.protocol.heartbeat.MessageModel;
import org.junit.jupiter.api.function.Executable;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

/** Reads without last values, in either API, and changes its watch list between polls and in its handler. */
final class StreamWatching extends Workload implements SubscriptionListener
{
    private final String broker;
    private final boolean isClassic = 0 == random.nextInt(3);
    private KeyStreams streams;
    private Subscriber subscriber;
    private DefaultMQPushConsumer consumer;
    private boolean awaitsStart;
    private boolean isOpen;
    private boolean isBusy;
    /** A change of a consumer waits, while its listener runs for other queues. */
    private boolean isChanging;

    private StreamWatching(final World world, final String broker)
    {
        super(world);
        this.broker = broker;
        skipsGaps = true;
        program = new Program(world, "added_keys", Trait.NONE, Trait.NONE, isClassic ? Trait.NONE : Trait.SLOW);
    }

    static List<Workload> withPublisher(final World world)
    {
        final ValuePublishing publisher = new ValuePublishing(world);
        return List.of(new StreamWatching(world, publisher.broker), publisher);
    }

    @Override
    public void onConnected()
    {
        if (awaitsStart)
        {
            awaitsStart = false;
            streams.onStartedAtEnd(broker);
        }
    }

    @Override
    public void burst()
    {
        final boolean mayChange = isOpen && !isChanging && process.isRunning() && !process.isSleeping();
        if (mayChange && !world.isHealed && 0 == random.nextInt(3))
        {
            isChanging = true;
            change();
            isChanging = false;
        }
    }

    @Override
    Stream<Violation> unprocessed(final Predicate<Place> queues)
    {
        return streams.debts((place) -> isClassic || broker.equals(place.broker()));
    }

    @Override
    void open()
    {
        final String first = ValuePublishing.key(0);
        streams = new KeyStreams(checker, process.name + (isClassic ? " (classic)" : ""), World.PRICES);
        streams.watch(first, true);
        if (isClassic)
        {
            startConsumer(first);
        }
        else
        {
            subscribe(first);
        }
        isOpen = true;
        process.onExit(() -> isOpen = false);
    }

    @Override
    void act()
    {
        isBusy = !world.isHealed && 0 == random.nextInt(3);
    }

    private void subscribe(final String first)
    {
        final Subscription prices = new Subscription().broker(broker).listener(this).topic(World.PRICES).keys(first);
        final int start = random.nextInt(4);
        awaitsStart = 0 == start;
        if (0 == random.nextInt(3))
        {
            DirectSubscribing.readDirectly(this, prices, () -> subscriber);
        }
        subscriber = process.subscribe(process.connect(), switch (start)
        {
            case 0 -> prices.fromLatest();
            case 1 -> prices.fromOffset(0);
            case 2 -> prices.fromTime(1);
            default -> prices;
        });
        final MessageHandler handler = (message) -> onMessage(
            checker.sends.identify(message), new Place(broker, World.PRICES, message.queueId()), message.queueOffset());
        process.poll(() -> subscriber.poll(handler, isBusy ? 0 : random.nextInt(1, 16)));
        process.onExit(subscriber::close);
    }

    private void startConsumer(final String first)
    {
        isOpen = false;
        consumer = new DefaultMQPushConsumer(name);
        consumer.setMessageModel(MessageModel.BROADCASTING);
        consumer.setInstanceName(process.name);
        consumer.registerMessageListener((MessageListenerOrderly)(messages, context) ->
        {
            messages.forEach((message) -> onMessage(checker.sends.identify(message.getFlag(), message.getBody()),
                Place.of(context.getMessageQueue()), message.getQueueOffset()));
            return ConsumeOrderlyStatus.SUCCESS;
        });
        process.start(consumer, () ->
        {
            consumer.subscribe(World.PRICES, MessageSelector.byKeys(first));
            consumer.start();
        }, consumer::shutdown);
    }

    private void onMessage(final Sent sent, final Place place, final long offset)
    {
        if (awaitsStart)
        {
            streams.onStartedAtEnd(broker);
        }
        streams.onMessage(sent, place, offset, this::burst);
        progress++;
        if (program.affects(sent))
        {
            program.delayOrThrow(process);
        }
    }

    private void change()
    {
        final String key = ValuePublishing.key(random.nextInt(1, ValuePublishing.KEYS));
        streams.onChangeStart(key);
        if (streams.has(key))
        {
            assertDoesNotThrow(isClassic ?
                () -> consumer.unwatch(World.PRICES, key) : (Executable)() -> subscriber.unwatch(World.PRICES, key));
            streams.unwatch(key);
        }
        else
        {
            assertDoesNotThrow(isClassic ?
                () -> consumer.watch(World.PRICES, key) : (Executable)() -> subscriber.watch(World.PRICES, key));
            streams.watch(key, false);
        }
    }
}
