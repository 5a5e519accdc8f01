package io.perigee.faultlab.group;

import io.perigee.faultlab.experiment.Counts;
import io.perigee.process.RunException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.impl.MQClientManager;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.sysflag.MessageSysFlag;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.header.EndTransactionRequestHeader;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

import static io.perigee.faultlab.group.TransactionLedger.COMMITTED;
import static io.perigee.faultlab.group.TransactionLedger.ROLLED_BACK;

/**
 * Apache's producer makes the transactions of a ledger. Those with even numbers end one-way, or by a check. The others
 * are held open, and end with a request that is repeated until it succeeds, as in Flink's sink. No check decides them,
 * so a success without an effect leaves them open. Thread-safe.
 */
final class RocketMqTransactions implements TransactionListener, AutoCloseable
{
    private static final String GROUP = "bank";
    private static final int SENDERS = 4;
    /** By each sender, so that each kill meets open transactions. */
    private static final int HELD = 4;
    private static final int ROLLBACK_SHARE = 5;
    private static final long PAUSE_MS = 5;
    private static final int ROUTE_INTERVAL_MS = 100;

    private final TransactionMQProducer producer = new TransactionMQProducer(GROUP);
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(SENDERS);
    private final List<Sender> senders = Stream.generate(Sender::new).limit(SENDERS).toList();
    private final Set<Integer> heldNumbers = ConcurrentHashMap.newKeySet();
    private final Counts counts = new Counts();
    private final TransactionLedger ledger;
    private MQClientInstance client;
    private volatile int killCount;
    private volatile boolean isFinishing;
    private volatile Exception lastFailure;

    RocketMqTransactions(final TransactionLedger ledger)
    {
        this.ledger = ledger;
    }

    void start(final String nameServers)
    {
        producer.setNamesrvAddr(nameServers);
        producer.setPollNameServerInterval(ROUTE_INTERVAL_MS);
        producer.setCompressMsgBodyOverHowmuch(Integer.MAX_VALUE);
        // A repeated half message would be a second transaction, as in RocketMQ.
        producer.setRetryTimesWhenSendFailed(0);
        producer.setTransactionListener(this);
        try
        {
            producer.start();
        }
        catch (final MQClientException ex)
        {
            throw new RunException("RocketMQ's producer does not start: " + ex.getMessage(), ex);
        }
        client = MQClientManager.getInstance().getOrCreateMQClientInstance(producer);
        senders.forEach((sender) -> threads.scheduleWithFixedDelay(sender, 0, PAUSE_MS, TimeUnit.MILLISECONDS));
    }

    boolean uses(final GatewayProcess gateway)
    {
        return gateway.brokerAddress().equals(client.findBrokerAddressInPublish(GroupRig.NAME));
    }

    synchronized void onKill()
    {
        killCount++;
    }

    /** Wait until each sender has ended a held transaction that began after the last kill. */
    void awaitProgress(final GroupRig rig)
    {
        await(rig, (sender) -> killCount == sender.survivedKills);
    }

    /** Begin no more transactions, and end the held ones. Checks are still answered. */
    void finish(final GroupRig rig)
    {
        isFinishing = true;
        await(rig, (sender) -> sender.isDone);
    }

    synchronized void report(final Counts total)
    {
        total.addAll(counts);
    }

    @Override
    public LocalTransactionState executeLocalTransaction(final Message message, final Object argument)
    {
        final int number = message.getFlag();
        if (1 == number % 2)
        {
            heldNumbers.add(number);
        }
        return answer(number, 0 == number % ROLLBACK_SHARE ? ROLLED_BACK : COMMITTED);
    }

    @Override
    public LocalTransactionState checkLocalTransaction(final MessageExt message)
    {
        final LocalTransactionState state = answer(message.getFlag(), ROLLED_BACK);
        count("checks answered with " + state);
        return state;
    }

    @Override
    public void close()
    {
        threads.shutdownNow();
        producer.shutdown();
    }

    private LocalTransactionState answer(final int number, final int proposedOutcome)
    {
        final boolean isCommit = COMMITTED == ledger.decide(number, proposedOutcome);
        if (heldNumbers.contains(number))
        {
            return LocalTransactionState.UNKNOW;
        }
        return isCommit ? LocalTransactionState.COMMIT_MESSAGE : LocalTransactionState.ROLLBACK_MESSAGE;
    }

    private void await(final GroupRig rig, final Predicate<Sender> condition)
    {
        if (!rig.await(GroupRig.TIMEOUT, () -> senders.stream().allMatch(condition)))
        {
            throw new AssertionError(
                "transactions do not end after kill " + killCount + "; the last failure: " + lastFailure, lastFailure);
        }
    }

    private synchronized void count(final String name)
    {
        counts.count(name);
    }

    private record Held(SendResult half, boolean isCommit, int killsBefore)
    {
    }

    private final class Sender implements Runnable
    {
        private final ArrayDeque<Held> held = new ArrayDeque<>();
        private volatile int survivedKills = -1;
        private volatile boolean isDone;

        @Override
        public void run()
        {
            try
            {
                if (!isFinishing && held.size() <= HELD)
                {
                    begin(ledger.begin());
                }
                else if (held.isEmpty())
                {
                    isDone = true;
                }
                else
                {
                    end(held.getFirst());
                    survivedKills = held.remove().killsBefore;
                }
            }
            catch (final Exception ex)
            {
                lastFailure = ex;
            }
        }

        private void begin(final int number) throws MQClientException
        {
            final int killsBefore = killCount;
            final SendResult half = producer.sendMessageInTransaction(
                new Message(TransactionHost.TOPIC, "", "", number, TransactionLedger.body(number), true), null);
            if (heldNumbers.contains(number))
            {
                held.add(new Held(half, COMMITTED == ledger.outcome(number), killsBefore));
            }
        }

        private void end(final Held transaction) throws RemotingException, InterruptedException
        {
            final EndTransactionRequestHeader end = new EndTransactionRequestHeader();
            end.setProducerGroup(GROUP);
            end.setTransactionId(transaction.half.getTransactionId());
            end.setTranStateTableOffset(transaction.half.getQueueOffset());
            end.setCommitOrRollback(transaction.isCommit ?
                MessageSysFlag.TRANSACTION_COMMIT_TYPE : MessageSysFlag.TRANSACTION_ROLLBACK_TYPE);

            final RemotingCommand response = client.getMQClientAPIImpl().getRemotingClient().invokeSync(
                client.findBrokerAddressInPublish(GroupRig.NAME),
                RemotingCommand.createRequestCommand(RequestCode.END_TRANSACTION, end), producer.getSendMsgTimeout());
            if (ResponseCode.SUCCESS != response.getCode())
            {
                count("ends refused with result " + response.getCode() + " and repeated");
                throw new RunException(response.getRemark());
            }
            count((transaction.isCommit ? "commits" : "rollbacks") + " answered with success" +
                (killCount == transaction.killsBefore ? "" : " across a kill"));
        }
    }
}
