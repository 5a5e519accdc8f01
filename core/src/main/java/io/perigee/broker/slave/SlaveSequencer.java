package io.perigee.broker.slave;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.Server;
import io.perigee.broker.sequencer.LogSequencer;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.ReplicaState;
import io.perigee.broker.state.Term;
import io.perigee.journal.JournalContext;
import io.perigee.pipeline.Duty;

/**
 * The single writer of a slave's log: appends the records of the master, applies them to the metadata, and answers the
 * requests that append nothing. While the master is lost, it also divides the queues of groups and keeps their offsets,
 * in memory only.
 */
public final class SlaveSequencer implements Duty
{
    private final LogSequencer sequencer;
    private final LogFetcher fetcher;
    private final BrokerPositions positions;
    private final ReplicaState replica;
    private final long windowLength;
    /** Null until the recovered records can be read. */
    private Term term;
    private boolean isMasterLost;

    public SlaveSequencer(final BrokerContext ctx, final LogSequencer sequencer, final LogFetcher fetcher)
    {
        this.sequencer = sequencer;
        this.fetcher = fetcher;
        this.positions = ctx.positions();
        this.replica = ctx.replica();
        this.windowLength = ctx.journal().get(JournalContext.SEGMENT_LENGTH);
        sequencer.writer().discardMetadataWrites();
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
            // The members of groups at the master keep their queues for their timeouts.
            sequencer.standIn(nowNs);
        }
        isMasterLost = isLost;
        return workCount + commit() + sequencer.follow(isLost ? Server.STAND_IN : Server.SLAVE, nowNs);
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
        return sequencer.replay(positions.append().get());
    }

    /** End all sessions, and forget what their groups have done here: the clients return to the master. */
    private void beginTerm()
    {
        positions.term().end(positions.commit().get());
        sequencer.endFeatures();
        isMasterLost = false;
        term = Term.following(fetcher.lastTerm());
        sequencer.writer().term(term.number());
        positions.term(term);
    }
}
