package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.Cluster;
import io.perigee.broker.everything.world.World;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.LocalTransactionState;
import io.perigee.client.producer.TransactionListener;
import io.perigee.client.producer.TransactionMQProducer;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;

import java.util.Collections;
import java.util.List;

/** A {@link TransactionMQProducer}. */
final class TransactionProducing extends Producing implements TransactionListener
{
    TransactionProducing(final World world)
    {
        super(world, World.ORDERS);
    }

    @Override
    public LocalTransactionState executeLocalTransaction(final Message message, final Object sent)
    {
        return decide((Sent)sent, false);
    }

    @Override
    public LocalTransactionState checkLocalTransaction(final MessageExt message)
    {
        process.onListenerCall();
        return decide(checker.sends.identify(message.getFlag(), message.getBody()), true);
    }

    @Override
    DefaultMQProducer newProducer()
    {
        final TransactionMQProducer created = new TransactionMQProducer(name);
        created.setTransactionListener(this);
        return created;
    }

    @Override
    void sendAndWait()
    {
        final Sent sent = create();
        sent.isTransactional = true;
        final Message message = Messages.classic(sent);
        if (!world.isHealed && 0 == random.nextInt(10))
        {
            // It must be delayed or refused.
            message.setDelayTimeLevel(Cluster.DELAY_LEVELS_MS.size());
            sent.delayMs = Collections.max(Cluster.DELAY_LEVELS_MS);
        }
        call(List.of(sent), () -> onResult(List.of(sent), producer.sendMessageInTransaction(message, sent)));
    }

    private LocalTransactionState decide(final Sent sent, final boolean isCheck)
    {
        return switch (LocalTransactions.decide(world, sent, isCheck))
        {
            case COMMIT -> LocalTransactionState.COMMIT_MESSAGE;
            case ROLLBACK -> LocalTransactionState.ROLLBACK_MESSAGE;
            case UNKNOWN -> LocalTransactionState.UNKNOW;
        };
    }
}
