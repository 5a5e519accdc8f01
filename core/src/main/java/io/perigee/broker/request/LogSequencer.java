package io.perigee.broker.request;

import io.perigee.broker.append.FlushGate;
import io.perigee.broker.append.GroupCommit;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.append.UncommittedMetadata;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.BrokerPositions;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.config.ReplicaState;
import io.perigee.broker.config.Term;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.pipeline.Duty;
import io.perigee.pipeline.EventRing;
import io.perigee.pipeline.Position;
import io.perigee.pipeline.RingStage;
import io.perigee.protocol.ErrorCode;
import io.perigee.raft.Leadership;

import static io.perigee.broker.config.BrokerContext.FLUSH_MODE;
import static io.perigee.broker.config.BrokerContext.FRAMES_PER_CYCLE;
import static io.perigee.broker.config.BrokerContext.RECORDS_PER_CYCLE;
import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;

/**
 * The single writer of the log: takes the ring's events in order, appends what they store, answers what they ask, and
 * decides how far the log is committed. Alone on its broker it commits what it has appended (async flush) or what is
 * durable (sync flush); in a Raft group the {@link RaftSequencer} steps it, and commits.
 */
public final class LogSequencer implements Duty
{
    private final RingStage stage;
    private final EventRing<BrokerEvent> ring;
    private final RecordWriter writer;
    private final MessageAppender messages;
    private final RunAppender runs;
    private final MetadataCoordinator coordinator;
    private final OffsetCoordinator offsets;
    private final RetryCoordinator retries;
    private final UncommittedMetadata uncommitted;
    private final FlushGate flushGate;
    private final GroupCommit groupCommit;
    private final ObstacleMonitor obstacles;
    private final BrokerPositions positions;
    private final ReplicaState replica;
    private final LatencyTracer tracer;
    private final Position append;
    private final Position durable;
    private final Position commit;
    private final boolean isSync;
    private final long recoveredPosition;
    private final long windowLength;
    private long windowLimit;
    private State state = State.REPLAYING;
    private Term term;
    /** Null without a Raft group. */
    private Leadership leadership;
    private volatile boolean isTermEndRequested;

    public LogSequencer(
        final BrokerContext ctx,
        final RingStage stage,
        final EventRing<BrokerEvent> ring,
        final RecordWriter writer,
        final MessageAppender messages,
        final MetadataCoordinator coordinator,
        final UncommittedMetadata uncommitted,
        final FlushGate flushGate)
    {
        this.stage = stage;
        this.ring = ring;
        this.writer = writer;
        this.messages = messages;
        this.runs = new RunAppender(writer, messages);
        this.coordinator = coordinator;
        this.offsets = coordinator.offsets();
        this.retries = coordinator.retries();
        this.uncommitted = uncommitted;
        this.flushGate = flushGate;
        this.groupCommit = new GroupCommit(flushGate);
        this.obstacles = new ObstacleMonitor(ctx, stage, writer, messages.topics());
        this.positions = ctx.positions();
        this.replica = ctx.replica();
        this.tracer = ctx.tracer();
        this.append = positions.append();
        this.durable = positions.durable();
        this.commit = positions.commit();
        this.isSync = FlushMode.SYNC == ctx.get(FLUSH_MODE);
        this.windowLength = ctx.journal().get(SEGMENT_LENGTH);
        recoveredPosition = writer.appendPosition();
        append.set(recoveredPosition);
        commit.set(uncommitted.replayPosition());
    }

    @Override
    public void onStart(final long nowNs)
    {
        offsets.onStart(nowNs);
        retries.onStart(nowNs);
    }

    @Override
    public int perform(final long nowNs)
    {
        if (obstacles.isDue(nowNs))
        {
            obstacles.sample(nowNs, State.LEADING == state);
        }

        return switch (state)
        {
            case REPLAYING -> replay();
            case BEGINNING -> beginTerm(nowNs) + advanceCommit();
            case LEADING -> leadAlone(nowNs);
            case ENDING -> cut();
        };
    }

    @Override
    public void onClose()
    {
        writer.readClock();
        messages.takeBack();
        offsets.appendChanged();
        publish();
    }

    @Override
    public String roleName()
    {
        return "sequencer";
    }

    /**
     * End the term, cut off what is not committed, and begin another one. Any thread; takes effect in a later cycle.
     */
    public void endTerm()
    {
        isTermEndRequested = true;
    }

    /** Commit the recovered records, from the snapshot on. Clients are served when all of them can be read. */
    private int replay()
    {
        final int workCount = uncommitted.replay(recoveredPosition, RECORDS_PER_CYCLE);
        commit.set(uncommitted.replayPosition());
        if (0 == workCount && positions.dispatch().get() >= Math.min(recoveredPosition, replica.visiblePosition))
        {
            begin(positions.term(), null);
            return 1;
        }

        return workCount;
    }

    MetadataCoordinator coordinator()
    {
        return coordinator;
    }

    ObstacleMonitor obstacles()
    {
        return obstacles;
    }

    boolean isBetweenEvents()
    {
        return !messages.isUnfinished();
    }

    /** Do the part of a duty cycle that appends, as the leader of a group. */
    int append(final long nowNs)
    {
        return State.BEGINNING == state ? beginTerm(nowNs) : isHandingOver() ? 0 : lead(nowNs);
    }

    /** Apply the metadata up to a position, and then publish that as committed. */
    int commit(final long position)
    {
        if (position <= commit.get())
        {
            return 0;
        }

        uncommitted.apply(position);
        tracer.onCommitted(position);
        commit.set(position);

        return 1;
    }

    /** End the term of a group's leader. The uncommitted records stay in the log, but leave the metadata. */
    void resign()
    {
        endRequests();
        uncommitted.rewind(commit.get(), writer.appendPosition());
        windowLimit = 0;
        coordinator.endTerm();
    }

    /** Answer the requests that readers make at a follower, and refuse the others. */
    int answerAsFollower(final long nowNs)
    {
        int count = 0;
        for (; count < FRAMES_PER_CYCLE && stage.hasNext(); count++)
        {
            final BrokerEvent event = ring.get(stage.next());
            event.term = positions.term();
            if (EventKind.CONNECT == event.kind)
            {
                event.session.term = event.term;
                // An empty log does not have the identity of the group's yet.
                event.status = 0 == append.get() ? ErrorCode.NOT_LEADER.status() : event.status;
            }
            else if (EventKind.CLOSE != event.kind &&
                (event.term != event.session.term || !coordinator.answerAsFollower(event, nowNs)))
            {
                refuse(event);
            }
            stage.advance();
        }
        if (count > 0)
        {
            messages.releasePayloads();
            stage.publish();
        }

        return count;
    }

    void begin(final Term newTerm, final Leadership newLeadership)
    {
        leadership = newLeadership;
        term = newTerm;
        writer.term(newTerm.number());
        state = State.BEGINNING;
    }

    private int beginTerm(final long nowNs)
    {
        writer.readClock();
        if (coordinator.beginTerm(nowNs))
        {
            term.begin(writer.appendPosition());
            state = State.LEADING;
        }
        publish();

        return 1;
    }

    private int lead(final long nowNs)
    {
        if (isTermEndRequested)
        {
            isTermEndRequested = false;
            stopLeading();
            return 1;
        }
        if (!stage.hasNext() && !offsets.isDue(nowNs) && !retries.isDue(nowNs))
        {
            return 0;
        }

        writer.readClock();
        coordinator.beginCycle(nowNs);
        int workCount = takeEvents();
        if (!messages.isUnfinished())
        {
            workCount += offsets.perform(nowNs) + (hasWindow() ? retries.perform(nowNs) : 0);
        }
        publish();

        return workCount;
    }

    private int takeEvents()
    {
        int workCount = 0;
        messages.beginCycle(areSlavesBehind());
        while (workCount < FRAMES_PER_CYCLE && stage.hasNext() && (messages.isUnfinished() || hasWindow()))
        {
            final BrokerEvent event = ring.get(stage.next());
            if (EventKind.CONNECT == event.kind)
            {
                event.session.term = term;
                // The answer names the term, and no term that a client has heard of is used twice.
                event.endPosition = term.readyPosition();
            }
            else if (term != event.session.term && EventKind.CLOSE != event.kind)
            {
                refuse(event);
            }
            else if (event.isSend())
            {
                final int result = EventKind.SEND_RUN == event.kind ? runs.append(event) : messages.append(event);
                if (MessageAppender.DONE != result)
                {
                    workCount += MessageAppender.UNFINISHED == result ? 1 : 0;
                    break;
                }
                trace(event);
                groupCommit.onSends(EventKind.SEND_RUN == event.kind ? event.messageCount : 1);
            }
            else if (!answer(event))
            {
                break;
            }
            event.term = term;
            stage.advance();
            workCount++;
        }

        return workCount;
    }

    private void trace(final BrokerEvent event)
    {
        if (event.isSampled && ErrorCode.OK.status() == event.status)
        {
            tracer.onAppended(event.receivedNs, event.topicId, event.queueId, event.position, event.endPosition);
        }
    }

    /** Messages that wait for slaves may fill half of the tail window. */
    private boolean areSlavesBehind()
    {
        return replica.lacksSlaves && writer.appendPosition() - positions.dispatch().get() > windowLength / 2;
    }

    /** Whether what is appended now can still be read from memory, and leaves a part of the tail window to offsets. */
    private boolean hasWindow()
    {
        final long position = writer.appendPosition();
        if (position >= windowLimit)
        {
            // The dispatcher may wait for space on the disk or for slaves, and no request must wait for it then.
            final boolean isDispatcherHeld = writer.isStorageLimited() || replica.lacksSlaves;
            windowLimit = Math.min(
                isDispatcherHeld ? Long.MAX_VALUE : positions.dispatch().get() + windowLength / 2,
                durable.get() + windowLength - windowLength / 8);
        }
        return position < windowLimit;
    }

    /** Do nothing for a session of an ended term: its client connects again, and must not meet its own old requests. */
    private void refuse(final BrokerEvent event)
    {
        if (event.isSend())
        {
            messages.giveUp(event);
        }
        else
        {
            event.status = ErrorCode.TERM_ENDED.status();
        }
        event.status = replica.isMember() ? ErrorCode.NOT_LEADER.status() : event.status;
    }

    private boolean isHandingOver()
    {
        return null != leadership && leadership.isTransferring();
    }

    /** In a group, an answer from the metadata waits until a quorum has confirmed that no newer leader exists. */
    private boolean answer(final BrokerEvent event)
    {
        if (null == leadership)
        {
            return coordinator.answer(event);
        }
        // The end of a queue must cover all acknowledged messages.
        if (EventKind.OFFSET_QUERY == event.kind && positions.dispatch().get() < commit.get() &&
            !writer.isStorageLimited() || !coordinator.answer(event))
        {
            return false;
        }

        event.round = switch (event.kind)
        {
            case CLOSE, OFFSET_COMMIT, REPLICA, MEMBER, LATENCY_QUERY -> 0;
            default -> leadership.requestRound();
        };

        return true;
    }

    void publish()
    {
        final long appendPosition = messages.endPosition();
        if (appendPosition != append.get())
        {
            append.set(appendPosition);
            if (isSync || replica.requiredSlaves > 0)
            {
                groupCommit.onAppend();
            }
        }
        messages.releasePayloads();
        stage.publish();
    }

    private int leadAlone(final long nowNs)
    {
        final int workCount = lead(nowNs);
        // With required slaves, a producer's next send comes too long after a force to wait for it.
        if (isSync && State.LEADING == state && 0 == replica.requiredSlaves)
        {
            groupCommit.update(append.get(), durable.get(), nowNs);
        }
        else
        {
            groupCommit.stop();
        }

        return workCount + advanceCommit();
    }

    private int advanceCommit()
    {
        // The first records of a term are always committed as in sync flush, so that no term is ever used twice.
        final long durablePosition = durable.get();
        final long appendPosition = append.get();
        final long position = isSync || durablePosition < term.readyPosition() ?
            Math.min(durablePosition, appendPosition) : appendPosition;
        return State.ENDING == state ? 0 : commit(position);
    }

    private void stopLeading()
    {
        endRequests();
        flushGate.close();
        state = State.ENDING;
    }

    private void endRequests()
    {
        if (messages.isUnfinished())
        {
            final BrokerEvent event = ring.get(stage.next());
            refuse(event);
            event.term = term;
            stage.advance();
        }
        publish();
        term.end(commit.get());
        tracer.onTermEnd();
    }

    private int cut()
    {
        if (!flushGate.isFlusherIdle())
        {
            return 0;
        }

        final long endPosition = Math.max(commit.get(), durable.get());
        uncommitted.cut(endPosition, writer.appendPosition());
        writer.appender().cut(endPosition);
        append.set(writer.appendPosition());
        windowLimit = 0;
        coordinator.endTerm();
        flushGate.open();
        final Term next = new Term(term.number() + 1);
        positions.term(next);
        begin(next, null);

        return 1;
    }

    private enum State
    {
        /** Applies what recovery has kept. */
        REPLAYING,
        /** Appends the first records of a term. */
        BEGINNING,
        /** Serves clients. */
        LEADING,
        /** The term is over; the log is cut as soon as the flusher is idle. */
        ENDING
    }
}
