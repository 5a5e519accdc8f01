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
 * What the single writer of the log does alike in all roles: it takes the ring's events, steps the features, and
 * applies what is committed. The duty of the role calls it, and decides when a term starts and how far it is committed.
 */
public final class LogSequencer
{
    private final RingStage stage;
    private final RecordWriter writer;
    private final MessageAppender messages;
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
    /** The last term in which the broker has led, and as what. */
    private Term term;
    private Server server;
    /** Null without a Raft group. */
    private Leadership leadership;
    private boolean hasTermRecord;

    public LogSequencer(
        final BrokerContext ctx,
        final RingStage stage,
        final EventRing<BrokerEvent> ring,
        final RecordWriter writer,
        final StepAppender steps,
        final UncommittedMetadata uncommitted,
        final GroupCommit groupCommit,
        final List<Feature> features)
    {
        this.stage = stage;
        this.writer = writer;
        this.messages = steps.messages();
        this.uncommitted = uncommitted;
        this.groupCommit = groupCommit;
        this.features = features.toArray(Feature[]::new);
        timed = features.stream().filter(Feature.Timed.class::isInstance).toArray(Feature.Timed[]::new);
        loop = new RequestLoop(ctx, stage, ring, writer, steps, groupCommit);
        obstacles = new ObstacleMonitor(ctx, stage, writer, messages.topics());
        positions = ctx.positions();
        replica = ctx.replica();
        tracer = ctx.tracer();
        append = positions.append();
        commit = positions.commit();
        isSync = FlushMode.SYNC == ctx.get(FLUSH_MODE);
        windowLength = ctx.journal().get(SEGMENT_LENGTH);
        // The body of a TERM record: incarnation of the broker i64, its name UTF-8.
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

    /** Apply and commit some of the records up to a position that this sequencer has not appended; returns how many. */
    public int replay(final long limitPosition)
    {
        final int count = uncommitted.replay(limitPosition, RECORDS_PER_CYCLE);
        if (uncommitted.replayPosition() != commit.get())
        {
            commit.set(uncommitted.replayPosition());
        }

        return count;
    }

    /** Take events in a term of another broker. */
    public int follow(final Server follower, final long nowNs)
    {
        if (!stage.hasNext())
        {
            return 0;
        }

        writer.readClock();
        final int count = loop.take(follower, positions.term(), null, nowNs);
        messages.releasePayloads();
        stage.publish();

        return count;
    }

    /** Keep a follower ready to lead. */
    public void standBy()
    {
        for (final Feature.Timed feature : timed)
        {
            feature.standBy();
        }
    }

    /**
     * Lead in the term of the positions, starting with {@link #appendFirstRecords}.
     *
     * @param newLeadership null without a Raft group.
     */
    public void begin(final Leadership newLeadership)
    {
        leadership = newLeadership;
        server = null == leadership ? Server.MASTER : Server.LEADER;
        term = positions.term();
        hasTermRecord = false;
        writer.term(term.number());
    }

    /** Append the first records of the term, as far as the log takes them: its own, then those of the features. */
    public int appendFirstRecords(final long nowNs)
    {
        writer.readClock();
        hasTermRecord = hasTermRecord || writer.clock().tryAppend(termBody);
        if (hasTermRecord && writer.gate().beginTerm() &&
            Stream.of(features).allMatch((feature) -> feature.beginTerm(nowNs)))
        {
            term.begin(writer.appendPosition());
        }
        publish();

        return 1;
    }

    public void standIn(final long nowNs)
    {
        Stream.of(features).forEach((feature) -> feature.standIn(nowNs));
    }

    /** Take events and do the features' work, after the first records of the term. */
    public int lead(final long nowNs)
    {
        if (!stage.hasNext() && !isFeatureDue(nowNs))
        {
            return 0;
        }

        writer.readClock();
        if (writer.clock().hasStepped(nowNs) && isBetweenEvents())
        {
            writer.clock().tryAppend(termBody);
        }
        // Messages that wait for slaves may fill half of the tail window.
        messages.beginCycle(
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

    /** Whether no send is appended in part, so that other records can be. */
    public boolean isBetweenEvents()
    {
        return !messages.isUnfinished();
    }

    /** Append what only the features' memory holds, between two events. */
    public void flush()
    {
        // These records get only one attempt.
        writer.appender().overtakesReaders(true);
        for (final Feature feature : features)
        {
            feature.flush();
        }
        writer.appender().overtakesReaders(false);
        publish();
    }

    /** Apply the metadata up to a position, and then publish that as committed. */
    public int commit(final long position)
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

    /** Show the appended records and the events that are done to the other agents. */
    public void publish()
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

    /** End the term that this broker leads. Its uncommitted records are still in the log and in the tables. */
    public void endTerm()
    {
        writer.clock().endTerm();
        loop.abandon(server, term);
        publish();
        term.end(commit.get());
        tracer.onTermEnd();
    }

    /** Take the records from a position on out of the tables, and let the features forget the term. */
    public void revert(final long position)
    {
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

    /** A master stops. */
    void close()
    {
        writer.readClock();
        messages.takeBack();
        flush();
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
