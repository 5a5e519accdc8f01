package io.perigee.perf.load;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.Subscription;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;

/**
 * Publishes to two topics in turn, and reads both: in log order, or for comparison queue by queue.
 */
final class LogOrderTarget extends PerigeeTarget
{
    /** Shorter turns would favour log order, because the other reader gets each turn as a separate excerpt. */
    private static final int TURN_MESSAGES = 64;

    private final String secondName = createTopic("-second");
    private final boolean isOrdered;

    LogOrderTarget(final LoadSettings settings)
    {
        super(settings);
        isOrdered = Peer.PLAIN != settings.get(LoadKey.PEER);
    }

    private static int topicIndex(final long sequence)
    {
        return (int)(sequence / TURN_MESSAGES & 1);
    }

    @Override
    public LoadSubscriber newSubscriber(final int index, final LoadHandler handler)
    {
        final Subscription subscription = new Subscription().topic(topic()).topic(secondName);
        // Without log order, each topic is a stream of its own.
        return isOrdered ? subscribe(subscription.inLogOrder(), handler) :
            subscribe(subscription, (stream, buffer, offset, length) -> handler.onMessage(
                topicIndex(buffer.getLong(offset + Traffic.SEQUENCE_OFFSET)), buffer, offset, length));
    }

    @Override
    Attributes attributesOf(final Publisher publisher)
    {
        final PublishedTopic[] topics = addTopics(publisher, secondName);
        final OutgoingMessage message = new OutgoingMessage();
        return (buffer, offset, length) -> message.body(buffer, offset, length)
            .topic(topics[topicIndex(buffer.getLong(offset + Traffic.SEQUENCE_OFFSET))]);
    }
}
