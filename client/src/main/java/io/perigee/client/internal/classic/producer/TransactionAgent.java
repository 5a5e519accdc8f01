package io.perigee.client.internal.classic.producer;

import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.TransactionInfo;
import io.perigee.client.common.MQAdminMethods;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.client.internal.shared.TopicRoutes;
import io.perigee.client.internal.shared.TransactionSession;
import io.perigee.client.internal.shared.thread.SharedRunner;
import io.perigee.client.producer.LocalTransactionState;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.Agent;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Sends the ends of a producer's transactions, and takes checks. It has a session with every broker, because a producer
 * that has just started does not know where its predecessor has left transactions. Runs in an I/O thread.
 */
final class TransactionAgent implements Agent, TopicRoutes.Listener
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    private static final String ALL_BROKERS = "";
    private static final int MAX_PENDING_ENDS = 100_000;

    private final Map<String, Broker> brokers = new TreeMap<>();
    private final Queue<End> ends = new ConcurrentLinkedQueue<>();
    private final InFlightLimit pending = new InFlightLimit(MAX_PENDING_ENDS, Long.MAX_VALUE);
    private final PerigeeClient client;
    private final String group;
    private final CheckCalls checks;
    private final LocalTransactions local;
    private final TopicRoutes routes;
    private final SharedRunner runner;
    private volatile boolean isExpecting;
    private volatile boolean isClosing;

    private record End(String brokerName, long id, LocalTransactionState state)
    {
    }

    /**
     * @param client which must be open until {@link #close} has returned.
     */
    TransactionAgent(
        final PerigeeClient client, final String group, final CheckCalls checks, final LocalTransactions local)
    {
        this.client = client;
        this.group = group;
        this.checks = checks;
        this.local = local;
        routes = client.followRoutes(this);
        routes.add(ALL_BROKERS);
        runner = new SharedRunner(this, client.context(), () -> isExpecting);
    }

    void start()
    {
        runner.start();
    }

    /** Called by any thread. An end that finds no room is left to a check. UNKNOW is only for answers to checks. */
    void end(final String brokerName, final long id, final LocalTransactionState state)
    {
        if (pending.tryAcquire(0))
        {
            ends.add(new End(brokerName, id, state));
            runner.wake();
        }
    }

    /** Take no more checks, wait for the answers to the ends, and stop. */
    void close(final long timeoutMs)
    {
        isClosing = true;
        pending.awaitEmpty(timeoutMs);
        runner.close(() ->
        {
            routes.close();
            brokers.values().forEach((broker) -> broker.session.close());
        });
    }

    @Override
    public int doWork()
    {
        End end;
        while (null != (end = ends.poll()))
        {
            brokers.computeIfAbsent(end.brokerName, Broker::new).send(end);
        }
        checks.watch();
        int workCount = routes.poll();
        boolean isAnyExpecting = false;
        for (final Broker broker : brokers.values())
        {
            workCount += broker.poll();
            isAnyExpecting |= broker.session.isExpecting();
        }
        isExpecting = isAnyExpecting;

        return workCount;
    }

    @Override
    public String roleName()
    {
        return "transactions";
    }

    @Override
    public void onRoute(final String topic, final List<BrokerInfo> route, final ErrorCode code)
    {
        onPartialRoute(topic, route);
        for (final Broker broker : List.copyOf(brokers.values()))
        {
            if (ErrorCode.OK == code && !broker.session.isConnected() &&
                route.stream().noneMatch((known) -> broker.name.equals(known.name())))
            {
                brokers.remove(broker.name).session.close();
            }
        }
    }

    @Override
    public void onPartialRoute(final String topic, final List<BrokerInfo> route)
    {
        route.forEach((known) -> brokers.computeIfAbsent(known.name(), Broker::new));
    }

    private final class Broker implements TransactionSession.Listener
    {
        private final String name;
        private final TransactionSession session;
        private ErrorCode lastFault = ErrorCode.OK;

        Broker(final String name)
        {
            this.name = name;
            this.session = client.addTransactionSession(name, group, this);
        }

        void send(final End end)
        {
            if (LocalTransactionState.UNKNOW == end.state)
            {
                session.leaveOpen(end.id);
                pending.release(0);
            }
            else
            {
                session.end(end.id, LocalTransactionState.COMMIT_MESSAGE == end.state);
            }
        }

        int poll()
        {
            final int workCount = session.poll();
            if (lastFault != session.fault() && AccessRefusals.contains(session.fault()))
            {
                final PerigeeException refusal = new PerigeeException(session.fault(), session.explanation());
                LOGGER.log(System.Logger.Level.WARNING, "producer group " + group + " gets no checks from broker " +
                    name + ": " + MQAdminMethods.failure(refusal).getErrorMessage());
            }
            lastFault = session.fault();
            return workCount;
        }

        @Override
        public int roomForChecks()
        {
            return isClosing || !local.canCheck() ? 0 : checks.room();
        }

        @Override
        public void onCheck(final TransactionInfo transaction, final RecordView message)
        {
            final BrokerInfo broker = session.broker();
            checks.add(broker.name(), transaction.id(), message.length(),
                () -> end(broker.name(), transaction.id(), local.check(transaction, message, broker)));
        }

        @Override
        public void onEnded(final long id, final boolean isCommit, final ErrorCode status)
        {
            pending.release(0);
            // With these the broker has the outcome, or checks the transaction.
            if (ErrorCode.OK != status && ErrorCode.SLAVE_NOT_AVAILABLE != status &&
                ErrorCode.OUTCOME_UNKNOWN != status)
            {
                LOGGER.log(System.Logger.Level.WARNING, String.format("broker %s refuses to %s transaction %016x: %s",
                    name, isCommit ? "commit" : "roll back", id, SendFailure.describe(status)));
            }
        }
    }
}
