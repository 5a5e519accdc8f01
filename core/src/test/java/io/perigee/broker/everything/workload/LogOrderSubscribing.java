package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.LogSequence;
import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.World;
import io.perigee.client.Bookmark;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

import java.util.List;
import java.util.stream.Stream;

/** Reads two topics of each broker in log order. It continues at its bookmark in new subscribers, and replays. */
final class LogOrderSubscribing extends Workload
{
    private static final List<String> TOPICS = List.of(World.ORDERS, World.TRADES);
    private static final int SMALL_CREDIT = 256;

    private final List<BrokerReader> readers;
    private PerigeeClient client;
    private boolean isBusy;

    LogOrderSubscribing(final World world)
    {
        super(world);
        readers = world.cluster.brokers.stream().map(BrokerReader::new).toList();
        world.operator.requireTopic(World.TRADES, World.QUEUES);
    }

    @Override
    public Stream<String> waiting()
    {
        return readers.stream().filter((reader) -> !reader.subscriber.isConnected())
            .map((reader) -> process.name + " at " + reader.broker + ": " + reader.subscriber.fault());
    }

    @Override
    public Stream<Violation> debts()
    {
        return readers.stream().filter((reader) -> null != reader.sequence)
            .flatMap((reader) -> reader.sequence.debts());
    }

    @Override
    void open()
    {
        client = process.connect();
        for (final BrokerReader reader : readers)
        {
            reader.subscribe();
            process.poll(reader::poll);
            process.onExit(() -> reader.subscriber.close());
        }
    }

    @Override
    void act()
    {
        isBusy = !world.isHealed && 0 == random.nextInt(isBusy ? 2 : 6);
        world.any(readers).isReplayDue = !world.isHealed && 0 == random.nextInt(4);
    }

    private final class BrokerReader implements MessageHandler, SubscriptionListener
    {
        private final String broker;
        private Subscriber subscriber;
        /** Null until the start is known. */
        private LogSequence sequence;
        private boolean isFromLatest;
        private boolean isReplayDue;

        BrokerReader(final String broker)
        {
            this.broker = broker;
        }

        @Override
        public void onConnected()
        {
            world.note(() -> process.name + " reads " + broker + " from " + subscriber.bookmark());
            if (null == sequence)
            {
                sequence = new LogSequence(checker, broker, name, TOPICS, subscriber.bookmark());
            }
        }

        @Override
        public void onMessage(final RecordView message)
        {
            final String topic = subscriber.topic(message.topicId());
            checker.require(null != topic, Verdict.UNSELECTED, () -> name + " has got " + message);
            sequence.onMessage(checker.sends.identifyInput(message),
                new Place(broker, topic, message.queueId()), message.queueOffset());
            progress++;
        }

        void subscribe()
        {
            final Subscription subscription = new Subscription().broker(broker).listener(this)
                .creditBytes(random.nextBoolean() ? 0 : SMALL_CREDIT)
                .from(null == sequence ? null : Bookmark.parse(subscriber.bookmark().toString()));
            TOPICS.forEach(subscription::topic);
            subscriber = process.subscribe(client, isFromLatest ? subscription.fromLatest() : subscription);
        }

        int poll()
        {
            try
            {
                final int count = subscriber.poll(this, isBusy ? 0 : random.nextInt(1, 16));
                if (!isReplayDue && (0 == count || world.isHealed || 0 != random.nextInt(16)))
                {
                    return count;
                }
                sequence = isReplayDue ? null : sequence;
                isFromLatest = false;
            }
            catch (final PerigeeException ex)
            {
                world.note(() -> process.name + " stops at " + broker + ": " + ex.getMessage());
                if (null != sequence)
                {
                    sequence.onStop(ex.code(), subscriber.bookmark());
                }
                sequence = null;
                isFromLatest = ErrorCode.LOG_DAMAGED == ex.code() || random.nextBoolean();
            }

            isReplayDue = false;
            subscriber.close();
            subscribe();
            return 1;
        }
    }
}
