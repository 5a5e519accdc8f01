package io.perigee.gateway.differential;

import io.perigee.process.Await;
import org.agrona.CloseHelper;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.impl.MQClientAPIImpl;
import org.apache.rocketmq.client.impl.MQClientManager;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.remoting.protocol.header.QueryConsumerOffsetRequestHeader;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;

import static io.perigee.gateway.GatewayFixture.newName;

/** The servers of one side of the comparison, and the clients that all seeds share until the next restart. */
public abstract class Side
{
    public static final String BROKER = "broker-a";
    public static final String CLUSTER = "DefaultCluster";
    public static final int TIMEOUT_MS = 30_000;

    private final Map<Class<?>, AutoCloseable> shared = new HashMap<>();
    private DefaultMQAdminExt admin;
    private DefaultMQProducer producer;
    private MQClientAPIImpl api;

    /** The NameServer for Apache's clients. */
    public abstract String address();

    public abstract String brokerAddress();

    /** The NameServer for the classic API under test. */
    public String classicAddress()
    {
        return address();
    }

    public DefaultMQAdminExt admin()
    {
        return admin;
    }

    public DefaultMQProducer producer()
    {
        return producer;
    }

    public MQClientAPIImpl api()
    {
        return api;
    }

    /** Point a client at this side, with connections of its own. */
    public <C extends ClientConfig> C configure(final C config)
    {
        config.setNamesrvAddr(address());
        config.setInstanceName(newName("client"));
        config.setMqClientApiTimeout(TIMEOUT_MS);
        return config;
    }

    /** Apache's client uses SQL only after a heartbeat has reported the broker's version. Ignores other clients. */
    public void introduce(final Object client)
    {
        if (client instanceof final ClientConfig config)
        {
            final MQClientInstance instance = MQClientManager.getInstance().getOrCreateMQClientInstance(config);
            Await.until(() ->
            {
                instance.updateTopicRouteInfoFromNameServer(CLUSTER);
                return instance.sendHeartbeatToAllBrokerWithLock();
            });
        }
    }

    /** The only client of a type, which is closed before a restart. */
    public synchronized <C extends AutoCloseable> C shared(final Class<C> type, final Callable<C> factory)
        throws Exception
    {
        if (!shared.containsKey(type))
        {
            shared.put(type, factory.call());
        }
        return type.cast(shared.get(type));
    }

    /** @param mayAssumeZero for a group without an offset. */
    public long committed(final String group, final String topic, final int queueId, final boolean mayAssumeZero)
        throws Exception
    {
        final QueryConsumerOffsetRequestHeader query = new QueryConsumerOffsetRequestHeader();
        query.setConsumerGroup(group);
        query.setTopic(topic);
        query.setQueueId(queueId);
        query.setSetZeroIfNotFound(mayAssumeZero);
        return api.queryConsumerOffset(brokerAddress(), query, TIMEOUT_MS);
    }

    abstract void startServers();

    /** @param isFinal whether their data may be lost. */
    abstract void stopServers(boolean isFinal);

    void start() throws MQClientException
    {
        startServers();
        admin = configure(new DefaultMQAdminExt(TIMEOUT_MS));
        admin.start();
        producer = configure(new DefaultMQProducer("producers"));
        producer.setSendMsgTimeout(TIMEOUT_MS);
        producer.start();
        api = MQClientManager.getInstance().getOrCreateMQClientInstance(producer).getMQClientAPIImpl();
        Await.until(() -> admin.examineBrokerClusterInfo().getBrokerAddrTable().containsKey(BROKER));
    }

    void stop(final boolean isFinal)
    {
        CloseHelper.quietCloseAll(shared.values());
        shared.clear();
        if (null != producer)
        {
            producer.shutdown();
            admin.shutdown();
        }
        stopServers(isFinal);
    }
}
