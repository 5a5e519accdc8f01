package io.perigee.server.metrics;

import io.perigee.protocol.PathStatus;
import io.perigee.transport.aeron.path.PathTable;

import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The metrics of the network between a broker and the hosts of its clients and replicas.
 */
final class PathMetrics
{
    private static final long THOUSAND = 1000;

    private PathMetrics()
    {
    }

    static void write(final MetricsWriter out, final List<PathTable.Peer> peers)
    {
        out.metric("perigee_udp_round_trip_seconds", "Round trip between the broker and a host, with its queues.");
        write(out, peers, (path) -> THOUSAND * path.rttUs());
        out.metric("perigee_udp_window_bytes", "Bytes that congestion control allows in flight.");
        write(out, peers, PathStatus::windowLength);
        out.metric("perigee_udp_loss_ratio", "Lost share of the recent bytes.");
        write(out, peers, (path) -> THOUSAND * path.lossPpm());
        out.metric("perigee_udp_datagram_bytes", "Longest datagram that the sender uses.");
        write(out, peers, PathStatus::datagramLength);
    }

    private static void write(
        final MetricsWriter out, final List<PathTable.Peer> peers, final ToLongFunction<PathStatus> value)
    {
        peers.forEach((peer) -> out.series().label("peer", peer.host()).label("direction", peer.isOutgoing() ?
            "out" : "in").value(value.applyAsLong(peer.path())));
    }
}
