package io.perigee.gateway.differential;

import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.impl.CommunicationMode;
import org.apache.rocketmq.client.impl.consumer.PullResultExt;
import org.apache.rocketmq.common.BoundaryType;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.common.sysflag.PullSysFlag;
import org.apache.rocketmq.remoting.protocol.body.LockBatchRequestBody;
import org.apache.rocketmq.remoting.protocol.body.UnlockBatchRequestBody;
import org.apache.rocketmq.remoting.protocol.header.PullMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.UpdateConsumerOffsetRequestHeader;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import static io.perigee.gateway.differential.Side.BROKER;
import static io.perigee.gateway.differential.Side.TIMEOUT_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** The single requests of Apache's consumers, also with values that are out of range. */
final class RequestScenario implements Scenario
{
    private static final int STEPS = 16;

    private final Map<String, Long> returnedByTopic = new TreeMap<>();
    private final Map<String, MessageQueue> queues;
    private final Run run;
    private final Side side;
    private final String group;
    private final MessageQueue filled;
    private long count;
    private boolean isNewTopic;

    RequestScenario(final Run run)
    {
        this.run = run;
        side = run.side();
        group = run.name("g");
        filled = new MessageQueue(run.name("t"), BROKER, 0);
        queues = Map.of("filled", filled, "empty", new MessageQueue(run.name("t"), BROKER, 1),
            "noQueue", new MessageQueue(run.name("t"), BROKER, 2),
            "noTopic", new MessageQueue(run.name("missing"), BROKER, 0));
    }

    @Override
    public void act() throws Exception
    {
        isNewTopic = 0 == count;
        if (isNewTopic)
        {
            run.newTopic("t", 2);
            // RocketMQ creates a group at its first pull.
            pull(filled, 0, 1, "*");
        }
        for (int i = run.random().nextInt(4); i >= 0; i--, count++)
        {
            side.producer().send(new Message(filled.getTopic(), "a", new byte[1 + i]), filled);
        }
        awaitCount(filled, count);
        for (int i = 0; i < STEPS; i++)
        {
            step(run.pick("filled", "filled", "filled", "empty", "noQueue", "noTopic"));
        }
        if (0 == run.random().nextInt(4))
        {
            sendOwnRetry();
        }
    }

    @Override
    public void check()
    {
        run.observe("committed", "", () -> side.committed(group, filled.getTopic(), 0, false));
        returnedByTopic.forEach((topic, returned) ->
        {
            final MessageQueue queue = new MessageQueue(topic, BROKER, 0);
            awaitCount(queue, returned);
            run.observe("pullOnce", topic, () -> pull(queue, 0, 32, "*"));
        });
    }

    private void step(final String target)
    {
        final MessageQueue queue = queues.get(target);
        final String address = side.brokerAddress();
        final long offset = run.pick(0L, 0L, -1L, count / 2, count, count + 1);
        final int maxCount = run.pick(1, 2, 32);
        final String tags = run.pick("*", "*", "a", "b");
        final boolean isUpper = run.random().nextBoolean();
        final long timeMs = run.pick(0L, Long.MAX_VALUE);
        switch (run.random().nextInt(10))
        {
            case 0 -> run.observe("minOffset." + target, "", () -> side.api().getMinOffset(address, queue, TIMEOUT_MS));
            case 1 -> run.observe("maxOffset." + target, "", () -> side.api().getMaxOffset(address, queue, TIMEOUT_MS));
            case 2 -> run.observe("offsetByTime." + target, timeMs + " " + isUpper, () -> side.api()
                .searchOffset(address, queue, timeMs, isUpper ? BoundaryType.UPPER : BoundaryType.LOWER, TIMEOUT_MS));
            case 3 -> queryFirstOffset(target);
            case 4 -> commit(target, "empty".equals(target) ? 5 : run.random().nextLong(count + 1));
            case 5, 6 -> lock(queue);
            default -> run.observe("pullOnce." + target, tags + " at " + offset + " of " + count,
                () -> pull(queue, offset, maxCount, tags));
        }
    }

    /** The gateway's answer for a queue with messages changes after 10 minutes, which can pass between two acts. */
    private void queryFirstOffset(final String target)
    {
        final MessageQueue queue = queues.get(target);
        if (isNewTopic || !filled.equals(queue))
        {
            run.perform("firstOffset." + target, "",
                () -> assertEquals(0, side.committed(run.name("new"), queue.getTopic(), queue.getQueueId(), true)));
        }
    }

    private PullResult pull(final MessageQueue queue, final long offset, final int maxCount, final String tags)
        throws Exception
    {
        final PullMessageRequestHeader pull = new PullMessageRequestHeader();
        pull.setConsumerGroup(group);
        pull.setTopic(queue.getTopic());
        pull.setQueueId(queue.getQueueId());
        pull.setQueueOffset(offset);
        pull.setMaxMsgNums(maxCount);
        pull.setSysFlag(PullSysFlag.buildSysFlag(false, false, true, false));
        pull.setCommitOffset(0L);
        pull.setSuspendTimeoutMillis(0L);
        pull.setSubscription(tags);
        pull.setSubVersion(0L);
        pull.setExpressionType("TAG");
        final PullResultExt result =
            (PullResultExt)side.api().pullMessage(side.brokerAddress(), pull, TIMEOUT_MS, CommunicationMode.SYNC, null);
        if (null != result.getMessageBinary())
        {
            result.setMsgFoundList(MessageDecoder.decodes(ByteBuffer.wrap(result.getMessageBinary())));
            result.setMessageBinary(null);
        }
        return result;
    }

    private void commit(final String target, final long offset)
    {
        final UpdateConsumerOffsetRequestHeader commit = new UpdateConsumerOffsetRequestHeader();
        commit.setConsumerGroup(group);
        commit.setTopic(queues.get(target).getTopic());
        commit.setQueueId(queues.get(target).getQueueId());
        commit.setCommitOffset(offset);
        run.perform("commit." + target, offset,
            () -> side.api().updateConsumerOffset(side.brokerAddress(), commit, TIMEOUT_MS));
        run.observe("committed", "", () -> side.committed(group, filled.getTopic(), 0, false));
    }

    private void lock(final MessageQueue queue)
    {
        final String client = run.pick("one", "two");
        if (0 == run.random().nextInt(3))
        {
            final UnlockBatchRequestBody unlock = new UnlockBatchRequestBody();
            unlock.setConsumerGroup(run.name("orderly"));
            unlock.setClientId(client);
            unlock.setMqSet(Set.of(queue));
            run.perform("unlock", "", () -> side.api().unlockBatchMQ(side.brokerAddress(), unlock, TIMEOUT_MS, false));
            return;
        }
        final LockBatchRequestBody lock = new LockBatchRequestBody();
        lock.setConsumerGroup(run.name("orderly"));
        lock.setClientId(client);
        lock.getMqSet().add(queue);
        lock.getMqSet().add(filled);
        run.observe("lock", client, () -> side.api().lockBatchMQ(side.brokerAddress(), lock, TIMEOUT_MS));
    }

    /** As a consumer does after its last orderly attempt, or after a failed send-back. */
    private void sendOwnRetry() throws Exception
    {
        final int attempts = run.pick(1, 2, 3);
        final Message copy = new Message("%RETRY%" + group, new byte[1]);
        copy.putUserProperty(Values.KIND, "own");
        copy.setDelayTimeLevel(3);
        MessageAccessor.putProperty(copy, "RETRY_TOPIC", filled.getTopic());
        MessageAccessor.setReconsumeTime(copy, Integer.toString(attempts));
        MessageAccessor.setMaxReconsumeTimes(copy, "2");
        side.producer().send(copy, new MessageQueue(copy.getTopic(), BROKER, 0));
        returnedByTopic.merge(attempts > 2 ? "%DLQ%" + group : copy.getTopic(), 1L, Long::sum);
    }

    private void awaitCount(final MessageQueue queue, final long expected)
    {
        run.await(() -> side.api().getMaxOffset(side.brokerAddress(), queue, TIMEOUT_MS) >= expected);
    }
}
