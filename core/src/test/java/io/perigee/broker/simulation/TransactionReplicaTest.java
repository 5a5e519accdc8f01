package io.perigee.broker.simulation;

import io.perigee.client.PerigeeClient;
import io.perigee.client.TransactionDecision;
import io.perigee.client.TransactionHandler;
import io.perigee.client.TransactionInfo;
import io.perigee.client.TransactionPublisher;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Transactions at a master with a slave. */
class TransactionReplicaTest extends ReplicationFixture implements ClientProcess.Program, TransactionHandler
{
    private final List<String> events = new ArrayList<>();
    private final ClientProcess process =
        new ClientProcess(set.simulation, set.network, CALM, "shop", set.nextClient++, this);
    private TransactionPublisher transactions;

    @Test
    void shouldCheckAtAPromotedSlave()
    {
        final SimulatedReplica slave = addSlave();
        prepare();
        set.awaitEqualLogs();
        stop(master);
        set.master = slave;
        slave.context().replica().isPromoted = true;
        set.await(() -> events.size() > 2, "there is no check");

        assertEquals(List.of("prepared", "check", "ended OK"), events);
    }

    @Override
    public void start(final PerigeeClient client)
    {
        transactions = client.addTransactionPublisher(BrokerSwarm.topicName(0), "", "shop", this);
    }

    @Override
    public int step()
    {
        return transactions.poll();
    }

    @Override
    public void died()
    {
        throw new AssertionError("the producer has died");
    }

    @Override
    public TransactionDecision onPrepared(final long sequence, final long transactionId)
    {
        events.add("prepared");
        return TransactionDecision.UNKNOWN;
    }

    @Override
    public void onFailure(final long sequence, final ErrorCode status)
    {
        events.add(status.name());
    }

    @Override
    public TransactionDecision onCheck(final TransactionInfo transaction, final RecordView message)
    {
        events.add("check");
        return TransactionDecision.COMMIT;
    }

    @Override
    public void onEnded(final long transactionId, final boolean isCommit, final ErrorCode status)
    {
        events.add("ended " + status);
    }

    private void prepare()
    {
        set.await(() -> process.isUp() && transactions.prepare(0, new UnsafeBuffer(new byte[1]), 0, 1) > 0, "no send");
        set.await(() -> !events.isEmpty(), "there is no answer");
    }
}
