package io.perigee.broker.sequencer;

import io.perigee.broker.append.FlushGate;
import io.perigee.broker.append.GroupCommit;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.ReplicaState;
import io.perigee.broker.state.Term;
import io.perigee.pipeline.Duty;
import io.perigee.platform.invariant.Transitions;

import static io.perigee.broker.config.BrokerContext.FLUSH_MODE;

/**
 * The single writer of a master's log. It commits what it has appended (async flush) or what is durable (sync flush).
 */
public final class MasterSequencer implements Duty
{
    private enum State
    {
        /** The sequencer applies the records that recovery has kept. */
        REPLAYING,
        /** The sequencer appends the first records of a term. */
        BEGINNING,
        /** The sequencer serves clients. */
        LEADING,
        /** The term is over; the uncommitted end of the log is cut off as soon as the flusher is idle. */
        ENDING
    }

    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.REPLAYING, State.BEGINNING)
        .from(State.BEGINNING, State.LEADING)
        .from(State.LEADING, State.ENDING)
        .from(State.ENDING, State.BEGINNING);

    private final LogSequencer sequencer;
    private final RecordWriter writer;
    private final FlushGate flushGate;
    private final GroupCommit groupCommit;
    private final BrokerPositions positions;
    private final ReplicaState replica;
    private final boolean isSync;
    private final long recoveredPosition;
    private State state = State.REPLAYING;
    private volatile boolean isTermEndRequested;

    public MasterSequencer(final BrokerContext ctx, final LogSequencer sequencer, final FlushGate flushGate)
    {
        this.sequencer = sequencer;
        this.flushGate = flushGate;
        writer = sequencer.writer();
        groupCommit = sequencer.groupCommit();
        positions = ctx.positions();
        replica = ctx.replica();
        isSync = FlushMode.SYNC == ctx.get(FLUSH_MODE);
        recoveredPosition = writer.appendPosition();
    }

    /**
     * End the term, cut off the uncommitted records, and begin a new term. Any thread may call this; it takes effect in
     * a later duty cycle.
     */
    public void endTerm()
    {
        isTermEndRequested = true;
    }

    @Override
    public void onStart(final long nowNs)
    {
        sequencer.onStart(nowNs);
    }

    @Override
    public int perform(final long nowNs)
    {
        if (sequencer.obstacles().isDue(nowNs))
        {
            sequencer.obstacles().sample(nowNs, State.LEADING == state);
        }

        return switch (state)
        {
            case REPLAYING -> replay();
            case BEGINNING -> begin(nowNs) + advanceCommit();
            case LEADING -> isTermEndRequested ? stopLeading() : lead(nowNs) + advanceCommit();
            case ENDING -> cut();
        };
    }

    @Override
    public void onClose()
    {
        sequencer.close();
    }

    @Override
    public String roleName()
    {
        return "sequencer";
    }

    /**
     * Apply and commit the records that were recovered from the log after the last metadata snapshot. Once consumers
     * can read all these records, begin the new term in which the master serves clients.
     */
    private int replay()
    {
        final int workCount = sequencer.replay(recoveredPosition);
        if (0 == workCount && positions.dispatch().get() >= Math.min(recoveredPosition, replica.visiblePosition))
        {
            sequencer.begin(null);
            transition(State.BEGINNING);
            return 1;
        }

        return workCount;
    }

    private int begin(final long nowNs)
    {
        final int workCount = sequencer.appendFirstRecords(nowNs);
        if (positions.term().hasBegun())
        {
            transition(State.LEADING);
        }

        return workCount;
    }

    private int lead(final long nowNs)
    {
        final int workCount = sequencer.lead(nowNs);
        // Group commit delays an fsync in the hope that more sends arrive and share it. It is used only if sends do not
        // wait for slaves: with that wait, a producer's next send would arrive too late to justify the delay.
        if (isSync && 0 == replica.requiredSlaves)
        {
            groupCommit.update(positions.append().get(), positions.durable().get(), nowNs);
        }
        else
        {
            groupCommit.stop();
        }

        return workCount;
    }

    private int advanceCommit()
    {
        // Even in async flush, the first records of a term are committed only when they are durable, so that a crash
        // cannot cause a term number to be used twice.
        final long durablePosition = positions.durable().get();
        final long appendPosition = positions.append().get();
        final long position = isSync || durablePosition < positions.term().readyPosition() ?
            Math.min(durablePosition, appendPosition) : appendPosition;

        return sequencer.commit(position);
    }

    private int stopLeading()
    {
        isTermEndRequested = false;
        sequencer.endTerm();
        flushGate.close();
        groupCommit.stop();
        transition(State.ENDING);

        return 1;
    }

    private int cut()
    {
        if (!flushGate.isFlusherIdle())
        {
            return 0;
        }

        final long endPosition = Math.max(positions.commit().get(), positions.durable().get());
        sequencer.revert(endPosition);
        writer.appender().cut(endPosition);
        positions.append().reset(writer.appendPosition());
        flushGate.open();
        positions.term(new Term(positions.term().number() + 1));
        sequencer.begin(null);
        transition(State.BEGINNING);

        return 1;
    }

    private void transition(final State newState)
    {
        state = TRANSITIONS.check(state, newState);
    }
}
