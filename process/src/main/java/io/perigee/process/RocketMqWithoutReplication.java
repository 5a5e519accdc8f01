package io.perigee.process;

import org.apache.rocketmq.store.ha.DefaultHAService;

/**
 * Replaces the replication service in the broker of {@link RocketMqServers}. The original ignores {@code bindAddress},
 * and gives the commit log to any host that connects.
 */
public final class RocketMqWithoutReplication extends DefaultHAService
{
    @Override
    public void start()
    {
    }

    @Override
    public void shutdown()
    {
    }
}
