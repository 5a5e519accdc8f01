package io.perigee.gateway.differential;

import io.perigee.gateway.RealRocketMq;
import io.perigee.process.RocketMqServers;
import org.agrona.CloseHelper;

import java.nio.file.Path;

/** Apache's broker. Like Perigee by default, it creates no topic at a first send. */
final class RocketMqSide extends Side
{
    private final Path home;
    private RocketMqServers servers;

    RocketMqSide(final Path home)
    {
        this.home = home;
    }

    @Override
    public String address()
    {
        return servers.address();
    }

    @Override
    public String brokerAddress()
    {
        return servers.brokerAddress();
    }

    @Override
    void startServers()
    {
        if (null == servers)
        {
            servers = RealRocketMq.start(home, "autoCreateTopicEnable=false", "enableSingleTopicRegister=true",
                "transactionTimeOut=2000", "transactionCheckInterval=1000", "transactionOpBatchInterval=200",
                // A heartbeat that overtakes a shutdown leaves a member, whose expiry would close a shared connection.
                "channelExpiredTimeout=3600000",
                "messageDelayLevel=" + PerigeeSide.DELAY_LEVELS);
        }
        else
        {
            servers.startBroker();
        }
    }

    @Override
    void stopServers(final boolean isFinal)
    {
        if (isFinal)
        {
            CloseHelper.close(servers);
        }
        else
        {
            servers.stopBroker();
        }
    }
}
