package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Sends;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.Step;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.List;

/** Publishes pipelined steps to two topics. Most expect the end of a queue, for which other publishers compete. */
final class StepPublishing extends Publishing
{
    private final Step step = new Step();
    private PublishedTopic orders;
    private long expectedEnd;
    /** The end of the queue, as of the last failed condition. */
    private long reportedEnd;
    /** The first message of the last step since the last rewind; null without one. */
    private Sent last;

    StepPublishing(final World world)
    {
        super(world, World.TRADES, world.random.nextInt(4) > 0);
        world.operator.requireTopic(topic, World.QUEUES);
        checker.explain(ErrorCode.CONDITION_FAILED, ErrorCode.STEP_AFTER_REFUSAL);
    }

    @Override
    void connect()
    {
        super.connect();
        orders = publisher.addTopic(World.ORDERS);
        last = null;
    }

    @Override
    boolean allowsLongMessages()
    {
        return hasRoomForLongChains();
    }

    @Override
    void send()
    {
        final List<Sent> messages = fillStep();
        final Sent first = messages.get(0);
        first.dependsOn = last;
        if (random.nextInt(3) > 0)
        {
            first.expectedOffset = expectedEnd;
            step.expectEnd(publisher.topic(), 0, expectedEnd);
        }

        final long result = onOffered(publisher.offer(step), messages);
        if (result > 0)
        {
            last = first;
            expectedEnd++;
        }
        else if (Publisher.REWIND_NEEDED == result)
        {
            publisher.rewind();
            last = null;
            expectedEnd = reportedEnd;
            send();
        }
    }

    @Override
    void onAnswer(final Sent sent, final ErrorCode code, final long offset)
    {
        final boolean isFirst = null == sent.previous;
        reportedEnd = isFirst && ErrorCode.CONDITION_FAILED == code ? offset : reportedEnd;
        super.onAnswer(sent, code, isFirst ? offset : Sends.NO_OFFSET);
    }

    private List<Sent> fillStep()
    {
        final List<Sent> messages = new ArrayList<>();
        step.clear();
        add(messages, create(), publisher.topic(), 0);
        for (int i = random.nextInt(4); i > 0; i--)
        {
            add(messages, create(World.ORDERS, random.nextInt(Long.BYTES, 300)), orders, random.nextInt(World.QUEUES));
        }
        return messages;
    }

    private void add(final List<Sent> messages, final Sent sent, final PublishedTopic target, final int queueId)
    {
        sent.place = new Place(broker, sent.topic, queueId);
        sent.previous = messages.isEmpty() ? null : messages.get(messages.size() - 1);
        messages.add(sent);
        step.send(target, Messages.outgoing(sent));
    }
}
