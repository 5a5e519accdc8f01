package io.perigee.broker.state;

import io.perigee.protocol.access.Identity;
import io.perigee.transport.Lane;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.List;
import java.util.stream.Stream;

/** What the agents of a broker share about access control. Any thread reads. */
public final class AccessState
{
    private final List<Sessions> lanes = Stream.of(Lane.values()).map((lane) -> new Sessions()).toList();
    private final AuditQueue audit;
    private final AtomicCounter policyVersion;
    private volatile StoredPolicy policy = StoredPolicy.NONE;

    /** The open sessions of a lane. Written by its receiver. */
    public static final class Sessions
    {
        public volatile int plainCount;
        public volatile int secureCount;
        /** The certificate of a client that ends first; null without one. */
        public volatile Identity nextExpiry;
    }

    public AccessState(final BrokerCounters counters, final AuditQueue audit)
    {
        this.audit = audit;
        policyVersion = counters.policyVersion();
    }

    /** The policy in force. */
    public StoredPolicy policy()
    {
        return policy;
    }

    /** For the sequencer. */
    public void policy(final StoredPolicy newPolicy)
    {
        policy = newPolicy;
        policyVersion.setRelease(newPolicy.version());
    }

    public AuditQueue audit()
    {
        return audit;
    }

    /** In the order of {@link Lane}. */
    public List<Sessions> lanes()
    {
        return lanes;
    }
}
