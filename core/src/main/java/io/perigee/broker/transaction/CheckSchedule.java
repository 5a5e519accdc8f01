package io.perigee.broker.transaction;

import io.perigee.broker.append.ClockSteps;
import io.perigee.broker.config.BrokerContext;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * When transactions are checked. Checks without an outcome become rarer, and end only if the operator has set a limit.
 * A check counts once a listener has answered it, so a group whose producers are absent or stuck loses nothing. Only
 * the leader has the counts: the next one starts them again. Part of the sequencer.
 */
final class CheckSchedule
{
    /** Head start of the other producers after a check without an answer. They query twice in that time. */
    private static final long OTHERS_FIRST_MS = 1000;
    /** After so many checks, each further one waits an interval longer than the one before. */
    private static final int FREQUENT_CHECKS = 15;
    private static final int MAX_INTERVALS = 10;
    /** A transaction is overdue so many intervals after its first check was due. */
    private static final int OVERDUE_INTERVALS = 20;

    /** After its last check; the times rise. */
    private final ArrayDeque<LastCheck> lastChecks = new ArrayDeque<>();
    private final TransactionTable table;
    private final TransactionCounters counters;
    private final BrokerContext ctx;
    private final LongSupplier skippedNs;
    private final long timeoutMs;
    private final long intervalMs;
    /** 0 for no limit. */
    private final int maxChecks;
    private long nextReportMs = Long.MIN_VALUE;

    private record LastCheck(long id, long endMs)
    {
    }

    CheckSchedule(final BrokerContext ctx, final TransactionTable table, final TransactionCounters counters)
    {
        this.ctx = ctx;
        this.table = table;
        this.counters = counters;
        skippedNs = ctx.get(BrokerContext.SKIPPED_TIME);
        timeoutMs = TimeUnit.NANOSECONDS.toMillis(ctx.get(BrokerContext.TRANSACTION_TIMEOUT));
        intervalMs = TimeUnit.NANOSECONDS.toMillis(ctx.get(BrokerContext.TRANSACTION_CHECK_INTERVAL));
        maxChecks = ctx.get(BrokerContext.TRANSACTION_MAX_CHECKS);
    }

    /** The monotonic clock of the schedule. */
    long nowMs()
    {
        return TimeUnit.NANOSECONDS.toMillis(ctx.nanoClock().nanoTime() + skippedNs.getAsLong());
    }

    /** Schedule all transactions at the start of a term. A step of the wall clock does not count as their time. */
    void restart(final long clockMs, final ClockSteps steps)
    {
        final long nowMs = nowMs();
        lastChecks.clear();
        table.all().forEach((open) -> start(open, clockMs - steps.forwardSinceMs(open.startMs), nowMs));
    }

    /** Schedule the first check. A wall clock that was wrong delays it by the immunity time at most. */
    void start(final Transaction open, final long clockMs, final long nowMs)
    {
        open.checkCount = 0;
        open.checkSessionId = 0;
        open.giveUpMs = Transaction.NEVER;
        open.begunMs = Math.min(open.begunMs, nowMs - Math.max(0, clockMs - open.startMs));
        table.schedule(open, nowMs + Math.max(0, immunityMs(open) - open.ageMs(nowMs)));
    }

    /** Report the first transaction if it is overdue, and again after the same time. */
    void reportOverdue(final long nowMs)
    {
        final Transaction first = table.first();
        if (nowMs >= nextReportMs && first.ageMs(nowMs) - immunityMs(first) >= OVERDUE_INTERVALS * intervalMs)
        {
            nextReportMs = nowMs + OVERDUE_INTERVALS * intervalMs;
            counters.onOverdue(first, table.ofGroup(first.group).size());
        }
    }

    /** The transaction of a group whose check is due first, among those that a producer can answer; null for none. */
    Transaction due(final String group, final long sessionId, final long nowMs, final Predicate<Transaction> canAnswer)
    {
        for (final Transaction open : table.ofGroup(group))
        {
            if (open.dueMs > nowMs)
            {
                break;
            }
            if ((sessionId != open.checkSessionId || nowMs - open.dueMs >= OTHERS_FIRST_MS) && canAnswer.test(open))
            {
                return open;
            }
        }

        return null;
    }

    /** A producer gets the check. */
    void onCheck(final Transaction open, final long sessionId, final long nowMs)
    {
        counters.onCheck();
        open.checkSessionId = sessionId;
        final int intervals = 0 == maxChecks ? Math.min(open.checkCount + 2 - FREQUENT_CHECKS, MAX_INTERVALS) : 1;
        table.schedule(open, nowMs + Math.max(1, intervals) * intervalMs);
    }

    /** A listener has answered a check without an outcome. Further answers to the same check do not count. */
    void onUndecided(final long id, final long nowMs)
    {
        final Transaction open = table.get(id);
        if (null == open || open.isEnding() || 0 == open.checkSessionId)
        {
            return;
        }

        open.checkSessionId = 0;
        if (++open.checkCount >= maxChecks && maxChecks > 0)
        {
            table.schedule(open, Transaction.NEVER);
            open.giveUpMs = nowMs + intervalMs;
            lastChecks.add(new LastCheck(open.id, open.giveUpMs));
        }
    }

    /** An outcome has come that cannot be stored now. The checks start again, so that it is not given up. */
    void onRefusedEnd(final Transaction open, final long nowMs)
    {
        open.checkSessionId = 0;
        open.checkCount = 0;
        open.giveUpMs = Transaction.NEVER;
        table.schedule(open, nowMs + intervalMs);
    }

    /** The first transactions that have had no outcome for an interval after their last check. */
    List<Transaction> unanswered(final int limit, final long nowMs)
    {
        final List<Transaction> unanswered = new ArrayList<>();
        for (final Iterator<LastCheck> checks = lastChecks.iterator(); checks.hasNext() && unanswered.size() < limit;)
        {
            final LastCheck check = checks.next();
            final Transaction open = table.get(check.id);
            if (null == open || open.isEnding() || check.endMs != open.giveUpMs)
            {
                checks.remove();
            }
            else if (check.endMs <= nowMs)
            {
                unanswered.add(open);
            }
            else
            {
                break;
            }
        }

        return unanswered;
    }

    private long immunityMs(final Transaction open)
    {
        return open.immunitySeconds < 0 ? timeoutMs : TimeUnit.SECONDS.toMillis(open.immunitySeconds);
    }
}
