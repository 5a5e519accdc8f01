package io.perigee.broker.samples;

import io.perigee.client.producer.LocalTransactionState;
import io.perigee.client.producer.TransactionListener;
import io.perigee.client.producer.TransactionMQProducer;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;

import java.nio.charset.StandardCharsets;

/** Commits one transaction, rolls one back, and leaves one open. The body of each message names its state. */
public final class TransactionSample implements TransactionListener
{
    private TransactionSample()
    {
    }

    public static void main(final String[] args) throws Exception
    {
        final TransactionMQProducer producer = new TransactionMQProducer("shop");
        producer.setNamesrvAddr(args[0]);
        producer.setTransactionListener(new TransactionSample());
        producer.start();
        for (final LocalTransactionState state : LocalTransactionState.values())
        {
            producer.sendMessageInTransaction(
                new Message("sales", state.name().getBytes(StandardCharsets.UTF_8)), state);
        }
        producer.shutdown();
    }

    @Override
    public LocalTransactionState executeLocalTransaction(final Message message, final Object state)
    {
        return (LocalTransactionState)state;
    }

    @Override
    public LocalTransactionState checkLocalTransaction(final MessageExt message)
    {
        return LocalTransactionState.UNKNOW;
    }
}
