package io.perigee.broker.sequencer;

import io.perigee.broker.append.GroupCommit;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.append.UncommittedMetadata;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.Feature;
import io.perigee.broker.request.Server;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.ReplicaState;
import io.perigee.broker.state.Term;
import io.perigee.pipeline.EventRing;
import io.perigee.pipeline.Position;
import io.perigee.pipeline.RingStage;
import io.perigee.platform.invariant.Invariant;
import io.perigee.raft.Leadership;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

import static io.perigee.broker.config.BrokerContext.FLUSH_MODE;
import static io.perigee.broker.config.BrokerContext.INCARNATION;
import static io.perigee.broker.config.BrokerContext.NAME;
import static io.perigee.broker.config.BrokerContext.RECORDS_PER_CYCLE;
import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The logic of the log's single writer that is common to all roles of a broker. The role's own duty calls it on the
 * sequencer's thread, and decides when a term starts and how far it is committed. A term of this broker has these
 * steps:
 * <ol>
 * <li>{@link #replay} applies the records that were recovered, or copied from another broker. A slave or follower stays
 *     in this step, and takes the ring's events in {@link #follow}.
 * <li>{@link #begin} starts the term, and {@link #appendFirstRecords} appends its first records.
 * <li>{@link #lead} takes the ring's events in the {@link RequestLoop}, runs the features (such as timers), and
 *     publishes the append position. {@link #commit} applies metadata, and publishes the commit position. Both run in
 *     each duty cycle.
 * <li>{@link #endTerm} abandons an open chain (a partly appended send), and {@link #revert} takes uncommitted records
 *     out of the tables.
 * </ol>
 * Invariants:
 * <ul>
 * <li>The terms in which a broker leads rise and never overlap, and each new record bears the current one.
 * <li>Features and clients append only after the raise, so a cut that removes the raise removes their records too.
 * <li>A leader commits only records that it has published, and only while its term lasts.
 * <li>The commit position never goes back, and committed records are never reverted.
 * <li>Features append nothing while a chain is open.
 * </ul>
 */
public final class LogSequencer
{
    private final RingStage stage;
    private final RecordWriter writer;
    private final SendAppenders sends;
    private final OpenChain chain;
    private final SendPayloads payloads;
    private final UncommittedMetadata uncommitted;
    private final GroupCommit groupCommit;
    private final RequestLoop loop;
    private final ObstacleMonitor obstacles;
    private final Feature[] features;
    private final Feature.Timed[] timed;
    private final BrokerPositions positions;
    private final ReplicaState replica;
    private final LatencyTracer tracer;
    private final Position append;
    private final Position commit;
    private final UnsafeBuffer termBody;
    private final boolean isSync;
    private final long windowLength;
    /** The last term in which this broker has led; null before the first. */
    private Term term;
    private Server server;
    /** The Raft leader state of the last term in which this broker has led; null without a Raft group. */
    private Leadership leadership;
    private boolean hasTermRecord;
    private boolean isRaised;
    private boolean isClockStored;

    public LogSequencer(
        final BrokerContext ctx,
        final RingStage stage,
        final EventRing<BrokerEvent> ring,
        final RecordWriter writer,
        final SendAppenders sends,
        final UncommittedMetadata uncommitted,
        final GroupCommit groupCommit,
        final List<Feature> features)
    {
        this.stage = stage;
        this.writer = writer;
        this.sends = sends;
        this.uncommitted = uncommitted;
        this.groupCommit = groupCommit;
        this.features = features.toArray(Feature[]::new);
        timed = features.stream().filter(Feature.Timed.class::isInstance).toArray(Feature.Timed[]::new);
        chain = sends.chain();
        payloads = sends.payloads();
        loop = new RequestLoop(ctx, stage, ring, writer, sends, groupCommit, this.features);
        obstacles = new ObstacleMonitor(ctx, stage, writer, sends.topics());
        positions = ctx.positions();
        replica = ctx.replica();
        tracer = ctx.tracer();
        append = positions.append();
        commit = positions.commit();
        isSync = FlushMode.SYNC == ctx.get(FLUSH_MODE);
        windowLength = ctx.journal().get(SEGMENT_LENGTH);
        // The body of a TERM record holds the broker's incarnation as a 64-bit integer, and then its name in UTF-8.
        final byte[] name = ctx.get(NAME).getBytes(StandardCharsets.UTF_8);
        termBody = new UnsafeBuffer(new byte[Long.BYTES + name.length]);
        termBody.putLong(0, ctx.get(INCARNATION), LITTLE_ENDIAN);
        termBody.putBytes(Long.BYTES, name);
        append.reset(writer.appendPosition());
        commit.reset(uncommitted.replayPosition());
    }

    public RecordWriter writer()
    {
        return writer;
    }

    public ObstacleMonitor obstacles()
    {
        return obstacles;
    }

    public void onStart(final long nowNs)
    {
        for (final Feature.Timed feature : timed)
        {
            feature.onStart(nowNs);
        }
    }

    /**
     * Apply and commit a bounded number of records that were recovered or copied from another broker, up to a position.
     * Returns the number of records.
     */
    public int replay(final long limitPosition)
    {
        Invariant.check(!isLeading(), "a leader does not replay its own records");
        final int count = uncommitted.replay(limitPosition, RECORDS_PER_CYCLE);
        if (uncommitted.replayPosition() != commit.get())
        {
            commit.set(uncommitted.replayPosition());
        }

        return count;
    }

    /**
     * Process the client requests in the event ring while this broker is a slave or follower: serve those that its role
     * allows, and refuse the others. Returns the number of events.
     */
    public int follow(final Server follower, final long nowNs)
    {
        if (!stage.noteAvailable())
        {
            return 0;
        }

        Invariant.check(!isLeading(), "a broker ends its own term before it follows");
        writer.readClock();
        final int count = loop.take(follower, positions.term(), null, nowNs);
        payloads.releaseFinished();
        stage.publish();

        return count;
    }

    /**
     * On a follower, let time-driven components (such as the delivery of delayed messages) warm up, so that they are
     * ready if this broker is elected.
     */
    public void standBy()
    {
        for (final Feature.Timed feature : timed)
        {
            feature.standBy();
        }
    }

    /**
     * Start to act as master or leader in the term that {@link BrokerPositions#term()} returns. The caller must call
     * {@link #appendFirstRecords} next.
     *
     * @param newLeadership the Raft leader state for that term; null without a Raft group.
     */
    public void begin(final Leadership newLeadership)
    {
        Invariant.check(!isLeading(), "a term ends before the next one begins");
        Invariant.check(null == term || term.number() < positions.term().number(), "a broker leads in rising terms");
        leadership = newLeadership;
        server = null == leadership ? Server.MASTER : Server.LEADER;
        term = positions.term();
        hasTermRecord = false;
        isRaised = false;
        isClockStored = false;
        writer.term(term.number());
    }

    /**
     * Append the first records of a new term: the TERM record, the raise of an older log to this broker's record
     * version, and then the initial records of the broker's components (its {@link Feature}s). If the log has no space
     * for all of them, a later call continues.
     */
    public int appendFirstRecords(final long nowNs)
    {
        Invariant.check(!term.hasBegun(), "the first records of a term are appended once");
        final long startPosition = writer.appendPosition();
        writer.readClock();
        hasTermRecord = hasTermRecord || writer.clock().tryAppend(termBody);
        isRaised = isRaised || hasTermRecord && writer.tryRaiseVersion();
        if (isRaised && Stream.of(features).allMatch((feature) -> feature.beginTerm(nowNs)))
        {
            term.begin(writer.appendPosition());
        }
        publish();

        return term.hasBegun() || writer.appendPosition() > startPosition ? 1 : 0;
    }

    public void standIn(final long nowNs)
    {
        Stream.of(features).forEach((feature) -> feature.standIn(nowNs));
    }

    /**
     * Run one duty cycle as the leader: process the sends and requests in the event ring, and run the due work of
     * time-driven components, such as delayed messages. The first records of the term must have been appended.
     */
    public int lead(final long nowNs)
    {
        if (!stage.noteAvailable() && !isFeatureDue(nowNs))
        {
            return 0;
        }

        Invariant.check(isLeading() && term.hasBegun(), "a leader serves from its first records to its term's end");
        Invariant.checkEqual(writer.term(), term.number(), "new records bear the term of their leader");
        if (!tryReadClock(nowNs))
        {
            publish();
            return 0;
        }
        // While too few slaves are available, stored messages are not delivered. New messages are refused once these
        // undelivered messages fill half of the in-memory buffer of the newest records (the tail window).
        sends.beginCycle(
            replica.lacksSlaves && writer.appendPosition() - positions.dispatch().get() > windowLength / 2);
        int workCount = loop.take(server, term, leadership, nowNs);
        if (isBetweenEvents())
        {
            for (final Feature.Timed feature : timed)
            {
                workCount += feature.perform(nowNs);
            }
        }
        publish();

        return workCount;
    }

    /** Whether no send is partly appended, so that any other record may be appended now. */
    public boolean isBetweenEvents()
    {
        return !chain.isOpen();
    }

    /**
     * Append the state that the broker's components hold only in memory, such as group offsets, to the log. The caller
     * must ensure that no send is partly appended.
     */
    public void flush()
    {
        Invariant.check(isBetweenEvents(), "no feature is flushed inside a chain");
        // The flush is not retried, so its appends must not be blocked by slow background readers of the log. Allow the
        // appender to overwrite records in its in-memory buffer that these readers have not read yet.
        writer.appender().overtakesReaders(true);
        for (final Feature feature : features)
        {
            feature.flush();
        }
        writer.appender().overtakesReaders(false);
        publish();
    }

    /** Apply the metadata records up to a position, and then publish that position as the commit position. */
    public int commit(final long position)
    {
        if (position <= commit.get())
        {
            return 0;
        }

        Invariant.check(isLeading(), "an ended term commits nothing");
        Invariant.checkAtMost(position, append.get(), "the commit position does not pass the append position");
        uncommitted.apply(position);
        tracer.onCommitted(position);
        commit.set(position);

        return 1;
    }

    /**
     * Make the sequencer's progress visible to the other threads: publish the position up to which the log is appended,
     * and pass the processed requests on to the stage that answers them.
     */
    public void publish()
    {
        final long appendPosition = chain.endPosition();
        if (appendPosition != append.get())
        {
            append.set(appendPosition);
            if (isSync || replica.requiredSlaves > 0)
            {
                groupCommit.onAppend();
            }
        }
        payloads.releaseFinished();
        stage.publish();
    }

    /**
     * End the term that this broker leads. The uncommitted records stay in the log, and their effects stay in the
     * metadata tables.
     */
    public void endTerm()
    {
        writer.clock().endTerm();
        loop.abandon(server, term);
        publish();
        term.end(commit.get());
        tracer.onTermEnd();
    }

    /**
     * Undo the changes that the uncommitted records from a position on have made to the metadata tables. The broker's
     * components then drop their in-memory state of the ended term.
     */
    public void revert(final long position)
    {
        Invariant.check(!isLeading(), "records are reverted only after the end of their term");
        Invariant.checkAtMost(commit.get(), position, "committed records are never reverted");
        uncommitted.rewind(position, writer.appendPosition());
        endFeatures();
    }

    public void endFeatures()
    {
        for (final Feature feature : features)
        {
            feature.endTerm();
        }
    }

    GroupCommit groupCommit()
    {
        return groupCommit;
    }

    /**
     * Prepare the log for the master's shutdown: remove a partly appended send, and append the state that the broker's
     * components hold only in memory.
     */
    void close()
    {
        writer.readClock();
        chain.takeBack();
        flush();
    }

    /** Take the store time of a duty cycle. Returns false while the records of a new clock must be appended first. */
    private boolean tryReadClock(final long nowNs)
    {
        writer.readClock();
        if (writer.clock().hasStepped(nowNs))
        {
            isClockStored = false;
            if (isBetweenEvents())
            {
                writer.clock().tryAppend(termBody);
            }
            else
            {
                writer.takeBackReading();
            }
        }
        if (isClockStored || !isBetweenEvents())
        {
            return true;
        }

        Feature.ClockResult worst = Feature.ClockResult.STORED;
        for (final Feature.Timed feature : timed)
        {
            final Feature.ClockResult result = feature.onNewClock();
            worst = result.compareTo(worst) > 0 ? result : worst;
        }
        isClockStored = Feature.ClockResult.STORED == worst;

        return Feature.ClockResult.BLOCKED != worst;
    }

    private boolean isLeading()
    {
        return null != term && !term.isEnded();
    }

    private boolean isFeatureDue(final long nowNs)
    {
        for (final Feature.Timed feature : timed)
        {
            if (feature.isDue(nowNs))
            {
                return true;
            }
        }

        return false;
    }
}
