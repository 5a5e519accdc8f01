package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.client.QueueOffsets;
import io.perigee.client.StoredMessage;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.shared.Gap;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;
import io.perigee.server.terminal.JsonText;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Gives a group its dead letters again, the oldest first. They go to its retry topic, so no other group gets them
 * twice, and their retries are counted from 0. The group's offset in the dead-letter topic is moved after the copies
 * are stored: a failure in between repeats messages, and loses none. Used once.
 */
public final class DeadLetterResend
{
    /** For all brokers together; the next resend continues. */
    private static final long DURATION_NS = TimeUnit.SECONDS.toNanos(10);

    private final PerigeeClient client;
    private final String group;
    private final String deadLetterTopic;
    private final String retryTopic;
    private final long startNs = System.nanoTime();
    private long resent;
    private long tooLarge;
    private long remaining;
    /** At the current broker: offset of the first dead letter that is not done. */
    private long nextOffset;

    public DeadLetterResend(final PerigeeClient client, final String group)
    {
        this.client = client;
        this.group = group;
        this.deadLetterTopic = Admin.DEAD_LETTER_TOPIC_PREFIX + group;
        this.retryTopic = Subscription.RETRY_TOPIC_PREFIX + group;
    }

    /** Resend at each broker, and return the counts as JSON. */
    public String apply(final BrokerAdmins brokers)
    {
        brokers.requestNamed(this::resend);

        return new JsonText().beginObject().field("resent", resent).field("tooLarge", tooLarge)
            .field("remaining", remaining).endObject().toString();
    }

    private boolean resend(final String broker, final Admin admin)
    {
        // Fails for an unknown group.
        admin.describeGroup(group);
        if (admin.listTopics().stream().noneMatch((topic) -> deadLetterTopic.equals(topic.name())))
        {
            return false;
        }
        final QueueOffsets queue = admin.queueOffsets(deadLetterTopic, 0);
        nextOffset = queue.nearest(admin.committedOffset(group, deadLetterTopic, 0));
        if (nextOffset == queue.maxOffset())
        {
            return false;
        }

        // A broker that would refuse to move the offset does so before any copy is sent.
        admin.resetOffsets(group, deadLetterTopic, nextOffset);
        try
        {
            createRetryTopic(admin);
            copy(broker, queue.maxOffset());
        }
        finally
        {
            remaining += Math.max(0, queue.maxOffset() - nextOffset);
            admin.resetOffsets(group, deadLetterTopic, nextOffset);
        }
        return true;
    }

    private void createRetryTopic(final Admin admin)
    {
        try
        {
            admin.createTopic(retryTopic, 1);
        }
        catch (final PerigeeException ex)
        {
            if (ErrorCode.TOPIC_EXISTS != ex.code())
            {
                throw ex;
            }
        }
    }

    private void copy(final String broker, final long endOffset)
    {
        try (Publisher publisher = client.addIdempotentPublisher(retryTopic, broker, 0);
            Subscriber subscriber = client.addSubscriber(
                new Subscription().broker(broker).topic(deadLetterTopic).queue(0).fromOffset(nextOffset)
                .decompress(false).skipGaps(Set.of(Gap.RETENTION))))
        {
            final SingleSends sends = new SingleSends(publisher, client.context().idleStrategy().get());
            publisher.awaitConnected(Admin.TIMEOUT_DEFAULT);
            subscriber.awaitConnected(Admin.TIMEOUT_DEFAULT);
            final int topicId = subscriber.topicId(deadLetterTopic);
            final Queue<StoredMessage> read = new ArrayDeque<>();
            while (nextOffset < endOffset && System.nanoTime() - startNs < DURATION_NS)
            {
                sends.idle(subscriber.poll(
                    (message) -> read.add(new StoredMessage(deadLetterTopic, subscriber.broker(), message)), 1));
                final PerigeeException refusal = subscriber.refusal(deadLetterTopic);
                if (null != refusal)
                {
                    throw refusal;
                }
                while (!read.isEmpty())
                {
                    send(sends, read.remove().record());
                }
                // Also past messages that retention has removed.
                nextOffset = Math.max(nextOffset, subscriber.nextOffset(topicId, 0));
                if (ErrorCode.WAITS_AT_DAMAGE == subscriber.fault())
                {
                    throw new PerigeeException(ErrorCode.CORRUPT, new WaitingQueue(
                        group, deadLetterTopic, 0, nextOffset, ErrorCode.WAITS_AT_DAMAGE).describe());
                }
            }
        }
    }

    /** One at a time, so that no copy is stored after one that was refused. */
    private void send(final SingleSends sends, final RecordView letter)
    {
        final OutgoingMessage copy = new OutgoingMessage().tagHash(letter.tagHash()).userFlag(letter.userFlag())
            .keys(letter.buffer(), letter.keysOffset(), letter.keysLength())
            .properties(letter.buffer(), letter.propertiesOffset(), letter.propertiesLength())
            .body(letter.buffer(), letter.bodyOffset(), letter.bodyLength());
        final String name = "the copy of offset " + letter.queueOffset() + " of " + deadLetterTopic;
        if (Publisher.MESSAGE_TOO_LARGE == sends.send(copy, name))
        {
            tooLarge++;
        }
        else
        {
            resent++;
        }
    }
}
