package io.perigee.faultlab.live;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.QueueOffsets;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.faultlab.load.LoadClient;
import io.perigee.faultlab.load.LoadSetup;
import io.perigee.faultlab.process.BrokerProcess;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.util.List;

/**
 * Fills a log at full speed. Queues take turns, so the number in a message follows from its queue and its offset. Used
 * by one thread.
 */
final class BulkLoad
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int ALIVE_CHECK_INTERVAL = 1 << 16;
    private static final int SAMPLES = 20;

    private final BrokerSettings settings;
    private final UnsafeBuffer body;
    private long storedCount;
    private long logPosition;

    BulkLoad(final BrokerSettings settings, final int bodyLength)
    {
        this.settings = settings;
        body = new UnsafeBuffer(new byte[bodyLength]);
    }

    /**
     * Send until the log is long enough; some sends are not answered then.
     *
     * @param length of the log in bytes.
     * @param broker checked now and then.
     */
    void write(final long length, final BrokerProcess broker)
    {
        try (PerigeeClient client = settings.connect(ChannelPreference.AUTO);
            Publisher publisher = client.addPublisher(LoadSetup.TOPIC, 0).ackHandler(this::onAck))
        {
            publisher.awaitConnected(TIMEOUT);
            long sentCount = 0;
            for (long steps = 1; logPosition < length; steps++)
            {
                if (body.capacity() >= Long.BYTES)
                {
                    body.putLong(0, sentCount);
                }
                if (publisher.offer((int)(sentCount % LoadSetup.QUEUE_COUNT), body, 0, body.capacity()) > 0)
                {
                    sentCount++;
                }
                else if (0 == publisher.poll())
                {
                    Thread.onSpinWait();
                }
                if (0 == steps % ALIVE_CHECK_INTERVAL)
                {
                    Shutdown.check();
                    broker.checkAlive();
                }
            }
            broker.checkAlive();
            broker.kill();
        }
    }

    /** Messages that were acknowledged. */
    long storedCount()
    {
        return storedCount;
    }

    /** End of the log, at least. */
    long logPosition()
    {
        return logPosition;
    }

    /**
     * Fail if messages are missing, or if the first, the last or some other message of a queue is wrong.
     *
     * @return how many were read.
     */
    int check()
    {
        try (PerigeeClient client = settings.connect(ChannelPreference.AUTO); Admin admin = client.admin())
        {
            final List<QueueOffsets> ends = LoadClient.ends(admin.timeout(TIMEOUT));
            final long count = ends.stream().mapToLong(QueueOffsets::maxOffset).sum();
            if (count < storedCount)
            {
                throw new RunException(storedCount + " messages were acknowledged, but " + count + " are readable");
            }
            for (final QueueOffsets end : ends)
            {
                for (int i = 0; i < SAMPLES; i++)
                {
                    check(client, end.queueId(), (end.maxOffset() - 1) * i / (SAMPLES - 1));
                }
            }

            return SAMPLES * ends.size();
        }
    }

    private void check(final PerigeeClient client, final int queueId, final long queueOffset)
    {
        final long expected = queueOffset * LoadSetup.QUEUE_COUNT + queueId;
        final long[] read = {-1};
        try (Subscriber subscriber = client.addSubscriber(
            new Subscription().topic(LoadSetup.TOPIC).queue(queueId).fromOffset(queueOffset)))
        {
            Deadline.after(TIMEOUT).await(() -> subscriber.poll((message) -> read[0] =
                message.bodyLength() < Long.BYTES ? expected : message.buffer().getLong(message.bodyOffset()), 1) > 0);
        }
        if (expected != read[0])
        {
            throw new RunException("message " + expected + " was sent to " + queueId + "/" + queueOffset +
                ", where " + read[0] + " is now");
        }
    }

    private void onAck(
        final long sequence,
        final int count,
        final int status,
        final int queueId,
        final long queueOffset,
        final long position,
        final int recordLengthBytes)
    {
        if (ErrorCode.OK.status() == status)
        {
            storedCount += count;
            logPosition = Math.max(logPosition, position + (long)count * recordLengthBytes);
        }
        else if (ErrorCode.OUTCOME_UNKNOWN.status() != status)
        {
            throw new RunException("a message was refused: " + ErrorCode.of(status));
        }
    }
}
