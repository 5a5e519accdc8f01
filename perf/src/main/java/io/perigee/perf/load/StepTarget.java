package io.perigee.perf.load;

import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Processor;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.Step;
import io.perigee.client.StepHandler;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import org.agrona.CloseHelper;

/**
 * Copies each message to two topics: by steps, or for comparison by a subscriber that commits and a publisher. The
 * thread that reads the outputs also makes them.
 */
final class StepTarget extends PerigeeTarget
{
    private final OutgoingMessage output = new OutgoingMessage();
    private final Subscription inputs = new Subscription().group(topic()).topic(topic());
    private final String firstName = createTopic("-first");
    private final String secondName = createTopic("-second");

    StepTarget(final LoadSettings settings)
    {
        super(settings);
    }

    @Override
    public LoadSubscriber newSubscriber(final int index, final LoadHandler handler)
    {
        return new OutputReader(Peer.PLAIN == settings.get(LoadKey.PEER) ? new PlainStage() : new StepStage(), handler);
    }

    private interface Stage extends AutoCloseable
    {
        int poll(int limit);

        @Override
        void close();
    }

    private final class StepStage implements Stage, StepHandler
    {
        private final Processor processor = client().addProcessor(inputs);
        private final PublishedTopic first = processor.addTopic(firstName);
        private final PublishedTopic second = processor.addTopic(secondName);

        StepStage()
        {
            processor.awaitConnected(CONNECT_TIMEOUT);
        }

        @Override
        public void onMessage(final RecordView input, final Step step)
        {
            output.body(input.buffer(), input.bodyOffset(), input.bodyLength());
            step.send(first, QUEUE_ID, output);
            step.send(second, QUEUE_ID, output);
        }

        @Override
        public int poll(final int limit)
        {
            return processor.poll(this, limit);
        }

        @Override
        public void close()
        {
            processor.close();
        }
    }

    /** The cheapest form: not idempotent, and with commits that do not wait for the outputs. */
    private final class PlainStage implements Stage, MessageHandler
    {
        private final Subscriber subscriber = client().addSubscriber(inputs.commitsDelivered(true));
        private final Publisher publisher = client().addPublisher(firstName, QUEUE_ID);
        private final PublishedTopic second;

        PlainStage()
        {
            subscriber.awaitConnected(CONNECT_TIMEOUT);
            publisher.awaitConnected(CONNECT_TIMEOUT);
            second = addTopics(publisher, secondName)[1];
        }

        @Override
        public void onMessage(final RecordView input)
        {
            output.body(input.buffer(), input.bodyOffset(), input.bodyLength());
            send(publisher.topic());
            send(second);
        }

        @Override
        public int poll(final int limit)
        {
            final int room = (publisher.maxInFlight() - publisher.inFlight()) / 2;
            return subscriber.poll(this, Math.min(limit, room)) + publisher.poll();
        }

        @Override
        public void close()
        {
            CloseHelper.closeAll(subscriber, publisher);
        }

        private void send(final PublishedTopic topic)
        {
            while (!isSent(publisher.offer(output.topic(topic)), publisher))
            {
                if (0 == publisher.poll())
                {
                    Thread.yield();
                }
            }
        }
    }

    private final class OutputReader implements LoadSubscriber, MessageHandler
    {
        private final Subscriber outputs =
            client().addSubscriber(new Subscription().topic(firstName).topic(secondName));
        private final OutputPairs pairs;
        private final Stage stage;
        private final int firstId;
        OutputReader(final Stage stage, final LoadHandler handler)
        {
            pairs = new OutputPairs(traffic, handler);
            this.stage = stage;
            outputs.awaitConnected(CONNECT_TIMEOUT);
            firstId = outputs.topicId(firstName);
        }

        @Override
        public void onMessage(final RecordView copy)
        {
            pairs.onMessage(firstId == copy.topicId() ? 0 : 1, copy.buffer(), copy.bodyOffset(), copy.bodyLength());
        }

        @Override
        public int poll(final int limit)
        {
            return stage.poll(limit) + outputs.poll(this, 2 * limit);
        }

        @Override
        public void close()
        {
            CloseHelper.closeAll(stage, outputs);
        }
    }
}
