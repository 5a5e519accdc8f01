package io.perigee.testkit.usage;

import io.perigee.client.ClientContext;
import io.perigee.client.CommittingHandler;
import io.perigee.client.Feed;
import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Outputs;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Processor;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.Requester;
import io.perigee.client.Responder;
import io.perigee.client.Service;
import io.perigee.client.Step;
import io.perigee.client.StoredMessage;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.TransactionPublisher;
import io.perigee.client.annotation.Internal;
import io.perigee.client.consumer.DefaultLitePullConsumer;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.LocalTransactionState;
import io.perigee.client.producer.TransactionListener;
import io.perigee.client.producer.TransactionMQProducer;
import io.perigee.common.compression.CompressionType;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageExt;
import io.perigee.journal.record.RecordView;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/**
 * Each reader of both APIs gets the body that each sender has sent, also after a step has passed it on. A new kind of
 * client fails the test until it has a row.
 */
class SendersAndReadersTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String FILLER = " buy 100;".repeat(100);

    private final List<String> sent = new ArrayList<>();
    private final Map<String, List<String>> received = new TreeMap<>();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private SimulatedCluster cluster;
    private PerigeeClient client;
    private Shop shop;

    @PerigeeSimulation(topics = { "orders:1", "listener:1", "processor:1", "service:1" }, replicas = 1)
    void shouldGiveEachReaderTheBodyOfEachSender(final SimulatedCluster simulated) throws Exception
    {
        cluster = simulated;
        try (Shop classic = new Shop(cluster.nameServer());
            PerigeeClient lowLatency = PerigeeClient.connect(new ClientContext()))
        {
            shop = classic;
            client = lowLatency;
            sendWithClassicApi();
            sendWithLowLatencyApi();
            cluster.advance(Duration.ofSeconds(2));
            readWithClassicApi();
            readWithLowLatencyApi();
            for (final String output : List.of("listener", "processor", "service"))
            {
                consume(output);
            }
            cluster.advance(Duration.ofSeconds(10));

            received.forEach((reader, names) ->
                assertEquals(sent.stream().sorted().toList(), names.stream().sorted().toList(), reader));
            assertEquals(List.of(), Stream.of(PerigeeClient.class.getMethods())
                .filter((method) -> method.getName().startsWith("add") && !method.isAnnotationPresent(Internal.class))
                .filter((method) -> opened.stream().noneMatch(method.getReturnType()::isInstance))
                .map(Method::getName).toList(), "kinds of client without a row");
        }
    }

    private void sendWithClassicApi() throws Exception
    {
        final DefaultMQProducer producer = shop.producer;
        producer.send(classic("plain"));
        producer.sendOneway(classic("one way"));
        producer.send(List.of(classic("batch 1"), classic("batch 2")));
        producer.setCompressMsgBodyOverHowmuch(100);
        for (final CompressionType type : List.of(CompressionType.ZLIB, CompressionType.LZ4))
        {
            producer.setCompressType(type);
            producer.send(classic(type.name()));
        }
        final Message delayed = classic("delayed");
        delayed.setDelayTimeMs(100);
        producer.send(delayed);
        final Message timed = classic("timed");
        timed.setDeliverTimeMs(cluster.now().toEpochMilli() + 500);
        producer.send(timed);

        final TransactionMQProducer transactions = new TransactionMQProducer("bank");
        transactions.setCompressMsgBodyOverHowmuch(100);
        transactions.setTransactionListener(new Committing());
        transactions.setNamesrvAddr(cluster.nameServer());
        transactions.start();
        transactions.sendMessageInTransaction(classic("classic transaction"), null);
        transactions.shutdown();
    }

    private void sendWithLowLatencyApi()
    {
        final Publisher publisher = open(client.addPublisher(Shop.TOPIC, 0));
        publisher.awaitConnected(TIMEOUT);
        publisher.offer(outgoing("offer"));
        publisher.offer(outgoing("delayed offer").delayMs(100));
        publisher.offer(new Step().send(publisher.topic(), outgoing("step"))
            .send(publisher.topic(), outgoing("timed step").deliverAtMs(1)));
        cluster.poll(client, publisher::poll);

        final Feed feed = open(client.addFeed("prices", Shop.TOPIC));
        feed.offer(1, outgoing("feed"));
        cluster.poll(client, feed::poll);

        final TransactionPublisher transactions =
            open(client.addTransactionPublisher(Shop.TOPIC, "", "desk", new Committing()));
        transactions.awaitConnected(TIMEOUT);
        transactions.prepare(outgoing("transaction"));
        cluster.poll(client, transactions::poll);

        final Requester requester = open(client.addRequester(Shop.TOPIC, "", TIMEOUT));
        requester.awaitConnected(TIMEOUT);
        requester.request(outgoing("request"));
    }

    private void readWithClassicApi() throws Exception
    {
        consume(Shop.TOPIC);

        final DefaultLitePullConsumer lite = new DefaultLitePullConsumer("lite");
        final List<String> polled = row("lite pull");
        lite.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        lite.setNamesrvAddr(cluster.nameServer());
        lite.subscribe(Shop.TOPIC, "*");
        lite.start();
        for (List<MessageExt> batch = lite.poll(1_000); !batch.isEmpty(); batch = lite.poll(1_000))
        {
            batch.forEach((message) -> polled.add(nameOf(message.getBody())));
        }
        lite.shutdown();

        final DefaultMQPushConsumer steps = shop.newConsumer("steps", Shop.TOPIC);
        steps.registerStepListener((inputs, step) ->
        {
            inputs.get(0).setTopic("listener");
            step.send(inputs.get(0));
        });
        steps.start();
    }

    private void readWithLowLatencyApi()
    {
        subscribe("subscriber", orders());
        subscribe("log order", orders().inLogOrder());

        final Subscriber raw = client.addSubscriber(orders().decompress(false));
        final List<String> copies = row("stored message");
        cluster.poll(client, () -> raw.poll((it) -> copies.add(nameOf(new StoredMessage("", null, it).body())), 9));

        final Responder responder = open(client.addResponder(orders()));
        final MessageHandler onRequest = handler("responder");
        cluster.poll(client, () -> responder.poll(onRequest, 9));

        final Processor processor = open(client.addProcessor(orders().group("processor")));
        final PublishedTopic output = processor.addTopic("processor");
        cluster.poll(client, () -> processor.poll(
            (input, step) -> step.send(output, 0, input.buffer(), input.bodyOffset(), input.bodyLength()), 9));

        cluster.poll(client, open(client.addService("copy", orders(), new Copying()))::poll);
    }

    private void consume(final String topic) throws Exception
    {
        final List<String> names = row("push consumer of " + topic);
        Shop.start(shop.newConsumer("of-" + topic, topic), (message) -> names.add(nameOf(message.getBody())));
    }

    private void subscribe(final String reader, final Subscription subscription)
    {
        final Subscriber subscriber = open(client.addSubscriber(subscription));
        final MessageHandler handler = handler(reader);
        cluster.poll(client, () -> subscriber.poll(handler, 9));
    }

    private MessageHandler handler(final String reader)
    {
        final List<String> names = row(reader);
        return (message) ->
        {
            final byte[] body = new byte[message.bodyLength()];
            message.buffer().getBytes(message.bodyOffset(), body);
            names.add(nameOf(body));
            assertEquals(nameOf(body), message.property("sender"));
            assertNull(message.property(MessageConst.PROPERTY_COMPRESSED));
        };
    }

    private List<String> row(final String reader)
    {
        return received.computeIfAbsent(reader, (key) -> new ArrayList<>());
    }

    private <T extends AutoCloseable> T open(final T part)
    {
        opened.add(part);
        return part;
    }

    private Message classic(final String sender)
    {
        sent.add(sender);
        final Message message = Shop.order(sender + FILLER);
        message.putUserProperty("sender", sender);
        return message;
    }

    private OutgoingMessage outgoing(final String sender)
    {
        final byte[] body = classic(sender).getBody();
        return new OutgoingMessage().property("sender", sender).body(new UnsafeBuffer(body), 0, body.length);
    }

    private static Subscription orders()
    {
        return new Subscription().topic(Shop.TOPIC);
    }

    private static String nameOf(final byte[] body)
    {
        final String text = new String(body, UTF_8);
        return text.endsWith(FILLER) ? text.replace(FILLER, "") : body.length + " other bytes";
    }

    private static final class Copying implements Service
    {
        @Override
        public void onMessage(final RecordView input, final Outputs out)
        {
            out.send("service", 0, new OutgoingMessage().deliverAtMs(out.timeMs())
                .body(input.buffer(), input.bodyOffset(), input.bodyLength()));
        }

        @Override
        public void save(final OutputStream state)
        {
        }

        @Override
        public void load(final InputStream state)
        {
        }
    }

    private static final class Committing extends CommittingHandler implements TransactionListener
    {
        @Override
        public LocalTransactionState executeLocalTransaction(final Message message, final Object argument)
        {
            return LocalTransactionState.COMMIT_MESSAGE;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(final MessageExt message)
        {
            return LocalTransactionState.COMMIT_MESSAGE;
        }
    }
}
