package io.perigee.transport.aeron.path;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.perigee.platform.address.HostNames;
import io.perigee.transport.aeron.segmentation.Bundle;
import io.perigee.transport.aeron.segmentation.SegmentSink;
import io.perigee.transport.aeron.segmentation.Segmenter;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

import static io.perigee.transport.aeron.path.VirtualLink.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * The streams of one socket, which send frames of one length over a {@link VirtualLink}, and their receiver. The path,
 * the bundles, the gap watch and the pieces are real; this class plays Aeron's agents around them.
 */
final class VirtualSender
{
    static final int FRAME_LENGTH = 1408;
    static final InetSocketAddress PEER = new InetSocketAddress(HostNames.literal("192.0.2.1"), 1);
    private static final int TERM_LENGTH = 1 << 30;
    /** Of the buffer for new frames, which stands for a term. */
    private static final int RING_COUNT = 64;

    final List<Throwable> reports = new ArrayList<>();
    final PathTable table = new PathTable(reports::add);
    /** The receiver's window of each stream. */
    int windowLength = 8 * 1024 * 1024;
    /** Of each stream. */
    int frameLimit = Integer.MAX_VALUE;
    /** The receiver of so many streams, from the first on, is gone. */
    int deadCount;
    /** The time that the receiver reports for the backlog of its socket. */
    long backlogNs;
    /** The datagrams that a stream may offer in one visit of the sender; 1 in Aeron's own steps. */
    int visitCount = Bundle.MAX_COUNT;
    boolean joinsPieces = true;
    /** Whether the socket takes datagrams. */
    boolean hasRoom = true;
    /** The kernel refuses longer segments. It fragments such datagrams, which the link carries as one. */
    int routeLength = Integer.MAX_VALUE;
    /** Of the most bytes in one call. */
    int longestCallLength;
    /** Of the calls with several datagrams. */
    long callCount;
    long probeCount;
    long doubledCount;
    int longestLength;

    private final VirtualLink link;
    private final int mtuLength;
    private final SendPaths paths;
    private final List<Stream> streams = new ArrayList<>();
    private final ByteBuffer term;
    private final ByteBuffer received = ByteBuffer.allocate(16 * 1024);
    private final PieceAssembler pieces = new PieceAssembler();
    private final GapWatch gaps = new GapWatch((datagram, address) ->
    {
        final NakFlyweight nak = new NakFlyweight(datagram);
        streams.get(nak.sessionId()).sendNak(nak.termOffset(), nak.length());
        return datagram.remaining();
    });

    VirtualSender(final VirtualLink link, final int streamCount, final int mtuLength)
    {
        this.link = link;
        this.mtuLength = mtuLength;
        term = ByteBuffer.allocate(mtuLength);
        paths = new SendPaths(this::onDatagram, new Segmenter(this::onSegments), () -> link.nowNs, table);
        for (int i = 0; i < streamCount; i++)
        {
            streams.add(new Stream(i));
        }
        link.addHost((nowNs) -> step());
    }

    /** Of all streams, without gaps. */
    long receivedBytes()
    {
        return streams.stream().mapToLong((stream) -> (long)stream.arrived.nextClearBit(0) * FRAME_LENGTH).sum();
    }

    long receivedBytes(final int streamNumber)
    {
        return (long)streams.get(streamNumber).arrived.nextClearBit(0) * FRAME_LENGTH;
    }

    boolean areBytesScarce()
    {
        final SendStream stream = paths.open(-1, 0, (termId, termOffset, length) -> {});
        final Path path = paths.join(stream, PEER);
        paths.leave(stream, path);
        paths.close(-1, 0);
        return path.window().areBytesScarce();
    }

    /** Offer a short datagram of a stream of its own; returns whether it has left. */
    boolean trySendVote()
    {
        final SendStream votes = paths.open(-1, 0, (termId, termOffset, length) -> {});
        final ByteBuffer vote = ByteBuffer.allocate(SendStream.SHORT_LENGTH);
        new DataHeaderFlyweight(vote).sessionId(-1).headerType(HeaderFlyweight.HDR_TYPE_DATA);
        final boolean hasLeft = votes.send(vote, PEER) > 0;
        paths.close(-1, 0);
        return hasLeft;
    }

    /** Among many other publications, Aeron nearly always visits neighbours in the same order. */
    private void step()
    {
        for (boolean hasSent = true; hasSent;)
        {
            hasSent = false;
            for (final Stream stream : streams)
            {
                for (int i = 0; i < visitCount && stream.step(); i++)
                {
                    hasSent = true;
                }
            }
        }
    }

    private int onSegments(final ByteBuffer datagrams, final int segmentLength, final InetSocketAddress address)
    {
        final int length = datagrams.remaining();
        if (segmentLength > routeLength)
        {
            return SegmentSink.REFUSED;
        }
        if (!hasRoom || SegmentSink.SINGLE == segmentLength)
        {
            return onDatagram(datagrams, address);
        }

        callCount++;
        longestCallLength = Math.max(longestCallLength, length);
        for (int offset = 0; offset < length; offset += segmentLength)
        {
            onDatagram(datagrams.slice(datagrams.position() + offset, segmentLength), address);
        }
        return length;
    }

    private int onDatagram(final ByteBuffer datagram, final InetSocketAddress address)
    {
        if (!hasRoom)
        {
            return 0;
        }

        final byte[] bytes = new byte[datagram.remaining()];
        datagram.get(bytes);
        link.send(bytes.length, () -> receive(bytes));
        return bytes.length;
    }

    private void receive(final byte[] bytes)
    {
        received.clear().put(bytes);
        if (pieces.isPiece(received) && !(joinsPieces && pieces.tryComplete(received, PEER)))
        {
            return;
        }

        final DataHeaderFlyweight header = new DataHeaderFlyweight(received);
        final RttMeasurementFlyweight probe = new RttMeasurementFlyweight(received);
        final boolean isProbe = HeaderFlyweight.HDR_TYPE_RTTM == header.headerType();
        final int number = isProbe ? probe.sessionId() : header.sessionId();
        if (number < deadCount)
        {
            return;
        }
        if (isProbe)
        {
            final long echo = probe.echoTimestampNs();
            probeCount++;
            table.onProbe(probe, received.position(), PEER, link.nowNs);
            gaps.onProbe(probe, received.position(), PEER);
            link.sendBack(() ->
            {
                streams.get(number).sender.onAnswer(echo, backlogNs);
                step();
            });
        }
        else
        {
            streams.get(number).receive(received.position());
        }
    }

    private final class Stream
    {
        private final int number;
        private final SendStream sender;
        private final BitSet arrived = new BitSet();
        private final ByteBuffer ring = ByteBuffer.allocate(RING_COUNT * FRAME_LENGTH);
        private int sentCount;
        private long sentNs;
        private int confirmedCount;
        private int reportedCount;
        private long reportedNs;
        private int highestCount;

        Stream(final int number)
        {
            this.number = number;
            sender = paths.open(number, 0, this::resend);
            sender.onSetup(0, TERM_LENGTH, mtuLength);
        }

        boolean step()
        {
            report();
            final int limit = Math.min(frameLimit, confirmedCount + windowLength / FRAME_LENGTH);
            final int count = Math.min(limit - sentCount, mtuLength / FRAME_LENGTH);
            if (count > 0 && sender.send(newFrames(count), PEER) > 0)
            {
                sentCount += count;
                sentNs = link.nowNs;
                return true;
            }

            sender.onIdle();
            if (link.nowNs - sentNs > 100 * MS)
            {
                final int heartbeatCount = sentCount;
                sentNs = link.nowNs;
                link.send(32, () -> highestCount = Math.max(highestCount, heartbeatCount));
            }
            return false;
        }

        /** The work of the receiver's conductor. */
        private void report()
        {
            if (link.nowNs - reportedNs >= MS)
            {
                final int count = arrived.nextClearBit(reportedCount);
                reportedNs = link.nowNs;
                reportedCount = count;
                link.sendBack(() -> confirmedCount = count);
                if (count < highestCount && number >= deadCount &&
                    gaps.mayRequest(number, 0, 0, count * FRAME_LENGTH, link.nowNs))
                {
                    final int end = arrived.nextSetBit(count) < 0 ? highestCount : arrived.nextSetBit(count);
                    sendNak(count * FRAME_LENGTH, (end - count) * FRAME_LENGTH);
                }
            }
        }

        void sendNak(final int termOffset, final int length)
        {
            link.sendBack(() -> sender.onNak(0, termOffset, length));
        }

        void receive(final int length)
        {
            assertEquals(0, length % FRAME_LENGTH);
            longestLength = Math.max(longestLength, length);
            for (int offset = 0; offset < length; offset += FRAME_LENGTH)
            {
                final int frame = DataHeaderFlyweight.termOffset(new DataHeaderFlyweight(received), offset) /
                    FRAME_LENGTH;
                assertEquals(frame, received.getInt(offset + FRAME_LENGTH - Integer.BYTES));
                doubledCount += arrived.get(frame) ? 1 : 0;
                arrived.set(frame);
                highestCount = Math.max(highestCount, frame + 1);
            }
            gaps.onDatagram(new DataHeaderFlyweight(received), length, PEER, link.nowNs);
        }

        private void resend(final int termId, final int termOffset, final int length)
        {
            final int end = (termOffset + length) / FRAME_LENGTH;
            int frame = termOffset / FRAME_LENGTH;
            while (frame < end && sender.sendAgain(frames(frame, 1), frame * FRAME_LENGTH) > 0)
            {
                frame++;
            }
        }

        /** Datagrams of one frame follow each other in the ring, so they can form bundles. */
        private ByteBuffer newFrames(final int count)
        {
            if (mtuLength != FRAME_LENGTH)
            {
                return frames(sentCount, count);
            }

            final int offset = sentCount % RING_COUNT * FRAME_LENGTH;
            ring.clear().put(offset, frames(sentCount, 1), 0, FRAME_LENGTH);
            if (offset + FRAME_LENGTH < ring.capacity())
            {
                new HeaderFlyweight(ring.slice(offset + FRAME_LENGTH, FRAME_LENGTH))
                    .frameLength(sentCount + 1 < frameLimit ? FRAME_LENGTH : 0);
            }
            return ring.limit(offset + FRAME_LENGTH).position(offset);
        }

        private ByteBuffer frames(final int first, final int count)
        {
            for (int i = 0; i < count; i++)
            {
                new DataHeaderFlyweight(term.clear().slice(i * FRAME_LENGTH, FRAME_LENGTH))
                    .sessionId(number).termOffset((first + i) * FRAME_LENGTH)
                    .headerType(HeaderFlyweight.HDR_TYPE_DATA).frameLength(FRAME_LENGTH);
                term.putInt((i + 1) * FRAME_LENGTH - Integer.BYTES, first + i);
            }
            return term.limit(count * FRAME_LENGTH);
        }
    }
}
