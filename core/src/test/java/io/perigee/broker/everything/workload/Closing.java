package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Sends;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.World;
import io.perigee.client.AckHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.protocol.ErrorCode;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Short jobs that offer some messages to the default queue of a publisher, and close it or its client at once. Each
 * accepted offer must be stored or reported, with or without an ack handler. Without faults it must be stored.
 */
final class Closing extends Workload implements AckHandler
{
    private static final Duration TIMEOUT = Duration.ofMillis(200);

    private final String broker;
    private final Map<Long, Sent> unanswered = new TreeMap<>();

    Closing(final World world)
    {
        super(world);
        broker = world.any(world.cluster.brokers);
    }

    @Override
    public void onAck(final long sequence, final int count, final int status, final int queueId, final long offset,
        final long position, final int length)
    {
        for (int i = 0; i < count; i++)
        {
            final Sent sent = unanswered.remove(sequence + i);
            if (0 == status)
            {
                checker.sends.onAcknowledged(sent, offset + i);
            }
            else
            {
                checker.require(!world.isCalm, Verdict.REFUSED, () -> ErrorCode.of(status) + " at a close: " + sent);
                checker.sends.onFailed(sent, ErrorCode.of(status));
            }
        }
    }

    @Override
    public boolean mayEnd()
    {
        return false;
    }

    @Override
    public void sendOnce()
    {
        runJob();
    }

    @Override
    void open()
    {
    }

    @Override
    void act()
    {
        if (!world.isHealed)
        {
            runJob();
        }
    }

    private void runJob()
    {
        final PerigeeClient client = process.connect();
        final int queueId = random.nextInt(World.QUEUES);
        final boolean hasHandler = random.nextBoolean();
        final Publisher publisher = random.nextBoolean() ?
            client.addIdempotentPublisher(World.ORDERS, broker, queueId) :
            client.addPublisher(World.ORDERS, broker, queueId);
        publisher.ackHandler(hasHandler ? this : null);
        try (client)
        {
            publisher.awaitConnected(TIMEOUT);
            offer(publisher, queueId);
            if (!hasHandler && random.nextBoolean())
            {
                awaitAnswers(publisher);
            }
            if (random.nextBoolean())
            {
                publisher.close();
            }
        }
        catch (final PerigeeException ex)
        {
            checker.require(!world.isCalm, Verdict.REFUSED, () -> process.name + ": " + ex.getMessage());
            unanswered.clear();
        }

        checker.require(unanswered.isEmpty() || !hasHandler, Verdict.SILENT, () -> "no answer for " + unanswered);
        acknowledgeAll();
    }

    private void offer(final Publisher publisher, final int queueId)
    {
        for (int i = random.nextInt(1, 12); i > 0; i--)
        {
            final Sent sent = checker.sends.create(process.name + " job " + progress, World.ORDERS, 100);
            final long sequence = publisher.offer(Messages.outgoing(sent));
            sent.place = new Place(broker, World.ORDERS, queueId);
            if (sequence > 0)
            {
                unanswered.put(sequence, sent);
            }
        }
        progress++;
    }

    private void awaitAnswers(final Publisher publisher)
    {
        if (publisher.awaitAnswers(TIMEOUT))
        {
            acknowledgeAll();
        }
        unanswered.clear();
    }

    /** A program that has got no report takes its messages for stored. */
    private void acknowledgeAll()
    {
        unanswered.values().forEach((sent) -> checker.sends.onAcknowledged(sent, Sends.NO_OFFSET));
        unanswered.clear();
    }
}
