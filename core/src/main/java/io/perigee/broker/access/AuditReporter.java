package io.perigee.broker.access;

import io.perigee.broker.config.AuditEvent;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.Clients;
import io.perigee.broker.state.AuditQueue;
import io.perigee.broker.state.Caller;
import io.perigee.pipeline.Duty;
import io.perigee.protocol.ErrorCode;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Gives changes to the audit handler at once, and refusals at intervals, equal ones as one. Part of housekeeping. */
public final class AuditReporter implements Duty
{
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int CHANGES_PER_CYCLE = 64;
    private static final Pattern UNPRINTABLE = Pattern.compile("[^ -~]");
    private static final Pattern NO_PART_OF_NAME = Pattern.compile("[^!-~]");

    private final BrokerContext ctx;
    private final AuditQueue queue;
    private final Map<List<?>, AuditEvent> refusals = new LinkedHashMap<>();
    private final Consumer<AuditQueue.Entry> gather = this::gather;
    private long nextNs;

    public AuditReporter(final BrokerContext ctx)
    {
        this.ctx = ctx;
        queue = ctx.access().audit();
    }

    @Override
    public void onStart(final long nowNs)
    {
        nextNs = nowNs;
    }

    @Override
    public int perform(final long nowNs)
    {
        if (nowNs - nextNs >= 0)
        {
            nextNs = nowNs + INTERVAL_NS;
            reportRefusals();
        }

        return reportChanges(CHANGES_PER_CYCLE);
    }

    /** Report the rest, after all agents have stopped. */
    public void finish()
    {
        reportRefusals();
        reportChanges(Integer.MAX_VALUE);
    }

    @Override
    public String roleName()
    {
        return "audit";
    }

    private int reportChanges(final int limit)
    {
        int count = 0;
        for (AuditQueue.Entry change; count < limit && null != (change = queue.pollChange()); count++)
        {
            ctx.auditHandler().accept(event(change, 1, true));
        }

        return count;
    }

    private void reportRefusals()
    {
        final long dropped = queue.drainRefusals(gather);
        refusals.values().forEach(ctx.auditHandler());
        refusals.clear();
        if (dropped > 0)
        {
            ctx.auditHandler().accept(new AuditEvent(
                ctx.epochClock().time(), "", "", "", "dropped", "", ErrorCode.ACCESS_DENIED, dropped, false));
        }
    }

    private void gather(final AuditQueue.Entry entry)
    {
        refusals.compute(Arrays.asList(entry.caller, entry.action, entry.topic, entry.group, entry.result),
            (key, earlier) -> event(entry, null == earlier ? 1 : earlier.count() + 1, false));
    }

    private static AuditEvent event(final AuditQueue.Entry entry, final long count, final boolean isChange)
    {
        final Caller caller = entry.caller;
        final String resource = text("topic ", entry.topic, NO_PART_OF_NAME) +
            text("group ", entry.group, NO_PART_OF_NAME) + text("", entry.detail, UNPRINTABLE);
        return new AuditEvent(entry.timeMs, caller.principal(), caller.serial(), caller.source(), entry.action,
            resource.trim(), entry.result, count, isChange);
    }

    /** A refused request can have any text as a name. */
    private static String text(final String label, final String value, final Pattern replaced)
    {
        return null == value || value.isEmpty() ? "" :
            label + replaced.matcher(Clients.shortened(value)).replaceAll("?") + " ";
    }
}
