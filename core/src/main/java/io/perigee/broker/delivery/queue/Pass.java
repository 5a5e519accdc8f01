package io.perigee.broker.delivery.queue;

import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.pull.PullSource;
import io.perigee.broker.delivery.pull.Stretch;
import io.perigee.broker.delivery.stream.BlockWriter;
import io.perigee.broker.delivery.stream.LogStream;
import io.perigee.platform.invariant.Transitions;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PassFrames.Source;
import io.perigee.protocol.PassFrames.Window;
import io.perigee.protocol.PassRequestDecoder;
import io.perigee.protocol.PullEndEncoder;
import org.agrona.collections.IntArrayList;

/**
 * One <i>pass</i> through the log serves many pulls of a session together. The client reads it from the
 * {@link Source} that it has named last. Only for {@link Source#OWN_STREAM} does the broker send it, as a
 * {@link LogStream} that takes turns like a pull. The stream of a process is a pass without pulls, for whole topics.
 * Owned by the delivery agent.
 */
final class Pass implements PullSource
{
    /** What the stream of the session does. */
    enum State
    {
        /** Nothing: no pull has joined, or the client reads another source. */
        OFF,
        /** It has the messages of all pulls from its position on. */
        STREAMING,
        /** The frame that ends it is due. That makes the client return all pulls, whatever its source is. */
        ENDING,
        /** No pull joins until the client has returned all. */
        ENDED
    }

    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.ENDING, State.ENDED)
        .from(State.OFF, State.ENDING)
        .from(State.STREAMING, State.ENDING)
        .fromAny(State.OFF, State.STREAMING);
    /** A late stream ends when it has passed so many bytes more than {@link #MAX_BYTES_PER_WANTED} allows. */
    private static final int MAX_WASTED_LENGTH = 16 * 1024 * 1024;
    private static final int MAX_BYTES_PER_WANTED = 8;

    final DeliverySession session;
    final PullSession pull;
    final PassCursors cursors;
    /** Whether the master has sent the client here for a backlog. */
    final boolean isGuest;
    /** Empty unless this is the stream of a process. */
    final IntArrayList topicIds = new IntArrayList(0, IntArrayList.DEFAULT_NULL_VALUE);
    final LogStream stream;
    final LogShare share = new LogShare();

    Source source = Source.OWN_STREAM;
    Window window = Window.NONE;
    boolean isWindowOffered;
    boolean isSharedOffered;
    /** Whether it stands in the list of the passes that have work. */
    boolean isListed;
    /** The change of the log after which {@link PassMarks} has last told the client that its pulls may read on. */
    long markedChange = -1;
    /** The pulls that it has yet to examine, the index of the next one, and the earliest time. */
    int unmarkedCount;
    int markIndex;
    long nextMarkNs;
    long nextSampleNs;
    /** The last review in which the pass was worth its cost, and when a small share may next try the shared stream. */
    long usefulNs;
    long nextTrialNs;

    private final Passes passes;
    private State state = State.OFF;
    private long wastedLength;

    Pass(final DeliverySession session, final Passes passes, final PassRequestDecoder request, final long nowNs)
    {
        this.session = session;
        this.passes = passes;
        this.isGuest = 1 == request.isGuest();
        this.cursors = new PassCursors(passes.topics);
        this.nextMarkNs = nowNs;
        this.nextSampleNs = nowNs;
        this.nextTrialNs = nowNs;
        this.pull = new PullSession(session, 0, Long.MAX_VALUE, 0);
        request.topics().forEach((row) -> topicIds.addInt(row.topicId()));
        this.stream = new LogStream(isOfProcess() ? topicIds::containsInt : cursors);
        pull.turnTo(this);
        pull.transition(PullSession.State.LONG_POLL, "no pull has joined");
    }

    /** Null unless the client has asked for a pass. */
    static Pass of(final DeliverySession session)
    {
        return (Pass)session.pass;
    }

    boolean isOfProcess()
    {
        return !topicIds.isEmpty();
    }

    /** Whether the client is to read on at another replica. Only a pull can send it there. */
    boolean belongsElsewhere(final long position)
    {
        final boolean isForSlave = passes.publisher.suggestedBrokerId(session, position) > 0;
        return isGuest ? !isForSlave : isForSlave && !session.term.isFollowing() && !isOfProcess();
    }

    State state()
    {
        return state;
    }

    void transition(final State next)
    {
        state = TRANSITIONS.check(state, next);
    }

    /** Start the stream at a record. */
    void start(final long position)
    {
        transition(State.STREAMING);
        stream.start(position);
        pull.prefetch.forget();
        wastedLength = 0;
    }

    /** Make the client return all pulls. */
    void end()
    {
        if (State.OFF == state || State.STREAMING == state)
        {
            transition(State.ENDING);
        }
    }

    /**
     * Whether the stream has a frame to send, or records to examine up to a position. Those wait for the ends of pulls,
     * because a whole record may hold their messages.
     */
    boolean hasWork(final long endPosition)
    {
        return State.ENDING == state ||
            State.STREAMING == state && (stream.hasRest() || stream.position() < endPosition && session.knowsAllEnds());
    }

    @Override
    public boolean send(final long nowNs)
    {
        if (State.STREAMING == state && !stream.hasRest() && belongsElsewhere(stream.position()))
        {
            end();
        }
        if (!hasWork(passes.endPosition()))
        {
            pull.transition(PullSession.State.LONG_POLL, "the log was read to its end");
            return false;
        }
        if (State.ENDING == state)
        {
            stream.start(stream.recordPosition());
            if (passes.publisher.claim(session, LogStream.PART_HEADER_LENGTH))
            {
                stream.sendFrame(session.link(), session.id, session.nextSendSequence++);
                transition(State.ENDED);
            }
            return false;
        }
        if (!stream.hasRest())
        {
            write(nowNs);
        }
        return stream.sendRest(passes.publisher, pull);
    }

    /** A stream in memory is live: the short turns of late pulls would not let many streams return from a lag. */
    @Override
    public long position()
    {
        return State.STREAMING == state && stream.position() < passes.writer.hotPosition() ? stream.position() : AT_END;
    }

    @Override
    public long sentOffset()
    {
        return stream.position();
    }

    @Override
    public long endOffset()
    {
        return passes.endPosition();
    }

    /** {@link Passes} checks the pulls. */
    @Override
    public ErrorCode readStatus()
    {
        return ErrorCode.OK;
    }

    @Override
    public long prefetch(final long from, final Stretch stretch)
    {
        return stretch.addRecords(from);
    }

    @Override
    public void describeEnd(final PullEndEncoder end)
    {
        throw new IllegalStateException("a pass has no last frame");
    }

    private void write(final long nowNs)
    {
        final BlockWriter writer = passes.writer;
        final long credit = pull.creditLimit - pull.sentBytes;
        if (!pull.hasCredit())
        {
            pull.transition(PullSession.State.NO_CREDIT, "the client has no room");
        }
        else if (isOfProcess())
        {
            passes.publisher.budget().onBytes(writer.writeLive(stream, passes.endPosition(), credit));
        }
        else if (passes.prefetcher.hasRecord(pull, stream.recordPosition(), nowNs))
        {
            final int passedLength = writer.write(stream, pull.prefetch.end(), passes.endPosition(), credit);
            final long wantedLength = stream.restLength();
            passes.publisher.budget().onBytes(passedLength);
            wastedLength = Math.max(0, wastedLength + passedLength - MAX_BYTES_PER_WANTED * wantedLength);
            wastedLength = pull.hasCaughtUp ? 0 : wastedLength;
            if (!stream.hasRest() && writer.isStuck() || wastedLength > MAX_WASTED_LENGTH)
            {
                end();
            }
        }
    }
}
