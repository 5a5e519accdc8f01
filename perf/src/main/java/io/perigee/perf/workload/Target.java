package io.perigee.perf.workload;

import io.perigee.perf.process.PeerJars;
import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.PeerPart;

import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * The system that takes a workload.
 */
enum Target
{
    /** The low-latency API. */
    PERIGEE((settings) -> {}),
    CLASSIC((settings) -> settings.with(LoadKey.CLASSIC, true)),
    CLASSIC_POLLING((settings) -> settings.with(LoadKey.CLASSIC, true).with(LoadKey.POLLING, true)),
    /** Apache's client at Perigee's gateway. */
    GATEWAY((settings) -> settings.with(LoadKey.ROCKETMQ_LIB, PeerJars.FETCH)),
    ROCKETMQ((settings) -> settings.with(LoadKey.ROCKETMQ_LIB, PeerJars.FETCH).with(LoadKey.PEER, Peer.ROCKETMQ)),
    KAFKA((settings) -> settings.with(LoadKey.PEER_LIB, PeerJars.FETCH).with(LoadKey.PEER, Peer.KAFKA)),
    NATS((settings) -> settings.with(LoadKey.PEER_LIB, PeerJars.FETCH).with(LoadKey.PEER, Peer.NATS)),
    ARCHIVE((settings) -> settings.with(LoadKey.PEER, Peer.ARCHIVE)),
    CLUSTER((settings) -> settings.with(LoadKey.PEER, Peer.CLUSTER).with(LoadKey.CARRIER, Carrier.UDP)),
    /** The low-latency API without the feature of a use case. */
    PLAIN((settings) -> settings.with(LoadKey.PEER, Peer.PLAIN)),
    /** The low-latency API, under another name beside a master with slaves. */
    STANDALONE((settings) -> settings.with(LoadKey.PEER, Peer.ALONE));

    private final Consumer<LoadSettings> change;

    Target(final Consumer<LoadSettings> change)
    {
        this.change = change;
    }

    static Target of(final String label)
    {
        return valueOf(label.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    String label()
    {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The parts that take a peer's own settings. */
    List<PeerPart> parts()
    {
        return switch (this)
        {
            case KAFKA, ROCKETMQ, NATS -> List.of(PeerPart.SERVER, PeerPart.PRODUCER, PeerPart.CONSUMER);
            case GATEWAY -> List.of(PeerPart.PRODUCER, PeerPart.CONSUMER);
            case ARCHIVE -> List.of(PeerPart.DRIVER, PeerPart.ARCHIVE);
            case CLUSTER -> List.of(PeerPart.DRIVER, PeerPart.ARCHIVE, PeerPart.CONSENSUS);
            default -> List.of();
        };
    }

    /** Whether the server is not Perigee. */
    boolean isPeer()
    {
        return GATEWAY != this && !parts().isEmpty();
    }

    void applyTo(final LoadSettings settings)
    {
        change.accept(settings);
    }
}
