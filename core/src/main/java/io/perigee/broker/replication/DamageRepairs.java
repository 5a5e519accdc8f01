package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.log.LogRepairs;
import io.perigee.journal.record.RecordLayout;
import io.perigee.pipeline.Duty;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/**
 * Repairs the damage that readers find in a running broker, one stretch at a time. It tries the other replicas in turn.
 * A record is lost once all of them have answered without it; an absent replica keeps the repair open. A lost record
 * of a waiting message is then <i>awaited</i>, because a backup may have it. An operator ends both waits by giving the
 * record up. Runs on a thread that may wait.
 */
public final class DamageRepairs implements LogRepairs, Duty
{
    /** With more damage at once, the readers request the rest again. */
    private static final int MAX_DAMAGES = 1024;
    /** In slave timeouts: the longest silence of an attempt, and the pause before a lost record is tried again. */
    private static final int MAX_TIMEOUTS = 15;
    /** A replica whose log ends before the record in so many rounds cannot copy it either. */
    private static final int BEHIND_ROUNDS = 3;
    /** Consecutive records that no replica has, which one round passes to repair the rest of their stretch. */
    private static final int MAX_PASSED = 16;
    /** Further records wait too, and are listed once there is room. */
    private static final int MAX_AWAITED = 64 * 1024;
    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final ManyToOneConcurrentArrayQueue<Long> requests = new ManyToOneConcurrentArrayQueue<>(MAX_DAMAGES);
    /** Also those that are decided, until they may be tried again. */
    private final TreeMap<Long, Damage> damages = new TreeMap<>();
    /** Any agent adds to them. The value is whether the wait was reported. */
    private final ConcurrentSkipListMap<Long, Boolean> awaited = new ConcurrentSkipListMap<>();
    private final GivenUpRecords givenUp;
    private final BrokerContext ctx;
    private final CommitLog log;
    private final RepairSources sources;
    private final long timeoutNs;
    private volatile long[] lostPositions = {};
    private volatile long repairCount;
    private volatile long resultCount;
    private volatile boolean isGiveUpDue;
    /** When an awaited record was last read again, and its position. */
    private long checkedNs;
    private long checkedPosition = -1;

    /** Of the current round over the replicas; null between two. */
    private Damage damage;
    private Iterator<SourceLookup> untried;
    private long triedPosition;
    /** Of the record at that position, if a replica has its header. */
    private long triedEndPosition;
    private int passedCount;
    private boolean isAnyBehind;
    /** A replica that has not answered in this round; null if all have. */
    private String absent;
    private SourceLookup source;
    private LogRepair repair;
    /** When the attempt has started, or has last received bytes. */
    private long progressNs;

    public DamageRepairs(final BrokerContext ctx, final CommitLog log, final RepairSources sources)
    {
        this.ctx = ctx;
        this.log = log;
        this.sources = sources;
        timeoutNs = ctx.get(BrokerContext.SLAVE_TIMEOUT);
        givenUp = new GivenUpRecords(ctx.journal(), log);
        checkedNs = ctx.nanoClock().nanoTime();
    }

    @Override
    public boolean request(final long position)
    {
        if (!sources.mayHave(position) && !log.isInWindow(position))
        {
            return false;
        }
        requests.offer(position);
        return !isLost(position);
    }

    @Override
    public boolean awaitRestore(final long position)
    {
        final boolean isAwaited = !givenUp.contains(position);
        if (isAwaited && awaited.size() < MAX_AWAITED)
        {
            awaited.putIfAbsent(position, false);
        }
        return isAwaited;
    }

    @Override
    public void release(final long position)
    {
        if (!awaited.isEmpty())
        {
            awaited.remove(position);
        }
    }

    @Override
    public void giveUp()
    {
        isGiveUpDue = true;
    }

    @Override
    public boolean isGivenUp(final long position)
    {
        return givenUp.contains(position);
    }

    @Override
    public long repairCount()
    {
        return repairCount;
    }

    @Override
    public long resultCount()
    {
        return resultCount;
    }

    @Override
    public int perform(final long nowNs)
    {
        for (int i = requests.size(); i > 0; i--)
        {
            note(requests.poll(), nowNs);
        }
        if (isGiveUpDue)
        {
            giveUpAwaited(nowNs);
        }
        if (nowNs - checkedNs >= CHECK_INTERVAL_NS)
        {
            checkAwaited(nowNs);
        }
        if (null == damage)
        {
            return damages.isEmpty() ? 0 : beginRound(nowNs);
        }

        final long receivedPosition = repair.receivedPosition();
        final int workCount = repair.doWork(nowNs);
        progressNs = receivedPosition == repair.receivedPosition() ? progressNs : nowNs;
        if (repair.isDone() || nowNs - progressNs >= MAX_TIMEOUTS * timeoutNs)
        {
            endAttempt(nowNs);
        }
        return workCount;
    }

    @Override
    public long dueInNs(final long nowNs)
    {
        return null == damage && awaited.isEmpty() ? WaitPlan.FOREVER : WaitPlan.TICK_NS;
    }

    @Override
    public void onClose()
    {
        ctx.replica().awaitsRepair = false;
        CloseHelper.close(repair);
    }

    @Override
    public String roleName()
    {
        return "repairs";
    }

    private void note(final Long position, final long nowNs)
    {
        if (null != position && (damages.size() < MAX_DAMAGES || damages.containsKey(position)))
        {
            damages.computeIfAbsent(position, (key) -> new Damage(key, nowNs)).isRequested = true;
        }
    }

    private void giveUpAwaited(final long nowNs)
    {
        isGiveUpDue = false;
        final List<Long> positions = new ArrayList<>(awaited.keySet());
        damages.values().stream().filter(this::awaitsReplica).forEach((known) ->
        {
            positions.add(known.position);
            known.dueNs = nowNs;
        });
        if (!positions.isEmpty())
        {
            givenUp.add(positions);
            positions.forEach(awaited::remove);
            resultCount++;
            ctx.noticeHandler().accept("an operator has given up " + positions.size() + " damaged records");
        }
        publishWait();
    }

    /** Report the new waits, and read one record again. The segments take turns, because files are restored. */
    private void checkAwaited(final long nowNs)
    {
        checkedNs = nowNs;
        if (!awaited.isEmpty())
        {
            if (awaited.keySet().removeIf((each) -> each < log.minPosition() || givenUp.contains(each)))
            {
                resultCount++;
            }
            reportAwaited();

            final Long next = awaited.ceilingKey(segmentStart(checkedPosition) + segmentLength());
            final Long position = null == next ? awaited.ceilingKey(0L) : next;
            checkedPosition = null == position ? -1 : position;
            if (null != position && isDamaged(position))
            {
                request(position);
            }
            else if (null != position)
            {
                onRestored(position);
            }
        }
        publishWait();
    }

    private void reportAwaited()
    {
        long reportedSegment = -1;
        for (final long position : awaited.keySet())
        {
            if (awaited.replace(position, false, true) && reportedSegment != segmentStart(position))
            {
                reportedSegment = segmentStart(position);
                try (LogReader reader = log.newReader())
                {
                    ctx.noticeHandler().accept("the record at position " + position + " in " +
                        reader.fileName(position) + " is damaged, and no replica has it. A delayed message, a " +
                        "transaction or a search waits for it, and retention may wait too: restore that file from a " +
                        "backup, or " + giveUpCommand() + " (" + ErrorCode.RECORD_AWAITED.label() + ")");
                }
            }
        }
    }

    /** All readers try again, and await the records of the segment that are still damaged. */
    private void onRestored(final long position)
    {
        final long start = segmentStart(position);
        awaited.subMap(start, start + segmentLength()).clear();
        lostPositions = Arrays.stream(lostPositions).filter((lost) -> start != segmentStart(lost)).toArray();
        repairCount++;
        resultCount++;
    }

    private void publishWait()
    {
        ctx.replica().awaitsRepair =
            !awaited.isEmpty() || !damages.isEmpty() && damages.values().stream().anyMatch(this::awaitsReplica);
    }

    private boolean awaitsReplica(final Damage known)
    {
        return known.isRequested && null != known.reportedState && !isLost(known.position);
    }

    private String giveUpCommand()
    {
        return "give the record up with 'perigee broker give-up " + ctx.get(BrokerContext.NAME) + "'";
    }

    private long segmentLength()
    {
        return ctx.journal().get(JournalContext.SEGMENT_LENGTH);
    }

    private long segmentStart(final long position)
    {
        return position & -segmentLength();
    }

    private int beginRound(final long nowNs)
    {
        final Map<Long, Damage> removed = damages.headMap(log.minPosition());
        resultCount += removed.size();
        removed.clear();
        damages.values().removeIf((known) -> !known.isRequested && nowNs - known.dueNs >= 0);
        publishWait();
        damage = damages.values().stream().filter((known) -> nowNs - known.dueNs >= 0)
            .min((one, other) -> Long.signum(one.dueNs - other.dueNs)).orElse(null);
        if (null == damage)
        {
            return 0;
        }

        if (log.isInWindow(damage.position) && isDecidedInWindow(nowNs))
        {
            return 1;
        }

        isAnyBehind = false;
        absent = null;
        passedCount = 0;
        tryAll(damage.position, nowNs);
        return 1;
    }

    /** The first other copy of a record in the tail window is that in its segment. Returns whether the round ends. */
    private boolean isDecidedInWindow(final long nowNs)
    {
        final boolean isWindowDamaged = isDamaged(damage.position);
        if (isWindowDamaged && damage.position >= limitPosition())
        {
            report("it is only in memory so far: check the memory, and restart this broker if it makes no progress");
            damage.dueNs = nowNs + timeoutNs;
            damage = null;
            return true;
        }
        if (isWindowDamaged)
        {
            log.bypassWindow(limitPosition());
            report("is read from its segment instead of the tail window: check the memory and the device");
        }

        // The scrub also reports a damaged segment while the window has the record intact.
        final boolean isValid = isWindowDamaged ? !isDamaged(damage.position) : !sources.mayHave(damage.position);
        if (isValid)
        {
            onValid(damage.position, nowNs);
        }
        return isValid;
    }

    /** End of the records that are in the segments, and are never cut. */
    private long limitPosition()
    {
        return Math.min(ctx.positions().commit().get(), ctx.positions().durable().get());
    }

    private void tryAll(final long position, final long nowNs)
    {
        triedPosition = position;
        triedEndPosition = position;
        untried = sources.lookups().iterator();
        tryNext(nowNs);
    }

    private void tryNext(final long nowNs)
    {
        final long limit = limitPosition();
        final long next = RecordLayout.nextPosition(triedEndPosition, ctx.journal().get(JournalContext.SEGMENT_LENGTH));
        if (untried.hasNext())
        {
            progressNs = nowNs;
            source = untried.next();
            repair = new LogRepair(ctx, source, log.logId(), triedPosition, limit, false);
        }
        else if (null == absent && passedCount < MAX_PASSED && next > triedPosition && next < limit && isDamaged(next))
        {
            // After a lost record, a scan continues at the next valid one. So those between are repaired first.
            passedCount++;
            tryAll(next, nowNs);
        }
        else
        {
            endRound(nowNs);
        }
    }

    private void endAttempt(final long nowNs)
    {
        final LogRepair ended = repair;
        repair = null;
        ended.close();
        final boolean isValid = ended.hasRepaired() || LogRepair.Result.VALID == ended.result();
        if (isValid && 0 == passedCount)
        {
            onValid(ended.position(), nowNs);
        }
        else if (isValid)
        {
            repairCount++;
            resultCount++;
            endRound(nowNs);
        }
        else
        {
            triedEndPosition = Math.max(triedEndPosition, ended.damageEndPosition());
            isAnyBehind |= LogRepair.Result.BEHIND == ended.result();
            absent = source.isStandIn() ? "the master" :
                LogRepair.Result.UNKNOWN == ended.result() ? ended.source() : absent;
            tryNext(nowNs);
        }
    }

    /** A record that needed no repair may have been restored by the operator, so it counts as repaired too. */
    private void onValid(final long endPosition, final long nowNs)
    {
        final long start = damage.position;
        final long end = Math.max(endPosition, start + 1);
        damages.subMap(start + 1, end).clear();
        awaited.subMap(start, end).clear();
        lostPositions = Arrays.stream(lostPositions).filter((lost) -> lost < start || lost >= end).toArray();
        // A replica may have a restored file, and so the other lost records of the segment too.
        Arrays.stream(lostPositions).filter((lost) -> segmentStart(start) == segmentStart(lost))
            .forEach((lost) -> note(lost, nowNs));
        damage.isRequested = false;
        damage.dueNs = nowNs + timeoutNs;
        damage = null;
        repairCount++;
        resultCount++;
    }

    private void endRound(final long nowNs)
    {
        final String unknown = sources.unknown(damage.position);
        absent = null == unknown ? absent : unknown;
        // Without a leader, a member does not serve all the records that it has.
        damage.answeredRounds = null != absent || ctx.positions().term().isFollowing() ? 0 : damage.answeredRounds + 1;
        final boolean wasLost = isLost(damage.position);
        final boolean isLost = wasLost || givenUp.contains(damage.position) ||
            null == absent && (!isAnyBehind || damage.answeredRounds >= BEHIND_ROUNDS);
        if (isLost && !wasLost)
        {
            final int dropped = lostPositions.length < MAX_DAMAGES ? 0 : 1;
            final long[] lost = Arrays.copyOfRange(lostPositions, dropped, lostPositions.length + 1);
            lost[lost.length - 1] = damage.position;
            lostPositions = lost;
            resultCount++;
            report("no other replica has it: restore its segment from a backup, or run 'perigee groups skip'");
        }
        else if (!isLost && null != absent)
        {
            report("its readers wait for " + absent + ", which may have it: " + sources.fix() + ", or " +
                giveUpCommand(), ErrorCode.RECORD_AWAITED);
        }
        damage.isRequested = !isLost;
        damage.dueNs = nowNs + (isLost ? MAX_TIMEOUTS : 1) * timeoutNs;
        damage = null;
    }

    private void report(final String state)
    {
        report(state, ErrorCode.CORRUPT);
    }

    private void report(final String state, final ErrorCode code)
    {
        if (!state.equals(damage.reportedState))
        {
            damage.reportedState = state;
            ctx.noticeHandler().accept("the record at position " + damage.position + " is damaged, and " + state +
                " (" + code.label() + ")");
        }
    }

    private boolean isDamaged(final long position)
    {
        try (LogReader reader = log.newReader())
        {
            return LogReader.DAMAGED == reader.verifiedAt(position);
        }
    }

    private boolean isLost(final long position)
    {
        for (final long lost : lostPositions)
        {
            if (position == lost)
            {
                return true;
            }
        }

        return !awaited.isEmpty() && awaited.containsKey(position);
    }

    private static final class Damage
    {
        final long position;
        /** Of the next round. */
        long dueNs;
        boolean isRequested;
        String reportedState;
        /** Consecutive rounds in which all replicas have answered. */
        int answeredRounds;

        Damage(final long position, final long dueNs)
        {
            this.position = position;
            this.dueNs = dueNs;
        }
    }
}
