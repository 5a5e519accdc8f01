package io.perigee.gateway.differential.classic;

import io.perigee.gateway.differential.Run;
import io.perigee.gateway.differential.Scenario;
import io.perigee.gateway.differential.Side;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageClientExt;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import static io.perigee.gateway.GatewayFixture.newName;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Sends, reads, returns and looks up messages. This package also runs on Perigee's classic API, so it uses only the
 * classes that both clients have.
 */
@SuppressWarnings("deprecation")
public final class ClassicScenario implements Scenario
{
    private static final int STEPS = 12;
    private static final Comparator<MessageExt> BY_PLACE =
        Comparator.comparing(MessageExt::getQueueId).thenComparing(MessageExt::getQueueOffset);
    private static final MessageSelector ALL = MessageSelector.byTag("*");

    private final Run run;
    private final Sends sends;
    private final MessageQueue plain;
    private final MessageQueue delayed;
    private final MessageQueue committed;
    private final MessageQueue retries;
    private final MessageQueue deadLetters;
    private final int maxRetries;
    private final boolean hasPushConsumer;
    private DefaultMQPullConsumer consumer;
    private long pushedCount;

    /** The pulls from an offset to the end of a queue; a broker may divide the messages among them in any way. */
    private record Pulled(List<MessageExt> messages, PullStatus status, long next, long minOffset, long maxOffset)
    {
    }

    public ClassicScenario(final Run run)
    {
        this.run = run;
        sends = new Sends(run);
        plain = new MessageQueue(run.name("t"), Side.BROKER, 0);
        delayed = new MessageQueue(run.name("t"), Side.BROKER, 1);
        committed = new MessageQueue(run.name("tx"), Side.BROKER, 0);
        retries = new MessageQueue("%RETRY%" + run.name("g"), Side.BROKER, 0);
        deadLetters = new MessageQueue("%DLQ%" + run.name("g"), Side.BROKER, 0);
        maxRetries = run.pick(0, 1, 16, 16);
        hasPushConsumer = 0 == run.random().nextInt(10);
    }

    @Override
    public void act() throws Exception
    {
        if (sends.counts.isEmpty())
        {
            run.newTopic("t", 2);
            run.newTopic("tx", 1);
            sends.plain(plain);
        }
        withConsumer(() ->
        {
            for (int i = 0; i < STEPS; i++)
            {
                step();
            }
            sendBack();
        });
        sends.delayed(delayed);
        sends.transaction(committed, run.pick(true, false, false));
    }

    @Override
    public void check() throws Exception
    {
        sends.awaitAll();
        withConsumer(() -> sends.counts.keySet()
            .forEach((queue) -> run.observe("pull", queue, () -> pull(queue, ALL, 0, 32))));
        if (hasPushConsumer)
        {
            push();
        }
    }

    private void step() throws Exception
    {
        switch (run.random().nextInt(12))
        {
            case 0 -> sends.bad(plain);
            case 1 -> sends.withheld(delayed);
            case 2 -> sends.recall(delayed.getTopic(), committed.getTopic());
            case 3 -> sends.transaction(committed, false);
            case 4 -> lookUp();
            case 5 -> pullSome(MessageSelector.byTag(run.pick("*", "", "a", "a || b", "Aa", "ü x||none", "none")));
            case 6 -> pullSome(MessageSelector.bySql(run.pick("n > 3", "n BETWEEN 2 AND 8 AND TAGS = 'a'",
                "text IS NULL", "TAGS IN ('b', 'BB') OR text = 'x'", "NOT (text = 'x')", "text <> 'xy'",
                "KEYS = 'k'", "text STARTSWITH 'x'", "text NOT CONTAINS 'y'")));
            default -> sends.plain(plain);
        }
    }

    private void pullSome(final MessageSelector selector)
    {
        final long count = sends.counts.get(plain);
        final long offset = run.pick(0L, 0L, 0L, count / 2, count - 1, count, count + 1, Long.MAX_VALUE);
        final int maxCount = run.pick(1, 3, 32);
        sends.await(plain);
        run.observe("pull", selector.getExpression() + " at " + offset, () -> pull(plain, selector, offset, maxCount));
    }

    private Pulled pull(final MessageQueue queue, final MessageSelector selector, final long offset, final int maxCount)
        throws Exception
    {
        final List<MessageExt> messages = new ArrayList<>();
        long next = offset;
        while (true)
        {
            final PullResult result = consumer.pull(queue, selector, next, maxCount, Side.TIMEOUT_MS);
            if (PullStatus.FOUND == result.getPullStatus())
            {
                assertTrue(result.getMsgFoundList().size() <= maxCount);
                messages.addAll(result.getMsgFoundList());
            }
            else if (PullStatus.NO_MATCHED_MSG != result.getPullStatus())
            {
                return new Pulled(messages, result.getPullStatus(), result.getNextBeginOffset(),
                    result.getMinOffset(), result.getMaxOffset());
            }
            assertTrue(result.getNextBeginOffset() > next);
            next = result.getNextBeginOffset();
        }
    }

    private MessageExt anyMessage(final MessageQueue... queues) throws Exception
    {
        final MessageQueue wanted = run.pick(queues);
        final MessageQueue queue = sends.counts.getOrDefault(wanted, 0L) > 0 ? wanted : plain;
        sends.await(queue);
        return pull(queue, ALL, run.random().nextLong(sends.counts.get(queue)), 32).messages.get(0);
    }

    private void sendBack() throws Exception
    {
        final MessageExt message = anyMessage(plain, delayed, committed, retries);
        final int level = run.pick(0, 0, 1, -1);
        sends.expect(level < 0 || message.getReconsumeTimes() >= maxRetries ? deadLetters : retries, 1);
        run.perform("sendBack", level, () -> consumer.sendMessageBack(message, level, Side.BROKER));
    }

    private void lookUp() throws Exception
    {
        final MessageClientExt message = (MessageClientExt)anyMessage(plain, delayed, committed, deadLetters);
        final String topic = message.getTopic();
        final String key = run.pick("k", "other", "键", "none");
        run.observe("byOffsetId", "", () -> consumer.viewMessage(topic, message.getOffsetMsgId()));

        // Both brokers index in the background, in the order of their logs.
        final String id = sends.withShortId(plain);
        run.await(() -> null != consumer.viewMessage(plain.getTopic(), id));
        run.observe("byUniqueId", "", () -> consumer.viewMessage(plain.getTopic(), id));
        run.observe("byKey", key, () ->
        {
            final List<MessageExt> found = consumer.queryMessage(topic, key, 64, 0, Long.MAX_VALUE).getMessageList();
            final List<Long> positions = found.stream().map(MessageExt::getCommitLogOffset).toList();
            return Map.of("messages", found.stream().sorted(BY_PLACE).toList(),
                "isOldestFirst", positions.equals(positions.stream().sorted().toList()));
        });
    }

    /** Its group continues at the offsets that it has committed in the last check. */
    private void push() throws Exception
    {
        final String group = run.name("push");
        final List<MessageExt> messages = new CopyOnWriteArrayList<>();
        final DefaultMQPushConsumer push = Producers.of(run.side()).configure(new DefaultMQPushConsumer(group));
        push.setInstanceName(newName("push"));
        // After a rebalance, RocketMQ refuses pulls until a heartbeat. Its client skips that one if another is running.
        push.setHeartbeatBrokerInterval(5_000);
        push.setPersistConsumerOffsetInterval(100);
        push.setAwaitTerminationMillisWhenShutdown(Side.TIMEOUT_MS);
        push.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        push.subscribe(plain.getTopic(), "*");
        push.registerMessageListener((MessageListenerConcurrently)(batch, context) ->
        {
            messages.addAll(batch);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        sends.plain(plain);
        sends.await(plain);
        final long total = sends.counts.get(plain) + sends.counts.get(delayed);
        push.start();
        try
        {
            run.await(() -> pushedCount + messages.size() >= total);
        }
        finally
        {
            push.shutdown();
        }
        pushedCount = total;
        messages.sort(BY_PLACE);
        run.observe("push", "", () -> messages);
        run.await(() -> total == run.side().committed(group, plain.getTopic(), 0, false) +
            run.side().committed(group, plain.getTopic(), 1, false));
    }

    private void withConsumer(final Run.Action action) throws Exception
    {
        consumer = Producers.of(run.side()).configure(new DefaultMQPullConsumer(run.name("g")));
        consumer.setMaxReconsumeTimes(maxRetries);
        consumer.start();
        try
        {
            action.run();
        }
        finally
        {
            consumer.shutdown();
            consumer = null;
        }
    }
}
