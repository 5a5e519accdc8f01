package io.perigee.server.command.console;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendResult;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageDecoder;
import io.perigee.common.message.MessageQueue;
import io.perigee.journal.JournalContext;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.Servers;
import io.perigee.server.command.sbe.SbeSchemas;
import org.agrona.CloseHelper;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A real server with a producer, and a console that allows writes and decodes {@link Orders}.
 */
final class ConsoleFixture implements AutoCloseable
{
    static final JsonMapper JSON = new JsonMapper();
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    final PerigeeServer server;
    final PerigeeClient client;
    final ConsoleServer console;
    private final List<PerigeeServer> brokers = new ArrayList<>();
    private final DefaultMQProducer producer = new DefaultMQProducer("console-test");

    record Response(int status, String head, String body)
    {
    }

    ConsoleFixture(final Path directory, final PerigeeServerContext context) throws Exception
    {
        server = Servers.launch(
            context.set(JournalContext.DIRECTORY, directory.resolve("data")).set(PerigeeServerContext.PORT, 0));
        client = PerigeeClient.connect(new ClientContext().nameServers(server.nameServer()));
        producer.setNamesrvAddr(server.nameServer());
        producer.setCompressMsgBodyOverHowmuch(Integer.MAX_VALUE);
        producer.setSendMsgTimeout((int)TIMEOUT.toMillis());
        producer.start();
        console = openConsole(true);
    }

    /** A further broker of this cluster, which is closed with it. */
    PerigeeServer addBroker(final String name, final Path data, final PerigeeServerContext context)
    {
        final PerigeeServer broker = PerigeeServer.launch(context.set(JournalContext.DIRECTORY, data)
            .set(PerigeeServerContext.NAMESERVERS, server.nameServer()).set(BrokerContext.NAME, name)
            .set(BrokerContext.IDLE_STRATEGY, IdleStrategyKind.BACKOFF));
        brokers.add(broker);
        return broker;
    }

    /** Wait until the console has the figures of some brokers, and no fault. */
    void awaitHealthy(final int brokerCount)
    {
        await(() -> get("status"),
            (status) -> brokerCount == status.get("brokers").size() && status.get("faults").isEmpty());
    }

    ConsoleServer openConsole(final boolean areWritesAllowed)
    {
        final ConsoleServer opened = new ConsoleServer("127.0.0.1", 0, "--port",
            new AccessRules("127.0.0.1", List.of("ops.example"), areWritesAllowed),
            new SbeSchemas(List.of(Orders.SCHEMA, Orders.SCHEMA.resolveSibling("every-type.xml"))),
            LoginToken.inLinkOnly(), null);
        opened.connect(new ClientContext().nameServers(server.nameServer()));
        return opened;
    }

    /** The header with the token of the link. */
    String token()
    {
        return "Authorization: Bearer " + link().getFragment().substring("token=".length());
    }

    static <T> T await(final Supplier<T> source, final Predicate<T> condition)
    {
        final long startNs = System.nanoTime();
        T value = source.get();
        while (!condition.test(value))
        {
            assertTrue(System.nanoTime() - startNs < TIMEOUT.toNanos(), "the last value was " + value);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            value = source.get();
        }

        return value;
    }

    URI link()
    {
        return URI.create(console.link());
    }

    SendResult send(final int queueId, final Message message) throws Exception
    {
        return send("b0", queueId, message);
    }

    SendResult send(final String broker, final int queueId, final Message message) throws Exception
    {
        return producer.send(message, new MessageQueue(message.getTopic(), broker, queueId));
    }

    /** Leave a group without members at an offset of all queues of a topic. */
    void createGroup(final String group, final String topic, final long offset)
    {
        createGroup("b0", group, topic, offset);
    }

    void createGroup(final String broker, final String group, final String topic, final long offset)
    {
        try (Subscriber member = client.addSubscriber(new Subscription().broker(broker).topic(topic).group(group)))
        {
            member.awaitConnected(TIMEOUT);
            for (int queueId = 0; queueId < member.queueCount(topic); queueId++)
            {
                assertTrue(member.commit(queueId, offset));
            }
            assertTrue(member.awaitCommits(TIMEOUT));
        }
    }

    /** Send a message to queue 0, and let a group fail on it for good. */
    void createDeadLetter(final String group, final Message message) throws Exception
    {
        final SendResult sent = send(0, message);
        final long position = MessageDecoder.decodeMessageId(sent.getOffsetMsgId()).getOffset();
        try (Admin admin = client.admin();
            Subscriber member = client.addSubscriber(new Subscription().topic(message.getTopic()).group(group)))
        {
            member.awaitConnected(TIMEOUT);
            final long before = admin.describeGroup(group).deadLetters();
            assertTrue(member.sendBack(member.topicId(message.getTopic()), 0, position, -1, 0));
            assertTrue(member.commit(0, sent.getQueueOffset() + 1));
            assertTrue(member.awaitCommits(TIMEOUT));
            await(() -> admin.describeGroup(group).deadLetters(), (count) -> count > before);
        }
    }

    JsonNode get(final String resource)
    {
        final Response response = request("GET /api/v1/" + resource, "Host: localhost", token());
        assertEquals(200, response.status, response.body);

        return JSON.readTree(response.body);
    }

    /** Over a socket, because HTTP clients do not send every header or path. */
    Response request(final String line, final String... headers)
    {
        try (Socket socket = new Socket("127.0.0.1", link().getPort()))
        {
            socket.getOutputStream().write((line + " HTTP/1.1\r\nConnection: close\r\n" +
                String.join("\r\n", headers) + "\r\n\r\n").getBytes(UTF_8));
            final String[] parts = new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);

            return new Response(Integer.parseInt(parts[0].split(" ")[1]), parts[0], parts[1]);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(console, producer::shutdown, client, () -> CloseHelper.closeAll(brokers), server);
    }
}
