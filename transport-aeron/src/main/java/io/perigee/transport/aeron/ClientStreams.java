package io.perigee.transport.aeron;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.perigee.transport.Lane;
import io.perigee.transport.aeron.driver.Limits;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import java.net.InetSocketAddress;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

import static io.perigee.transport.aeron.AeronServerContext.HANDSHAKE_TIMEOUT;
import static io.perigee.transport.aeron.AeronServerContext.REQUEST_PORT;

/**
 * Limits the memory that the media driver allocates for request streams over UDP.
 * <p>
 * One datagram is enough to open a stream, and its sender chooses the length of the log. So a stream must have the
 * parameters of a client's stream. At most {@link #MAX_UNOPENED} streams may be without an open link, and of each only
 * the first {@link #UNOPENED_LENGTH} bytes are accepted, without gaps, because the driver would send a hundred NAKs a
 * second for a gap. Datagrams of other streams are dropped.
 * <p>
 * Used by the receiver of the media driver; acceptors report which links have opened and ended.
 */
final class ClientStreams
{
    /** Maximum number of streams without an open link. Each stream makes the duty cycle of the driver longer. */
    static final int MAX_UNOPENED = 64;
    /** Further such streams on the lane of Raft, so that members can connect during a wave of clients. */
    static final int PEER_RESERVE = 16;
    /** Length of a stream's log that is allocated before its link is open. */
    static final int UNOPENED_LENGTH = LogBufferPreallocator.CHUNK_LENGTH;

    private static final long MISSING = -1;

    private final Long2LongHashMap termLengthByOpenStream = new Long2LongHashMap(MISSING);
    /** The oldest first. */
    private final Map<Long, Unopened> unopened = new LinkedHashMap<>();
    private final ManyToOneConcurrentLinkedQueue<LinkChange> changes = new ManyToOneConcurrentLinkedQueue<>();
    private final int requestPort;
    private final long timeoutNs;
    private AtomicCounter refused;
    private volatile boolean isInUse;

    ClientStreams(final AeronServerContext context)
    {
        requestPort = context.get(REQUEST_PORT);
        // The timeout of an acceptor starts later than this one, and that of a client is longer.
        timeoutNs = 2 * context.get(HANDSHAKE_TIMEOUT);
    }

    /** Set the counter of dropped datagrams, before the first one is received. */
    void counter(final AtomicCounter refused)
    {
        this.refused = refused;
    }

    /** Enable the checks, which only an embedded media driver supports. */
    void use()
    {
        isInUse = true;
    }

    boolean isInUse()
    {
        return isInUse;
    }

    /** The whole log of a stream is allocated. Any thread. */
    void onLinkOpened(final int streamId, final int sessionId, final int termLength)
    {
        change(new LinkChange(Hashing.compoundKey(streamId, sessionId), termLength));
    }

    /** A stream has ended, whether its link was ever open or not. Any thread. */
    void onStreamEnded(final int streamId, final int sessionId)
    {
        change(new LinkChange(Hashing.compoundKey(streamId, sessionId), MISSING));
    }

    /**
     * Whether the driver may process a setup frame, which opens a new stream.
     *
     * @param setup  frame.
     * @param source of the frame.
     * @param nowNs  time.
     * @return false if it must be dropped.
     */
    boolean admit(final SetupFlyweight setup, final InetSocketAddress source, final long nowNs)
    {
        applyChanges();
        final long key = Hashing.compoundKey(setup.streamId(), setup.sessionId());
        final Unopened known = unopened.get(key);
        if (null != known || termLengthByOpenStream.containsKey(key))
        {
            return null == known || !known.hasEnded;
        }

        final boolean isOfPeer = Channels.requestStreamId(Media.UDP, Lane.PEER, requestPort) == setup.streamId();
        if (!isOfClient(setup) || unopened.size() >= MAX_UNOPENED + (isOfPeer ? PEER_RESERVE : 0))
        {
            refused.increment();
            return false;
        }

        unopened.put(key, new Unopened(setup, source, nowNs));
        return true;
    }

    /**
     * Whether the driver may process a datagram with data.
     *
     * @param header of the first frame.
     * @param buffer with the datagram.
     * @param length of the datagram.
     * @return false if it must be dropped.
     */
    boolean admit(final DataHeaderFlyweight header, final UnsafeBuffer buffer, final int length)
    {
        applyChanges();
        final long key = Hashing.compoundKey(header.streamId(), header.sessionId());
        final int termOffset = header.termOffset();
        final long endOffset = DataHeaderFlyweight.isHeartbeat(buffer, length) ? termOffset : (long)termOffset + length;
        final long termLength = termLengthByOpenStream.get(key);
        if (endOffset <= termLength)
        {
            return true;
        }

        final Unopened stream = MISSING == termLength ? unopened.get(key) : null;
        if (null != stream && endOffset <= UNOPENED_LENGTH && termOffset <= stream.endOffset &&
            header.termId() == stream.initialTermId)
        {
            stream.endOffset = Math.max(stream.endOffset, (int)endOffset);
            return true;
        }

        // A client that is ahead sends it again; one that has closed repeats its end of stream for some time.
        if (null == stream && !DataHeaderFlyweight.isEndOfStream(buffer))
        {
            refused.increment();
        }

        return false;
    }

    /**
     * Remove a stream whose link has not opened in time, if its slot is needed.
     *
     * @param nowNs time.
     * @return the stream that the driver must end; null if there is none.
     */
    Unopened pollOverdue(final long nowNs)
    {
        applyChanges();
        if (unopened.size() < MAX_UNOPENED)
        {
            return null;
        }

        final Iterator<Unopened> oldest = unopened.values().iterator();
        final Unopened stream = oldest.next();
        if (nowNs - stream.startNs <= timeoutNs)
        {
            return null;
        }

        oldest.remove();
        return stream;
    }

    /** The setup frame of a client requests a response stream, and the stream is at its start. */
    private boolean isOfClient(final SetupFlyweight setup)
    {
        final int termLength = setup.termLength();
        final int mtuLength = setup.mtuLength();
        return Channels.isRequestStreamId(Media.UDP, setup.streamId(), requestPort) &&
            0 != (setup.flags() & SetupFlyweight.SEND_RESPONSE_SETUP_FLAG) &&
            0 == setup.termOffset() && setup.initialTermId() == setup.activeTermId() &&
            termLength <= AeronServerContext.MAX_CLIENT_TERM_LENGTH &&
            Limits.isTermLength(termLength, mtuLength) && Limits.isMtuLength(mtuLength);
    }

    private void change(final LinkChange change)
    {
        if (isInUse)
        {
            changes.add(change);
        }
    }

    private void applyChanges()
    {
        LinkChange change;
        while (null != (change = changes.poll()))
        {
            if (MISSING != change.termLength)
            {
                unopened.remove(change.key);
                termLengthByOpenStream.put(change.key, change.termLength);
            }
            else if (MISSING == termLengthByOpenStream.remove(change.key) && unopened.containsKey(change.key))
            {
                // The driver frees its memory some seconds later, so its slot is in use until another stream needs it.
                unopened.get(change.key).hasEnded = true;
            }
        }
    }

    /** A stream without an open link. */
    static final class Unopened
    {
        final int streamId;
        final int sessionId;
        final int initialTermId;
        final InetSocketAddress source;
        private final long startNs;
        private int endOffset;
        private boolean hasEnded;

        private Unopened(final SetupFlyweight setup, final InetSocketAddress source, final long startNs)
        {
            streamId = setup.streamId();
            sessionId = setup.sessionId();
            initialTermId = setup.initialTermId();
            this.source = source;
            this.startNs = startNs;
        }
    }

    private record LinkChange(long key, long termLength)
    {
    }
}
