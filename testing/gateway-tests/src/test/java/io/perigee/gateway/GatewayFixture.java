package io.perigee.gateway;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.classic.message.MessageExtReader;
import io.perigee.common.message.MessageExt;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.journal.JournalContext;
import io.perigee.process.Await;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageDecoder;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A broker with its NameServer and a gateway in this JVM, on free ports of the loopback interface. Get it before the
 * first use of a class of RocketMQ, which would otherwise write into the home directory.
 */
public final class GatewayFixture implements AutoCloseable
{
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static GatewayFixture shared;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final Queue<String> notices = new ConcurrentLinkedQueue<>();
    private final Path directory;
    private final PerigeeServer server;
    private final Consumer<GatewayContext> gatewaySetup;
    private final PerigeeClient client;
    private Gateway gateway;
    private DefaultMQProducer producer;

    static
    {
        final String files = Path.of("target", "rocketmq").toAbsolutePath().toString();
        System.setProperty("user.home", files);
        System.setProperty("rocketmq.log.root", files);
        System.setProperty("rocketmq.client.logRoot", files);
        // RocketMQ is built for Netty 4.1, which checks no host names.
        System.setProperty("io.netty.handler.ssl.defaultEndpointVerificationAlgorithm", "NONE");
    }

    public GatewayFixture(final Consumer<PerigeeServerContext> serverSetup, final Consumer<GatewayContext> gatewaySetup)
    {
        directory = Path.of("target", newName("broker-" + ProcessHandle.current().pid())).toAbsolutePath();
        final PerigeeServerContext serverContext = new PerigeeServerContext()
            .set(PerigeeServerContext.PORT, 0)
            .set(PerigeeServerContext.HTTP_ADDRESS, "off")
            .set(BrokerContext.FLUSH_MODE, FlushMode.ASYNC)
            .set(JournalContext.DIRECTORY, directory)
            .set(JournalContext.IS_TRIAL, true);
        serverSetup.accept(serverContext);
        server = PerigeeServer.launch(serverContext);
        assertTrue(server.awaitReady(Duration.ofSeconds(60)));
        client = PerigeeClient.connect(new ClientContext().nameServers(nameServer()));

        this.gatewaySetup = gatewaySetup;
        restartGateway();
    }

    /**
     * The new gateway has other ports.
     */
    public void restartGateway()
    {
        restartGateway(new ClientContext());
    }

    /**
     * The same, with other settings for its sessions with the brokers.
     */
    public synchronized void restartGateway(final ClientContext sessions)
    {
        if (null != producer)
        {
            producer.shutdown();
            producer = null;
        }
        CloseHelper.close(gateway);

        final GatewayContext context = new GatewayContext().set(GatewayContext.PORT, 0)
            .client(sessions.nameServers(nameServer())).errorHandler(this::onError)
            .noticeHandler(notices::add);
        gatewaySetup.accept(context);
        gateway = Gateway.launch(context);
    }

    /**
     * The one that runs until the JVM ends. Tests keep apart by the names of their topics and groups.
     */
    public static synchronized GatewayFixture shared()
    {
        if (null == shared)
        {
            shared = new GatewayFixture((server) -> {}, (gateway) -> {});
            Runtime.getRuntime().addShutdownHook(new Thread(shared::close));
        }
        return shared;
    }

    public static String newName(final String prefix)
    {
        return prefix + "-" + NAMES.incrementAndGet();
    }

    public PerigeeServer server()
    {
        return server;
    }

    public PerigeeServerContext secondBroker(final Path data)
    {
        return new PerigeeServerContext()
            .set(PerigeeServerContext.NAMESERVERS, nameServer())
            .set(PerigeeServerContext.BROKER_PORT, 0)
            .set(PerigeeServerContext.HTTP_ADDRESS, "off")
            .set(BrokerContext.NAME, "second")
            .set(JournalContext.DIRECTORY, data)
            .set(JournalContext.IS_TRIAL, true);
    }

    public void awaitSecondBroker(final PerigeeServer second)
    {
        assertTrue(second.awaitReady(Duration.ofSeconds(60)));
        Await.until(() -> 2 == gateway().status().brokerCount());
    }

    public Gateway gateway()
    {
        return gateway;
    }

    /**
     * For RocketMQ's clients.
     */
    public String address()
    {
        return gateway.address();
    }

    /**
     * For Perigee's clients.
     */
    public String nameServer()
    {
        return server.nameServer();
    }

    public PerigeeClient client()
    {
        return client;
    }

    public List<Throwable> errors()
    {
        return errors;
    }

    /**
     * The lines of the gateway's log that contain a text, unless the setup has replaced the handler.
     */
    public List<String> notices(final String text)
    {
        return notices.stream().filter((line) -> line.contains(text)).toList();
    }

    public <T> T admin(final Function<Admin, T> call)
    {
        try (Admin admin = client.admin().timeout(Duration.ofSeconds(30)))
        {
            return call.apply(admin);
        }
    }

    public String brokerName()
    {
        return admin(Admin::brokers).get(0).name();
    }

    public String brokerAddress()
    {
        return brokerAddress(brokerName());
    }

    public String brokerAddress(final String broker)
    {
        try (RawClient raw = rawNameServer())
        {
            return raw.call(Command.request(RequestCode.GET_BROKER_CLUSTER_INFO)).json()
                .object("brokerAddrTable").object(broker).object("brokerAddrs").text("0");
        }
    }

    /**
     * Create a topic, and wait for its route.
     */
    public String newTopic(final int queueCount)
    {
        final String topic = newName("topic");
        admin((admin) -> admin.createTopic(topic, queueCount));
        try (RawClient raw = rawNameServer())
        {
            final Command query = Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", topic);
            Await.until(() -> ResultCode.TOPIC_NOT_EXIST != raw.call(query).code());
        }
        return topic;
    }

    /**
     * Point a client of RocketMQ at the gateway, with connections of its own.
     */
    public <C extends ClientConfig> C configure(final C config)
    {
        config.setNamesrvAddr(address());
        config.setInstanceName(newName("client-" + ProcessHandle.current().pid()));
        return config;
    }

    /**
     * A started producer, which the fixture shuts down.
     */
    public synchronized DefaultMQProducer producer() throws MQClientException
    {
        if (null == producer)
        {
            producer = configure(new DefaultMQProducer("producers"));
            producer.setSendMsgTimeout(30_000);
            producer.start();
        }
        return producer;
    }

    public CompletableFuture<SendResult> sendAsynchronously(final Message message) throws Exception
    {
        final CompletableFuture<SendResult> result = new CompletableFuture<>();
        producer().send(message, new SendCallback()
        {
            @Override
            public void onSuccess(final SendResult sent)
            {
                result.complete(sent);
            }

            @Override
            public void onException(final Throwable failure)
            {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    /**
     * Wait for the first messages of a topic, as Perigee's consumers get them.
     */
    public List<MessageExt> readNatively(final String topic, final int count)
    {
        final List<MessageExt> messages = new ArrayList<>();
        final MessageExtReader reader = new MessageExtReader();
        try (Subscriber subscriber =
            client.addSubscriber(new Subscription().topic(topic).fromEarliest().decompress(false)))
        {
            Await.until(() ->
            {
                subscriber.poll((record) -> messages.add(reader.read(record, topic, subscriber.broker())), count);
                return messages.size() >= count;
            });
        }
        return messages;
    }

    /**
     * Wait for a message of queue 0, as RocketMQ's consumers get it.
     */
    public Message pull(final String topic, final long queueOffset)
    {
        try (RawClient raw = rawBroker())
        {
            return MessageDecoder.decode(ByteBuffer.wrap(raw.call(Command.request(RequestCode.PULL_MESSAGE)
                .with("consumerGroup", topic).with("topic", topic).with("queueId", 0).with("queueOffset", queueOffset)
                .with("maxMsgNums", 1).with("sysFlag", 6).with("suspendTimeoutMillis", 20_000)
                .with("subscription", "*")).body()));
        }
    }

    public RawClient rawNameServer()
    {
        return new RawClient(address());
    }

    public RawClient rawBroker()
    {
        return new RawClient(brokerAddress());
    }

    @Override
    public void close()
    {
        if (null != producer)
        {
            producer.shutdown();
        }
        CloseHelper.closeAll(gateway, client, server);
        IoUtil.delete(directory.toFile(), true);
        assertEquals(List.of(), errors);
    }

    private void onError(final Throwable error)
    {
        errors.add(error);
        error.printStackTrace();
    }
}
