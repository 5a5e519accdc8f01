package io.perigee.faultlab.group;

import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import org.agrona.concurrent.Agent;

import java.util.Arrays;
import java.util.BitSet;

/** Reads the topic of the transactions while they are made, and compares each message with the ledger. */
final class TransactionReader implements Agent
{
    private static final int POLL_LIMIT = 256;

    private final BitSet delivered = new BitSet();
    private final TransactionLedger ledger;
    private final Subscriber subscriber;
    private volatile Throwable failure;
    private volatile int count;

    TransactionReader(final PerigeeClient client, final TransactionLedger ledger)
    {
        this.ledger = ledger;
        subscriber = client.addSubscriber(new Subscription().topic(TransactionHost.TOPIC).fromEarliest());
    }

    @Override
    public int doWork()
    {
        return subscriber.poll(this::onMessage, POLL_LIMIT);
    }

    @Override
    public void onClose()
    {
        subscriber.close();
    }

    @Override
    public String roleName()
    {
        return "transaction-reader";
    }

    void onError(final Throwable error)
    {
        failure = null == failure ? error : failure;
    }

    /** Messages so far, each of another committed transaction. Any thread; throws the first violation. */
    int count()
    {
        if (null != failure)
        {
            throw new AssertionError(failure.getMessage(), failure);
        }
        return count;
    }

    private void onMessage(final RecordView message)
    {
        final int number = message.userFlag();
        final byte[] body = new byte[message.bodyLength()];
        message.buffer().getBytes(message.bodyOffset(), body);
        if (TransactionLedger.COMMITTED != ledger.outcome(number))
        {
            onError(new AssertionError("transaction " + number + " is not committed, but delivered: " + message));
        }
        else if (delivered.get(number))
        {
            onError(new AssertionError("transaction " + number + " is delivered twice: " + message));
        }
        else if (!Arrays.equals(TransactionLedger.body(number), body))
        {
            onError(new AssertionError("transaction " + number + " has another body: " + message));
        }
        delivered.set(number);
        count++;
    }
}
