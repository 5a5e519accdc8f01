package io.perigee.broker.transaction;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.broker.state.DeferredReporter;
import io.perigee.pipeline.Duty;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.TransactionOutcome;
import io.perigee.transport.TransportException;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.function.Consumer;

/** Counts checks and outcomes for the sequencer. As a duty of housekeeping it logs transactions that were given up. */
public final class TransactionCounters implements Duty
{
    private final AtomicCounter checks;
    private final AtomicCounter committed;
    private final AtomicCounter rolledBack;
    private final DeferredReporter<Transaction> givenUp;
    private final Consumer<Transaction> report;

    public TransactionCounters(final BrokerContext ctx)
    {
        final BrokerCounters counters = ctx.counters();
        final ErrorHandler errorHandler = ctx.errorHandler();
        final ErrorCode code = ErrorCode.TRANSACTION_GIVEN_UP;
        checks = counters.newCounter(BrokerCounters.TYPE_TRANSACTION_CHECKS, "transaction checks");
        committed = counters.newCounter(BrokerCounters.TYPE_TRANSACTIONS_COMMITTED, "transactions committed");
        rolledBack = counters.newCounter(BrokerCounters.TYPE_TRANSACTIONS_ROLLED_BACK, "transactions rolled back");
        givenUp = new DeferredReporter<>(
            counters.newCounter(BrokerCounters.TYPE_TRANSACTIONS_GIVEN_UP, "transactions given up"));
        report = (ended) -> errorHandler.onError(
            new TransportException(code, code.label() + " " + code.sentence() + ": " + ended + ". " + code.hint()));
    }

    @Override
    public int perform(final long nowNs)
    {
        return givenUp.report(report);
    }

    @Override
    public String roleName()
    {
        return "transactions";
    }

    void onCheck()
    {
        checks.increment();
    }

    void onEnd(final Transaction ended, final TransactionOutcome outcome)
    {
        if (TransactionOutcome.GIVEN_UP == outcome)
        {
            givenUp.add(ended);
        }
        else if (TransactionOutcome.LOST != outcome)
        {
            (TransactionOutcome.COMMITTED == outcome ? committed : rolledBack).increment();
        }
    }
}
