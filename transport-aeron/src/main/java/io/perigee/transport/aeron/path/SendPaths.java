package io.perigee.transport.aeron.path;

import io.perigee.transport.aeron.segmentation.Bundle;
import io.perigee.transport.aeron.segmentation.Segmenter;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * The streams and paths of one sending socket. A path lasts as long as a stream uses it. Belongs to Aeron's sender.
 */
public final class SendPaths
{
    private final Long2ObjectHashMap<SendStream> streams = new Long2ObjectHashMap<>();
    private final Map<InetSocketAddress, Path> paths = new HashMap<>();
    private final Probes probes = new Probes();
    private final Pieces pieces = new Pieces();
    private final Resent resent = new Resent();
    private final DatagramSink sink;
    private final Segmenter segmenter;
    private final NanoClock clock;
    private final PathTable table;
    private SendStream resending;

    /** @param segmenter of the same socket; null if each datagram needs a call of its own. */
    public SendPaths(final DatagramSink sink, final Segmenter segmenter, final NanoClock clock, final PathTable table)
    {
        this.sink = sink;
        this.segmenter = segmenter;
        this.clock = clock;
        this.table = table;
    }

    public SendStream open(final int sessionId, final int streamId, final SendStream.Terms terms)
    {
        final SendStream stream = new SendStream(sessionId, streamId, terms, new Bundle(segmenter), this, clock);
        streams.put(Hashing.compoundKey(sessionId, streamId), stream);
        return stream;
    }

    /** Call it before the terms of the stream are unmapped. */
    public void close(final int sessionId, final int streamId)
    {
        final SendStream stream = streams.remove(Hashing.compoundKey(sessionId, streamId));
        if (null != stream)
        {
            stream.leavePath();
        }
    }

    /** Null if the stream is not open. */
    public SendStream stream(final int sessionId, final int streamId)
    {
        return streams.get(Hashing.compoundKey(sessionId, streamId));
    }

    /** The stream that is in {@link SendStream.Terms#resend}; null if there is none. */
    public SendStream resending()
    {
        return resending;
    }

    public int streamCount()
    {
        return streams.size();
    }

    void resending(final SendStream stream)
    {
        resending = stream;
    }

    Path join(final SendStream stream, final InetSocketAddress receiver)
    {
        final Path path = paths.computeIfAbsent(receiver, (address) -> new Path(address, this, clock.nanoTime()));
        path.addStream(stream);
        table.add(stream, path.figures());
        return path;
    }

    void leave(final SendStream stream, final Path path)
    {
        table.remove(stream);
        if (path.removeStream(stream))
        {
            paths.remove(path.receiver());
        }
    }

    int send(final ByteBuffer datagram, final InetSocketAddress receiver)
    {
        return sink.send(datagram, receiver);
    }

    boolean trySendAsSegment(final ByteBuffer datagram, final InetSocketAddress receiver)
    {
        return null != segmenter && segmenter.trySendAsSegment(datagram, receiver);
    }

    void onNarrow(final InetSocketAddress receiver, final int datagramLength)
    {
        table.onNarrow(receiver, datagramLength);
    }

    Probes probes()
    {
        return probes;
    }

    Pieces pieces()
    {
        return pieces;
    }

    Resent resent()
    {
        return resent;
    }
}
