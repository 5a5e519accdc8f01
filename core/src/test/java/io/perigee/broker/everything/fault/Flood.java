package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.check.BrokerLog;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.Application;
import io.perigee.broker.everything.world.World;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Publisher;
import org.agrona.concurrent.UnsafeBuffer;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** Long messages in a topic without readers, which push old records out of a log. */
final class Flood
{
    static final String TOPIC = "flood";

    private final World world;
    private final Application process;
    private final Publisher publisher;
    private long nextNs;

    private Flood(final World world, final String broker, final long pauseNs)
    {
        this.world = world;
        process = world.launch(TOPIC);
        publisher = process.connect().addPublisher(TOPIC, broker, 0);
        publisher.ackHandler((sequence, count, status, queueId, offset, position, length) ->
            nextNs = world.simulation.nowNs() + (0 == status ? pauseNs : MILLISECONDS.toNanos(50)));
        process.poll(this::step);
    }

    /** Returns false if the log has not grown by the length in time. */
    static boolean send(
        final World world, final String broker, final long length, final long pauseNs, final long timeoutNs)
    {
        final BrokerLog log = world.checker.log(broker);
        final long endPosition = log.endPosition + length;
        final Flood flood = new Flood(world, broker, pauseNs);
        final boolean isDone = world.await(() -> log.endPosition >= endPosition, timeoutNs);
        flood.process.kill();
        return isDone;
    }

    private int step()
    {
        if (publisher.isConnected() && 0 == publisher.inFlight() && world.simulation.nowNs() >= nextNs)
        {
            final Sent sent = world.checker.sends.create(process.name, TOPIC, world.cluster.swarm.segmentLength() / 3);
            publisher.offer(new OutgoingMessage().userFlag(sent.id)
                .body(new UnsafeBuffer(sent.body()), 0, sent.length));
        }
        return publisher.poll();
    }
}
