package io.perigee.perf.load;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.Subscription;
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
        isOrdered = Peer.PLAIN != settings.peer();
    }

    static int topicIndex(final long sequence)
    {
        return (int)(sequence / TURN_MESSAGES & 1);
    }

    @Override
    public LoadSubscriber newSubscriber()
    {
        final Subscription subscription = new Subscription().topic(topic()).topic(secondName);
        return subscribe(isOrdered ? subscription.inLogOrder() : subscription);
    }

    @Override
    Attributes attributesOf(final Publisher publisher)
    {
        final PublishedTopic[] topics = {publisher.topic(), addTopic(publisher, secondName)};
        final OutgoingMessage message = new OutgoingMessage();
        return (buffer, offset, length) -> message.body(buffer, offset, length)
            .topic(topics[topicIndex(buffer.getLong(offset + MessageCheck.SEQUENCE_OFFSET))]);
    }
}
