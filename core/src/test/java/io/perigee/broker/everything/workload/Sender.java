package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sends;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.protocol.ErrorCode;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** Sends while the faults last, and then until a send succeeds. Each send must be answered. */
abstract class Sender extends Workload
{
    final String topic;
    final Set<Sent> unanswered = new LinkedHashSet<>();

    private int lastFaultyId;
    private boolean hasRecovered;
    private ErrorCode lastFailure;

    Sender(final World world, final String topic)
    {
        super(world);
        this.topic = topic;
    }

    @Override
    public void burst()
    {
        if (isActive() && process.isRunning())
        {
            for (int i = random.nextInt(1, 6); i > 0; i--)
            {
                send();
            }
            process.actor.wake();
        }
    }

    @Override
    public Stream<String> waiting()
    {
        return hasRecovered ? unanswered.stream().map((sent) -> "no answer for " + sent) :
            Stream.of("no send of " + process.name + " succeeds: " + lastFailure);
    }

    @Override
    public void sendOnce()
    {
        send();
        process.actor.wake();
    }

    @Override
    public Stream<String> pending()
    {
        return unanswered.stream().map((sent) -> process.name + " has no answer for message " + sent.id);
    }

    @Override
    final void open()
    {
        unanswered.clear();
        if (!world.isHealed && 0 == random.nextInt(4))
        {
            // It reaches a broker later than the NameServers.
            world.network.partition(process.address, world.any(world.cluster.set.replicas).address(),
                random.nextLong(MILLISECONDS.toNanos(600)));
        }
        connect();
        process.repeat(500, random.nextBoolean() ? this::burst : this::trickle);
    }

    abstract void connect();

    /** Try to send once, without waiting. */
    abstract void send();

    boolean isActive()
    {
        return !hasRecovered;
    }

    Sent create()
    {
        final boolean isLong = world.hasLongMessages && allowsLongMessages() && 0 == random.nextInt(6);
        return create(isLong ? random.nextInt(1_000, 3_000) : random.nextInt(Long.BYTES, 300));
    }

    /** False if each message must fit a frame or a low limit. */
    boolean allowsLongMessages()
    {
        return true;
    }

    /** Whether a batch or a step can have a long message. It must fit twice into a segment, less a page. */
    final boolean hasRoomForLongChains()
    {
        return world.cluster.swarm.segmentLength() >= 16 * 1024;
    }

    /** Longer than a frame of Ethernet, and a little below the broker's limit. */
    final int drawLongLength(final int maxLength)
    {
        return random.nextInt(1_400, Math.min(maxLength, world.cluster.swarm.segmentLength() / 2 - 96));
    }

    Sent create(final int length)
    {
        return create(topic, length);
    }

    Sent create(final String toTopic, final int length)
    {
        final Sent sent = checker.sends.create(process.name + (null == host ? "" : " as guest"), toTopic, length);
        lastFaultyId = world.isHealed ? lastFaultyId : sent.id;
        return sent;
    }

    List<Sent> createBatch()
    {
        final int maxLength = world.hasLongMessages && hasRoomForLongChains() ? 1_500 : 300;
        final List<Sent> batch =
            Stream.generate(() -> create(random.nextInt(Long.BYTES, maxLength))).limit(random.nextInt(2, 4)).toList();
        IntStream.range(1, batch.size()).forEach((i) -> batch.get(i).previous = batch.get(i - 1));
        return batch;
    }

    /** Some are due among the faults, and others wait on the disk until their end. */
    long drawDelayMs()
    {
        return random.nextLong(1, world.isHealed ? 50 : random.nextBoolean() ? 1_500 : 30_000);
    }

    void onAnswer(final Sent sent, final ErrorCode code, final long offset)
    {
        if (!process.isAlive() || !unanswered.remove(sent))
        {
            return;
        }
        if (ErrorCode.OK == code)
        {
            checker.sends.onAcknowledged(sent, sent.isDeferred() ? Sends.NO_OFFSET : offset);
            onSuccess(sent);
        }
        else
        {
            lastFailure = code;
            checker.sends.onFailed(sent, code);
        }
    }

    void onSuccess(final Sent sent)
    {
        progress++;
        hasRecovered |= sent.id > lastFaultyId;
    }

    /** Sends that follow each other while the answers are on their way. */
    private void trickle()
    {
        if (isActive())
        {
            send();
            process.actor.wake();
            if (random.nextInt(4) > 0)
            {
                process.schedule(random.nextLong(MILLISECONDS.toNanos(10)), this::trickle);
            }
        }
    }
}
