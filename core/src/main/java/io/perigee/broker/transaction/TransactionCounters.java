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

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Counts checks and outcomes for the sequencer. As a duty of housekeeping it logs transactions that are overdue or were
 * given up.
 */
public final class TransactionCounters implements Duty
{
    private final AtomicCounter checks;
    private final AtomicCounter committed;
    private final AtomicCounter rolledBack;
    private final DeferredReporter<Transaction> givenUp;
    private final Consumer<Transaction> report;
    private final AtomicReference<Overdue> unreported = new AtomicReference<>();
    private final Consumer<String> noticeHandler;

    private record Overdue(Transaction first, int groupCount)
    {
    }

    public TransactionCounters(final BrokerContext ctx)
    {
        final BrokerCounters counters = ctx.counters();
        final ErrorHandler errorHandler = ctx.errorHandler();
        final ErrorCode code = ErrorCode.TRANSACTION_GIVEN_UP;
        noticeHandler = ctx.noticeHandler();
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
        final Overdue overdue = unreported.getAndSet(null);
        if (null != overdue)
        {
            final ErrorCode code = ErrorCode.TRANSACTION_OVERDUE;
            noticeHandler.accept(code.label() + " " + code.sentence() + ": " + overdue.first + ", which has " +
                overdue.groupCount + " open. " + code.hint().replace("GROUP", overdue.first.group));
        }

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

    /** @param groupCount of the open transactions of its group. */
    void onOverdue(final Transaction first, final int groupCount)
    {
        unreported.set(new Overdue(first, groupCount));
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
