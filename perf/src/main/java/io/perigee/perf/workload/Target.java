package io.perigee.perf.workload;

import io.perigee.perf.process.PeerJars;
import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;

import java.util.Locale;
import java.util.function.Consumer;

/**
 * The system that takes a workload.
 */
enum Target
{
    /** The low-latency API. */
    PERIGEE((settings) -> {}),
    CLASSIC((settings) -> settings.isClassic(true)),
    CLASSIC_POLLING((settings) -> settings.isClassic(true).with(LoadFlag.POLLING, true)),
    /** Apache's client at Perigee's gateway. */
    GATEWAY((settings) -> settings.rocketMqLib(PeerJars.FETCH)),
    ROCKETMQ((settings) -> settings.rocketMqLib(PeerJars.FETCH).peer(Peer.ROCKETMQ)),
    KAFKA((settings) -> settings.peerLib(PeerJars.FETCH).peer(Peer.KAFKA)),
    NATS((settings) -> settings.peerLib(PeerJars.FETCH).peer(Peer.NATS)),
    ARCHIVE((settings) -> settings.peer(Peer.ARCHIVE)),
    CLUSTER((settings) -> settings.peer(Peer.CLUSTER).carrier(Carrier.UDP)),
    /** The low-latency API without the feature of a use case. */
    PLAIN((settings) -> settings.peer(Peer.PLAIN)),
    /** The low-latency API, under another name beside a master with slaves. */
    STANDALONE((settings) -> settings.peer(Peer.ALONE));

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

    void applyTo(final LoadSettings settings)
    {
        change.accept(settings);
    }
}
