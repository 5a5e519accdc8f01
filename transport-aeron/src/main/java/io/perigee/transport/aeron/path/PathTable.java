package io.perigee.transport.aeron.path;

import io.aeron.protocol.RttMeasurementFlyweight;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PathStatus;
import io.perigee.transport.TransportException;
import org.agrona.ErrorHandler;
import org.agrona.collections.Hashing;

import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The paths of a media driver, for threads that report them. The sender enters those that leave, and the receiver
 * those that arrive.
 */
public final class PathTable
{
    /** At this number all sources are forgotten, because their end is not reported; the next probe restores each. */
    private static final int MAX_SOURCES = 8192;
    private static final int NEAR_US = 2_000;
    /** Of each direction, in {@link #peers}. */
    private static final int MAX_PEERS = 256;
    /** An open link has a probe in each second. */
    private static final long STALE_NS = TimeUnit.SECONDS.toNanos(10);

    /**
     * One direction between the media driver and a host.
     *
     * @param host       its address.
     * @param isOutgoing whether the media driver is the sender.
     * @param path       as the sender has measured it.
     */
    public record Peer(String host, boolean isOutgoing, PathStatus path)
    {
    }

    private final Map<Long, PathFigures> figuresByStream = new ConcurrentHashMap<>();
    private final Map<InetSocketAddress, PathFigures> figuresBySource = new ConcurrentHashMap<>();
    private final ErrorHandler errorHandler;

    /** @param errorHandler receives a {@link TransportException} when a path has become narrow. */
    public PathTable(final ErrorHandler errorHandler)
    {
        this.errorHandler = errorHandler;
    }

    /** The path of a publication; null if it was not measured. */
    public PathStatus ofStream(final int sessionId, final int streamId)
    {
        return statusOf(figuresByStream.get(Hashing.compoundKey(sessionId, streamId)));
    }

    /** The path from a sending socket; null if the sender has not reported it. */
    public PathStatus ofSource(final InetSocketAddress source)
    {
        return statusOf(figuresBySource.get(source));
    }

    /** Whether a sending socket has reported that its way is as short as in a LAN. It does not allocate. */
    public boolean isNear(final InetSocketAddress source)
    {
        final PathFigures figures = figuresBySource.get(source);
        return null != figures && 0 != figures.baseUs() && figures.baseUs() < NEAR_US;
    }

    /** For each host and direction the path that was measured last, which is usually the busiest. */
    public List<Peer> peers(final long nowNs)
    {
        return Stream.concat(
            peers(figuresByStream.values(), true, nowNs), peers(figuresBySource.values(), false, nowNs)).toList();
    }

    /** Keep the figures that a sender has put into a probe. */
    public void onProbe(
        final RttMeasurementFlyweight probe, final int length, final InetSocketAddress source, final long nowNs)
    {
        if (!Probes.hasFigures(probe, length))
        {
            return;
        }

        PathFigures figures = figuresBySource.get(source);
        if (null == figures)
        {
            if (figuresBySource.size() >= MAX_SOURCES)
            {
                figuresBySource.clear();
            }
            figures = new PathFigures(source.getAddress());
            figuresBySource.put(source, figures);
        }
        Probes.readFigures(probe, figures, nowNs);
    }

    void add(final SendStream stream, final PathFigures figures)
    {
        figuresByStream.put(Hashing.compoundKey(stream.sessionId(), stream.streamId()), figures);
    }

    void remove(final SendStream stream)
    {
        figuresByStream.remove(Hashing.compoundKey(stream.sessionId(), stream.streamId()));
    }

    void onNarrow(final InetSocketAddress receiver, final int datagramLength)
    {
        final ErrorCode code = ErrorCode.PATH_MTU_SMALL;
        final TransportException warning = new TransportException(code, code.label() + ": " + code.withHint(
            "the path to " + receiver.getAddress().getHostAddress() + " has a small MTU: it carries datagrams of " +
            datagramLength + " bytes and drops longer ones, so these are now sent in pieces"));
        warning.setStackTrace(new StackTraceElement[0]);
        errorHandler.onError(warning);
    }

    private static Stream<Peer> peers(final Collection<PathFigures> paths, final boolean isOutgoing, final long nowNs)
    {
        final Map<String, PathFigures> byHost = new TreeMap<>();
        for (final PathFigures path : paths)
        {
            if (0 != path.rttUs() && nowNs - path.updatedNs() < STALE_NS)
            {
                byHost.merge(path.host().getHostAddress(), path,
                    (known, other) -> other.updatedNs() - known.updatedNs() > 0 ? other : known);
            }
        }
        return byHost.entrySet().stream().map((host) -> new Peer(host.getKey(), isOutgoing, host.getValue().status()))
            .filter((peer) -> null != peer.path()).limit(MAX_PEERS);
    }

    private static PathStatus statusOf(final PathFigures figures)
    {
        return null == figures ? null : figures.status();
    }
}
