package io.perigee.broker.request;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.append.UncommittedMetadata;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.BrokerPositions;
import io.perigee.broker.config.ReplicaState;
import io.perigee.broker.config.Term;
import io.perigee.broker.replication.LogFetcher;
import io.perigee.journal.JournalContext;
import io.perigee.pipeline.Duty;
import io.perigee.pipeline.EventRing;
import io.perigee.pipeline.RingStage;
import io.perigee.protocol.ErrorCode;

/**
 * The single writer of a slave's log: appends the records of the master, applies them to the metadata, and answers the
 * requests that append nothing. While the master is lost, it also divides the queues of groups and keeps their offsets,
 * in memory only.
 */
public final class SlaveSequencer implements Duty
{
    private final RingStage stage;
    private final EventRing<BrokerEvent> ring;
    private final RecordWriter writer;
    private final MessageAppender messages;
    private final MetadataCoordinator coordinator;
    private final UncommittedMetadata uncommitted;
    private final LogFetcher fetcher;
    private final BrokerPositions positions;
    private final ReplicaState replica;
    private final long windowLength;
    /** Null until the recovered records can be read. */
    private Term term;
    private boolean isMasterLost;

    public SlaveSequencer(
        final BrokerContext ctx,
        final RingStage stage,
        final EventRing<BrokerEvent> ring,
        final RecordWriter writer,
        final MessageAppender messages,
        final MetadataCoordinator coordinator,
        final UncommittedMetadata uncommitted,
        final LogFetcher fetcher)
    {
        this.stage = stage;
        this.ring = ring;
        this.writer = writer;
        this.messages = messages;
        this.coordinator = coordinator;
        this.uncommitted = uncommitted;
        this.fetcher = fetcher;
        this.positions = ctx.positions();
        this.replica = ctx.replica();
        this.windowLength = ctx.journal().get(JournalContext.SEGMENT_LENGTH);
        writer.discardMetadataWrites();
        positions.commit().set(uncommitted.replayPosition());
    }

    @Override
    public int perform(final long nowNs)
    {
        if (null == term && commit() > 0)
        {
            return 1;
        }

        // Keep undispatched records in the tail window, unless the visible position holds the dispatcher.
        final long dispatchPosition = positions.dispatch().get();
        final int workCount = fetcher.doWork(nowNs,
            dispatchPosition >= replica.visiblePosition ? Long.MAX_VALUE : dispatchPosition + windowLength / 2);

        final boolean isLost = replica.isMasterLost;
        if (null == term || term.number() != fetcher.lastTerm() || isMasterLost && !isLost)
        {
            beginTerm();
        }
        if (isLost && !isMasterLost)
        {
            coordinator.beginGroups(nowNs);
        }
        isMasterLost = isLost;
        return workCount + commit() + (stage.hasNext() ? takeEvents(nowNs) : 0);
    }

    @Override
    public void onClose()
    {
        fetcher.takeBack();
        while (null != term && commit() > 0)
        {
            // The last checkpoint needs the topics of all records.
        }
    }

    @Override
    public String roleName()
    {
        return "sequencer";
    }

    private int commit()
    {
        final int count = uncommitted.replay(positions.append().get(), BrokerContext.RECORDS_PER_CYCLE);
        if (uncommitted.replayPosition() != positions.commit().get())
        {
            positions.commit().set(uncommitted.replayPosition());
        }
        return count;
    }

    /** End all sessions, and forget what their groups have done here: the clients return to the master. */
    private void beginTerm()
    {
        positions.term().end(positions.commit().get());
        coordinator.endTerm();
        isMasterLost = false;
        term = Term.following(fetcher.lastTerm());
        writer.term(term.number());
        positions.term(term);
    }

    private int takeEvents(final long nowNs)
    {
        writer.readClock();
        coordinator.beginCycle(nowNs);
        int count = 0;
        for (; count < BrokerContext.FRAMES_PER_CYCLE && stage.hasNext(); count++)
        {
            final BrokerEvent event = ring.get(stage.next());
            if (EventKind.CONNECT == event.kind)
            {
                event.session.term = term;
            }
            else if (isServed(event))
            {
                coordinator.answer(event);
            }
            else
            {
                if (event.isSend())
                {
                    messages.giveUp(event);
                }
                event.status = ErrorCode.NOT_MASTER.status();
            }
            event.term = term;
            stage.advance();
        }
        messages.releasePayloads();
        stage.publish();
        return count;
    }

    private boolean isServed(final BrokerEvent event)
    {
        return switch (event.kind)
        {
            case CLOSE, TOPIC_DESCRIBE, GROUP_DESCRIBE, GROUP_QUERY, OFFSET_QUERY, MESSAGE_QUERY, REPLICA,
                LATENCY_QUERY -> true;
            case GROUP_JOIN, GROUP_POLL, LEASE, OFFSET_COMMIT ->
                isMasterLost && term == event.session.term && !event.isDurable;
            case GROUP_START -> !event.isDurable;
            case BROKER_ALTER -> event.permission < 0;
            default -> false;
        };
    }
}
