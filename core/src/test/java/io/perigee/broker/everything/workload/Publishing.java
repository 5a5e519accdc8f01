package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.Application;
import io.perigee.broker.everything.world.World;
import io.perigee.client.AckHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.protocol.ErrorCode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A {@link Publisher} at one broker. */
class Publishing extends Sender implements AckHandler
{
    String broker;
    Publisher publisher;

    private final boolean isIdempotent;
    private final Map<Long, List<Sent>> inFlight = new HashMap<>();

    Publishing(final World world, final String topic, final boolean isIdempotent)
    {
        this(world, topic, isIdempotent, world.any(world.cluster.brokers));
    }

    Publishing(final World world, final String topic, final boolean isIdempotent, final String broker)
    {
        super(world, topic);
        this.isIdempotent = isIdempotent;
        this.broker = broker;
    }

    @Override
    public void onAck(
        final long sequence, final int count, final int status, final int queueId, final long offset,
        final long position, final int length)
    {
        for (int i = 0; i < count && process.isAlive(); i++)
        {
            onAck(sequence + i, ErrorCode.of(status), offset + i, position + (long)i * length);
        }
    }

    @Override
    void connect()
    {
        final PerigeeClient client = process.connect();
        inFlight.clear();
        publisher = isIdempotent ?
            client.addIdempotentPublisher(topic, broker, 0) : client.addPublisher(topic, broker, 0);
        process.poll((hasHandler() ? publisher.ackHandler(this) : publisher)::poll);
        final Application life = process;
        final Publisher own = publisher;
        process.onExit(() -> close(life, own));
    }

    @Override
    void send()
    {
        final Sent sent = create();
        if (0 == random.nextInt(4))
        {
            onOffered(publisher.offer(Messages.byKey(sent, broker, publisher.topic().queueCount())), List.of(sent));
        }
        else
        {
            offer(sent, random.nextInt(World.QUEUES));
        }
    }

    long offer(final Sent sent, final int queueId)
    {
        sent.place = new Place(broker, topic, queueId);
        return onOffered(publisher.offer(Messages.outgoing(sent)), List.of(sent));
    }

    long onOffered(final long sequence, final List<Sent> messages)
    {
        if (sequence > 0)
        {
            inFlight.put(sequence, messages);
            unanswered.addAll(messages);
        }
        return sequence;
    }

    void onAck(final long sequence, final ErrorCode code, final long offset, final long position)
    {
        final List<Sent> messages = inFlight.remove(sequence);
        checker.require(null != messages, Verdict.INVENTED, () -> process.name + " has an answer to " + sequence);
        for (int i = 0; i < messages.size(); i++)
        {
            onAnswer(messages.get(i), code, offset + i);
        }
    }

    boolean hasHandler()
    {
        return true;
    }

    private void close(final Application life, final Publisher own)
    {
        own.close();
        checker.require(inFlight.isEmpty() || !life.isAlive(),
            Verdict.SILENT, () -> life.name + " has closed without an answer for " + inFlight.values());
    }
}
