package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sends;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.client.TransactionDecision;
import io.perigee.client.TransactionHandler;
import io.perigee.client.TransactionInfo;
import io.perigee.client.TransactionPublisher;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** A {@link TransactionPublisher} at one broker. It ends some transactions late, and can die while it does. */
final class TransactionPublishing extends Sender implements TransactionHandler
{
    private final String broker;
    private final Map<Long, Sent> inFlight = new HashMap<>();
    private final Map<Long, Sent> byId = new HashMap<>();
    private final List<Long> undecided = new ArrayList<>();
    private final boolean isMortal = random.nextBoolean();
    private TransactionPublisher publisher;

    private TransactionPublishing(final World world, final String broker)
    {
        super(world, World.ORDERS);
        this.broker = broker;
    }

    /** One or two producers, which answer each other's checks. */
    static List<Workload> group(final World world)
    {
        final String broker = world.any(world.cluster.brokers);
        return Feature.members(world, () -> new TransactionPublishing(world, broker));
    }

    @Override
    public TransactionDecision onPrepared(final long sequence, final long transactionId)
    {
        final Sent sent = inFlight.remove(sequence);
        onAnswer(sent, ErrorCode.OK, Sends.NO_OFFSET);
        byId.put(transactionId, sent);
        final TransactionDecision decision = LocalTransactions.decide(world, sent, false);
        if (TransactionDecision.UNKNOWN == decision && Messages.waitsLong(sent))
        {
            undecided.add(transactionId);
        }
        return decision;
    }

    @Override
    public void onEnded(final long transactionId, final boolean isCommit, final ErrorCode status)
    {
        // The publisher itself rolls back a half message that the slaves have not confirmed.
        if (ErrorCode.OK != status && process.isAlive() && (isCommit || byId.containsKey(transactionId)))
        {
            checker.sends.onEndFailed(byId.get(transactionId), status);
        }
    }

    @Override
    public void onFailure(final long sequence, final ErrorCode status)
    {
        onAnswer(inFlight.remove(sequence), status, Sends.NO_OFFSET);
    }

    @Override
    public TransactionDecision onCheck(final TransactionInfo transaction, final RecordView message)
    {
        final Sent sent = checker.sends.identify(message);
        byId.put(transaction.id(), sent);
        return LocalTransactions.decide(world, sent, true);
    }

    @Override
    void connect()
    {
        publisher = process.connect().addTransactionPublisher(topic, broker, name, this);
        process.poll(publisher::poll);
        process.onExit(publisher::close);
    }

    @Override
    void send()
    {
        if (!world.isHealed && !undecided.isEmpty() && 0 == random.nextInt(12))
        {
            endLate(undecided.remove(undecided.size() - 1));
        }

        final Sent sent = 0 == random.nextInt(20) ? create(random.nextInt(1_400, 3_500)) : create();
        sent.isTransactional = true;
        final long sequence = publisher.prepare(random.nextBoolean() ?
            Messages.byKey(sent, broker, publisher.queueCount()) :
            Messages.outgoing(sent).queueId(random.nextInt(World.QUEUES)));
        if (sequence > 0)
        {
            inFlight.put(sequence, sent);
            unanswered.add(sent);
        }
    }

    private void endLate(final long id)
    {
        final boolean isSent = byId.get(id).isCommitted ? publisher.commit(id) : publisher.rollback(id);
        if (isSent && isMortal)
        {
            world.simulation.queue().schedule(random.nextLong(MILLISECONDS.toNanos(50)), process::kill);
        }
    }
}
