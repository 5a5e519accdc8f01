package io.perigee.broker.simulation;

import io.perigee.broker.history.History;
import io.perigee.broker.history.MessageContent;
import io.perigee.broker.history.SentMessages;
import io.perigee.broker.history.SentMessages.Outcome;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.producer.SteppedProducer;
import io.perigee.client.producer.SendResult;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageAccessor;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.exception.RemotingTimeoutException;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.sim.TraceKind;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * A producer for several brokers. It sends in bursts, half of the messages to the queue of a key, the others to any.
 */
final class SimulatedProducer implements ClientProcess.Program, FaultPlan.Client
{
    private static final int BURST_LIMIT = 20;
    private static final int PENDING_LIMIT = 64;
    private static final int MAX_LIVES = 100_000;
    private static final long THINK_TIME_MAX_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long TIMEOUT_MIN_NS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final long TIMEOUT_MAX_NS = TimeUnit.SECONDS.toNanos(3);

    private final Simulation simulation;
    private final BrokerSwarm swarm;
    private final History history;
    private final ClusterKeys keys;
    private final ClientProcess process;
    private final RandomGenerator random;
    private final List<Pending> pending = new ArrayList<>();
    private SteppedProducer producer;
    private List<MessageQueue> queues = List.of();
    private int sender;
    private long nextBurstNs;
    private int burst;
    private long quota = Long.MAX_VALUE;
    /** Time in which every send must succeed; 0 as long as there are faults. */
    private long successNs;

    SimulatedProducer(
        final Simulation simulation,
        final SimulatedNetwork network,
        final BrokerSwarm swarm,
        final History history,
        final ClusterKeys keys,
        final int number)
    {
        this.simulation = simulation;
        this.swarm = swarm;
        this.history = history;
        this.keys = keys;
        sender = number * MAX_LIVES;
        process = new ClientProcess(simulation, network, swarm, "producer-" + number, number, this);
        random = process.random();
    }

    @Override
    public ClientProcess process()
    {
        return process;
    }

    /** Send so many more messages, each of which must be stored within a time. */
    void finish(final long count, final long timeNs)
    {
        quota = count;
        successNs = timeNs;
    }

    boolean isDone()
    {
        return quota <= 0 && pending.isEmpty() && null != producer;
    }

    /** How many queues are known. */
    int queueCount()
    {
        return null == producer ? 0 : producer.queues().size();
    }

    @Override
    public void configure(final ClientContext context)
    {
        context.set(ClientContext.ROUTE_INTERVAL, ClusterRun.ROUTE_INTERVAL_NS);
    }

    @Override
    public void start(final PerigeeClient client)
    {
        sender++;
        producer = new SteppedProducer(client, BrokerSwarm.topicName(0));
        queues = List.of();
    }

    @Override
    public void close()
    {
        if (null != producer)
        {
            producer.close();
            complete();
            process.ended();
        }
    }

    @Override
    public void died()
    {
        producer = null;
        pending.forEach((send) -> onUnknown(send.id));
        pending.clear();
    }

    @Override
    public int step()
    {
        int workCount = producer.step() + complete();
        if (producer.queues() != queues)
        {
            queues = producer.queues();
            simulation.trace().record(TraceKind.ROUTE_CHANGED, process.actor().id(), queues.size());
        }

        if (simulation.nowNs() >= nextBurstNs)
        {
            burst = random.nextInt(1, BURST_LIMIT);
            nextBurstNs = simulation.nowNs() + random.nextLong(1, THINK_TIME_MAX_NS);
        }

        while (burst > 0 && quota > 0 && !queues.isEmpty() && pending.size() < PENDING_LIMIT)
        {
            send();
            burst--;
            quota--;
            workCount++;
        }

        return workCount;
    }

    private void send()
    {
        final boolean isLarge = random.nextDouble() < swarm.largeProbability();
        final int bodyLength = random.nextInt(
            MessageContent.MIN_BODY_LENGTH, isLarge ? swarm.maxBodyLength() / 2 : swarm.smallBodyLength());
        final MessageQueue queue =
            random.nextBoolean() ? keys.select(process.actor(), queues, random.nextInt(ClusterKeys.COUNT)) : null;
        final long timeoutNs = 0 == successNs ? random.nextLong(TIMEOUT_MIN_NS, TIMEOUT_MAX_NS) : successNs;
        final long id = history.sent().add(0, 0, bodyLength);
        history.sent().onSent(id);
        if (null != queue)
        {
            history.sent().keepOrder(id, sender);
        }

        final byte[] body = new byte[bodyLength];
        MessageContent.writeBody(new UnsafeBuffer(body), 0, id, bodyLength);
        final Message message = new Message(BrokerSwarm.topicName(0), MessageContent.tag(id), body);
        message.setFlag(MessageContent.userFlag(id));
        // Otherwise the client adds an id that differs in each run.
        MessageAccessor.putProperty(
            message, MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX, Long.toString(id));
        try
        {
            pending.add(new Pending(id, queue, 0 != successNs, producer.send(message, queue, timeoutNs)));
        }
        catch (final MQClientException ex)
        {
            throw new AssertionError("the client refuses a valid message", ex);
        }
    }

    private int complete()
    {
        int count = 0;
        final Iterator<Pending> iterator = pending.iterator();
        while (iterator.hasNext())
        {
            final Pending send = iterator.next();
            if (send.result.isDone())
            {
                iterator.remove();
                onOutcome(send, send.result.handle((result, failure) -> failure).join());
                count++;
            }
            else if (null == send.firstBroker)
            {
                send.firstBroker = SteppedProducer.brokerOf(send.result);
            }
        }

        return count;
    }

    private void onOutcome(final Pending send, final Throwable failure)
    {
        if (null == failure)
        {
            onStored(send, send.result.join());
        }
        else if (send.mustSucceed)
        {
            throw new AssertionError("without faults, message " + send.id + " to " +
                (null == send.queue ? "any queue" : send.queue) + " was not stored: " + failure, failure);
        }
        else if (isUnknown(failure))
        {
            onUnknown(send.id);
        }
        else
        {
            simulation.trace().record(TraceKind.REFUSED, process.actor().id(), send.id);
            history.sent().onOutcome(send.id, Outcome.REFUSED);
        }
    }

    private void onStored(final Pending send, final SendResult result)
    {
        final MessageQueue queue = result.getMessageQueue();
        if (null != send.queue && !send.queue.equals(queue))
        {
            throw new AssertionError("message " + send.id + " to " + send.queue + " was stored in " + queue);
        }

        simulation.trace().record(TraceKind.ACKNOWLEDGED, process.actor().id(), send.id, result.getQueueOffset());
        if (null != send.firstBroker && !send.firstBroker.equals(queue.getBrokerName()))
        {
            simulation.trace().record(TraceKind.SEND_MOVED, process.actor().id(), send.id);
        }

        history.onAcknowledged(send.id, ClusterRun.queue(swarm, queue.getBrokerName(), queue.getQueueId()),
            result.getQueueOffset(), SentMessages.UNKNOWN, history.era());
    }

    private void onUnknown(final long id)
    {
        simulation.trace().record(TraceKind.OUTCOME_UNKNOWN, process.actor().id(), id);
        history.sent().onOutcome(id, Outcome.UNKNOWN);
    }

    /** Whether the message may be stored all the same. After every other failure it is not. */
    private static boolean isUnknown(final Throwable failure)
    {
        return failure instanceof RemotingTimeoutException || failure instanceof MQBrokerException &&
            ((MQBrokerException)failure).getErrorMessage().contains(ErrorCode.OUTCOME_UNKNOWN.label());
    }

    /** A send without an outcome. */
    private static final class Pending
    {
        private final long id;
        private final MessageQueue queue;
        private final boolean mustSucceed;
        private final CompletableFuture<SendResult> result;
        private String firstBroker;

        private Pending(
            final long id,
            final MessageQueue queue,
            final boolean mustSucceed,
            final CompletableFuture<SendResult> result)
        {
            this.id = id;
            this.queue = queue;
            this.mustSucceed = mustSucceed;
            this.result = result;
        }
    }
}
