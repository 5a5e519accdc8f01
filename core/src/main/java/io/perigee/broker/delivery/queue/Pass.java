package io.perigee.broker.delivery.queue;

import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.pull.PullSource;
import io.perigee.broker.delivery.pull.Stretch;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PassFrames;
import io.perigee.protocol.PullEndEncoder;

/**
 * One <i>pass</i> through the log serves many pulls of a session together. Either the client makes it in the tail
 * window, or the {@link PassReader} makes it and sends frames. For those frames the pass takes turns like a pull. It
 * reads only memory, so it is always live, and it ends with its session. Owned by the delivery agent.
 */
final class Pass implements PullSource
{
    /** How far the client has the tail window. */
    enum Window
    {
        /** The client cannot map it, or does not want to. */
        NONE,
        /** The client will map it when the broker offers it. */
        WELCOME,
        OFFERED,
        MAPPED
    }

    final DeliverySession session;
    final PullSession pull;
    final PassCursors inWindow = new PassCursors();
    final PassCursors inFrames = new PassCursors();
    final LogShare share = new LogShare();

    Window window = Window.NONE;
    /** Whether the client has asked for the window itself, and reads all pulls there whatever its share is. */
    boolean insistsOnWindow;
    /** Whether the client is yet to learn that the window is offered or withdrawn. */
    boolean isWindowReplyDue;
    /** Whether the client has left an offer unanswered since the last review, as it does while it polls rarely. */
    boolean isOfferDeferred;
    /** Whether it stands in the list of the passes that have pulls. */
    boolean isListed;

    /** The record that the next frame starts in, and the distance of its next entry; 0 before the record. */
    long recordPosition;
    int distance;

    /** The pulls that {@link PassMarks} has yet to examine, the index of the next one, and the earliest time. */
    int unmarkedCount;
    int markIndex;
    long nextMarkNs;

    private final PassReader reader;

    Pass(final DeliverySession session, final PassReader reader, final long nowNs)
    {
        this.session = session;
        this.reader = reader;
        this.nextMarkNs = nowNs;
        this.pull = new PullSession(session, PassFrames.PULL_ID, Long.MAX_VALUE, Long.MAX_VALUE);
        pull.turnTo(this);
        pull.transition(PullSession.State.LONG_POLL, "no pull has joined");
    }

    /** Null unless the client has asked for a pass or for the window. */
    static Pass of(final DeliverySession session)
    {
        return (Pass)session.pass;
    }

    /** Whether its pulls are handed over to frames, and not to the window. */
    boolean takesFrames()
    {
        return Window.NONE == window || Window.OFFERED == window && isOfferDeferred && !insistsOnWindow;
    }

    boolean isEmpty()
    {
        return inWindow.isEmpty() && inFrames.isEmpty();
    }

    @Override
    public void beginTurn()
    {
        reader.beginTurn();
    }

    @Override
    public boolean send(final long nowNs)
    {
        return reader.send(this, nowNs);
    }

    @Override
    public long position()
    {
        return AT_END;
    }

    @Override
    public long sentOffset()
    {
        return recordPosition + distance;
    }

    @Override
    public long endOffset()
    {
        return reader.endPosition();
    }

    /** The reader checks each pull for itself. */
    @Override
    public ErrorCode readStatus()
    {
        return ErrorCode.OK;
    }

    @Override
    public long prefetch(final long from, final Stretch stretch)
    {
        throw new IllegalStateException("a pass reads only the tail window");
    }

    @Override
    public void describeEnd(final PullEndEncoder end)
    {
        throw new IllegalStateException("a pass has no last frame");
    }
}
