package io.perigee.broker.simulation;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscription;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.SteppedConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.sim.TraceKind;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * A member of a group that shares the queues of all brokers, and fails on some messages.
 */
final class SimulatedConsumer implements ClientProcess.Program, FaultPlan.Client
{
    private static final int COMMIT_INTERVAL_MS = 20;
    private static final int RETRY_PAUSE_MS = 20;
    private static final int CALL_LIMIT = 16;
    private static final int SLOW_SHARE = 50;
    private static final long SLOW_MAX_NS = TimeUnit.MILLISECONDS.toNanos(300);
    /** Time for the last commits. */
    private static final long CLOSE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Simulation simulation;
    private final BrokerSwarm swarm;
    private final GroupHistory group;
    private final Map<String, GroupRules> rulesByBroker;
    private final ClientProcess process;
    private final RandomGenerator random;
    private SteppedConsumer consumer;
    private long slowUntilNs;
    private long closeNs;

    /**
     * @param rulesByBroker by name of the broker.
     */
    SimulatedConsumer(
        final Simulation simulation,
        final SimulatedNetwork network,
        final BrokerSwarm swarm,
        final GroupHistory group,
        final Map<String, GroupRules> rulesByBroker,
        final int number)
    {
        this.simulation = simulation;
        this.swarm = swarm;
        this.group = group;
        this.rulesByBroker = rulesByBroker;
        process = new ClientProcess(simulation, network, swarm, "consumer-" + number, number, this);
        random = process.random();
    }

    @Override
    public ClientProcess process()
    {
        return process;
    }

    @Override
    public void configure(final ClientContext context)
    {
        context.set(ClientContext.ROUTE_INTERVAL, ClusterRun.ROUTE_INTERVAL_NS);
    }

    @Override
    public void start(final PerigeeClient client)
    {
        final DefaultMQPushConsumer settings = new DefaultMQPushConsumer(group.name());
        settings.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        settings.setPersistConsumerOffsetInterval(COMMIT_INTERVAL_MS);
        settings.setSuspendCurrentQueueTimeMillis(RETRY_PAUSE_MS);
        settings.setMaxReconsumeTimes(GroupHistory.MAX_RETRIES);
        // Waiting would stop the time of the simulation.
        settings.setAwaitTerminationMillisWhenShutdown(0);
        if (group.isOrderly())
        {
            settings.registerMessageListener((MessageListenerOrderly)(messages, context) ->
                consume(context.getMessageQueue(), messages) ?
                ConsumeOrderlyStatus.SUCCESS : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT);
        }
        else
        {
            settings.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
                consume(context.getMessageQueue(), messages) ?
                ConsumeConcurrentlyStatus.CONSUME_SUCCESS : ConsumeConcurrentlyStatus.RECONSUME_LATER);
        }
        try
        {
            for (int topic = 0; topic < swarm.topicCount(); topic++)
            {
                settings.subscribe(BrokerSwarm.topicName(topic), "*");
            }
        }
        catch (final MQClientException ex)
        {
            throw new AssertionError(ex);
        }
        closeNs = 0;
        consumer = new SteppedConsumer(client, settings);
    }

    @Override
    public int step()
    {
        if (0 != closeNs && simulation.nowNs() >= closeNs)
        {
            consumer.close();
            process.ended();
            return 1;
        }

        // The threads of the listener may run first after a pause of the process.
        int workCount = 0;
        if (simulation.nowNs() >= slowUntilNs)
        {
            for (int i = random.nextInt(CALL_LIMIT); i > 0 && consumer.call(); i--)
            {
                workCount++;
            }
            slowUntilNs = 0 == random.nextInt(SLOW_SHARE) ?
                simulation.nowNs() + random.nextLong(SLOW_MAX_NS) : slowUntilNs;
        }

        return workCount + consumer.step();
    }

    @Override
    public void close()
    {
        if (null != consumer && 0 == closeNs)
        {
            consumer.suspend();
            closeNs = simulation.nowNs() + CLOSE_NS;
        }
    }

    @Override
    public void died()
    {
        consumer = null;
    }

    private boolean consume(final MessageQueue queue, final List<MessageExt> messages)
    {
        if (!rulesByBroker.isEmpty() && !rulesByBroker.get(queue.getBrokerName())
            .isOwner(process.actor().id(), queue.getTopic(), queue.getQueueId()))
        {
            throw new AssertionError(process.actor().name() + " consumes " + queue + ", which is another member's");
        }
        final MessageExt message = messages.get(0);
        final boolean isRetry = queue.getTopic().startsWith(Subscription.RETRY_TOPIC_PREFIX);
        final boolean succeeds = group.onMessage(message, isRetry);
        if (isRetry)
        {
            simulation.trace().record(
                TraceKind.MESSAGE_RETRIED, process.actor().id(), message.getQueueOffset(), message.getReconsumeTimes());
        }
        if (!succeeds)
        {
            simulation.trace().record(
                TraceKind.MESSAGE_FAILED, process.actor().id(), message.getQueueOffset(), message.getReconsumeTimes());
        }

        return succeeds;
    }
}
