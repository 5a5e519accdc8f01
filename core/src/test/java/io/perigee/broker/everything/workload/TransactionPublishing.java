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

import java.util.HashMap;
import java.util.Map;

/** A {@link TransactionPublisher} at one broker. */
final class TransactionPublishing extends Sender implements TransactionHandler
{
    private final String broker;
    private final Map<Long, Sent> inFlight = new HashMap<>();
    private TransactionPublisher publisher;

    TransactionPublishing(final World world)
    {
        super(world, World.ORDERS);
        broker = world.any(world.cluster.brokers);
    }

    @Override
    public TransactionDecision onPrepared(final long sequence, final long transactionId)
    {
        onAnswer(inFlight.get(sequence), ErrorCode.OK, Sends.NO_OFFSET);
        return LocalTransactions.decide(world, inFlight.remove(sequence), false);
    }

    @Override
    public void onFailure(final long sequence, final ErrorCode status)
    {
        onAnswer(inFlight.remove(sequence), status, Sends.NO_OFFSET);
    }

    @Override
    public TransactionDecision onCheck(final TransactionInfo transaction, final RecordView message)
    {
        return LocalTransactions.decide(world, checker.sends.identify(message), true);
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
        final Sent sent = create();
        sent.isTransactional = true;
        final long sequence = publisher.prepare(Messages.outgoing(sent).queueId(random.nextInt(World.QUEUES)));
        if (sequence > 0)
        {
            inFlight.put(sequence, sent);
            unanswered.add(sent);
        }
    }
}
