package io.perigee.client.producer;

import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.producer.TransactionSender;
import io.perigee.common.message.Message;

import java.util.List;
import java.util.concurrent.ExecutorService;

/**
 * A producer whose messages are delivered if, and only if, a local transaction is committed. While it runs it answers
 * all brokers' queries about the undecided transactions of its group, so all producers of a group must see the same
 * local transactions.
 */
public class TransactionMQProducer extends DefaultMQProducer
{
    private volatile TransactionListener transactionListener;
    @SuppressWarnings("deprecation")
    private volatile TransactionCheckListener transactionCheckListener;
    private ExecutorService executorService;
    private int checkThreadPoolMinSize = 1;
    private int checkThreadPoolMaxSize = 1;
    private int checkRequestHoldMax = 2000;
    private volatile TransactionSender transactions;

    public TransactionMQProducer()
    {
    }

    public TransactionMQProducer(final String producerGroup)
    {
        super(producerGroup);
    }

    /**
     * Create a producer of a group, with the signature of RocketMQ's constructor.
     *
     * @param topics has no effect, because the producer answers the checks of transactions in all topics.
     */
    public TransactionMQProducer(final String producerGroup, final List<String> topics)
    {
        super(producerGroup);
    }

    public TransactionMQProducer(final String namespace, final String producerGroup)
    {
        super(namespace, producerGroup);
    }

    /**
     * Create a producer with a {@link #setEnableTrace(boolean) message trace}.
     *
     * @param rpcHook              must be null, because Perigee has no RPC hooks.
     * @param customizedTraceTopic the topic for the trace records; null for the default trace topic.
     */
    public TransactionMQProducer(
        final String producerGroup, final Void rpcHook, final boolean enableMsgTrace, final String customizedTraceTopic)
    {
        super(producerGroup, enableMsgTrace, customizedTraceTopic);
    }

    @Override
    public synchronized void start() throws MQClientException
    {
        if (checkThreadPoolMaxSize < 1 || checkRequestHoldMax < 1)
        {
            throw new MQClientException("checkThreadPoolMaxSize is " + checkThreadPoolMaxSize +
                " and checkRequestHoldMax " + checkRequestHoldMax + ", but both must be 1 or more", null);
        }
        super.start();
        transactions = new TransactionSender(this, sender());
    }

    /** Wait for the answers to commits and rollbacks, up to the send timeout, and then shut the producer down. */
    @Override
    public synchronized void shutdown()
    {
        final TransactionSender running = transactions;
        transactions = null;
        if (null != running)
        {
            running.close();
        }
        super.shutdown();
    }

    @Override
    public TransactionSendResult sendMessageInTransaction(final Message msg, final Object arg)
        throws MQClientException
    {
        final TransactionSender running = transactions;
        final TransactionListener listener = transactionListener;
        if (null == listener)
        {
            throw new MQClientException("TransactionListener is null: call setTransactionListener first", null);
        }
        if (null == running)
        {
            throw notRunning();
        }

        return running.send(msg, listener, arg);
    }

    public TransactionListener getTransactionListener()
    {
        return transactionListener;
    }

    /**
     * Set the listener that runs local transactions, and reports their outcome when the broker asks for it. A producer
     * without any listener does not answer these queries.
     */
    public void setTransactionListener(final TransactionListener transactionListener)
    {
        this.transactionListener = transactionListener;
    }

    /**
     * The listener that answers the broker's checks of undecided transactions; null if none was set.
     *
     * @deprecated as in RocketMQ: use {@link #getTransactionListener()}.
     */
    @Deprecated
    public TransactionCheckListener getTransactionCheckListener()
    {
        return transactionCheckListener;
    }

    /**
     * Set a listener that answers the broker's checks of undecided transactions, even if a {@link TransactionListener}
     * is set. Sends still need the transaction listener.
     *
     * @deprecated as in RocketMQ: use {@link #setTransactionListener(TransactionListener)}.
     */
    @Deprecated
    public void setTransactionCheckListener(final TransactionCheckListener transactionCheckListener)
    {
        this.transactionCheckListener = transactionCheckListener;
    }

    public ExecutorService getExecutorService()
    {
        return executorService;
    }

    /**
     * Set an executor that answers the broker's checks of undecided transactions, in place of the producer's own
     * threads. Set it before the producer starts. Shutting the producer down also shuts the executor down.
     */
    public void setExecutorService(final ExecutorService executorService)
    {
        this.executorService = executorService;
    }

    public int getCheckThreadPoolMinSize()
    {
        return checkThreadPoolMinSize;
    }

    /** This setter has no effect, because the threads that check transactions start on demand. */
    public void setCheckThreadPoolMinSize(final int checkThreadPoolMinSize)
    {
        this.checkThreadPoolMinSize = checkThreadPoolMinSize;
    }

    public int getCheckThreadPoolMaxSize()
    {
        return checkThreadPoolMaxSize;
    }

    /**
     * Set the largest number of threads that answer the broker's checks of undecided transactions, 1 by default. Set it
     * before the start.
     */
    public void setCheckThreadPoolMaxSize(final int checkThreadPoolMaxSize)
    {
        this.checkThreadPoolMaxSize = checkThreadPoolMaxSize;
    }

    public int getCheckRequestHoldMax()
    {
        return checkRequestHoldMax;
    }

    /**
     * Set how many of the broker's checks of undecided transactions may wait for a thread, 2000 by default; further
     * ones wait at the broker.
     */
    public void setCheckRequestHoldMax(final int checkRequestHoldMax)
    {
        this.checkRequestHoldMax = checkRequestHoldMax;
    }
}
