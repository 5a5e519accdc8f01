package io.perigee.perf.load;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.PeerPart;
import io.perigee.process.RunException;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Kafka through its Java client. Each consumer has a thread, and partitions that are assigned without a group.
 */
class KafkaTarget extends LoadTarget
{
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
    /** At a rate a message does not wait for others. At full load, large batches are faster. */
    private static final Map<String, Object> AT_RATE = Map.of("linger.ms", 0, "batch.size", 128 * 1024);
    private static final Map<String, Object> AT_FULL_LOAD = Map.of("linger.ms", 1, "batch.size", 1024 * 1024);
    private static final int MAX_RECORD_LENGTH = 8 * 1024 * 1024;
    private static final int BUFFER_LENGTH = 256 * 1024 * 1024;
    /** One is open, and five are in flight. Without memory for them a send blocks, and batches stay nearly empty. */
    private static final int BATCHES_PER_PARTITION = 6;

    private final String[] topics;

    KafkaTarget(final LoadSettings settings)
    {
        super(settings);
        topics = IntStream.range(0, traffic.topics()).mapToObj((i) -> "perf-" + i).toArray(String[]::new);
        awaitServer();
        checkNames(PeerPart.PRODUCER, ProducerConfig.configNames());
        checkNames(PeerPart.CONSUMER, ConsumerConfig.configNames());
        if (!PeerPart.SERVER.of(settings).isEmpty())
        {
            checkNames(PeerPart.SERVER, namesOfServer());
        }
        createTopics(topics);
    }

    static Map<String, Object> producerConfig(final LoadSettings settings, final int partitions)
    {
        final boolean isBatching = !settings.isOpenLoop() && !settings.has(LoadKey.SYNCHRONOUS);
        final long lingerMs = TimeUnit.NANOSECONDS.toMillis(settings.get(LoadKey.LINGER_NS));
        // A batch that lingers for long is sent when it is full, so it must be short.
        final Map<String, Object> config = new HashMap<>(isBatching && 0 == lingerMs ? AT_FULL_LOAD : AT_RATE);
        if (lingerMs > 0)
        {
            config.put("linger.ms", lingerMs);
        }
        final int bufferLength = Math.max(MAX_RECORD_LENGTH, BUFFER_LENGTH / settings.get(LoadKey.PRODUCERS));
        config.merge("batch.size", bufferLength / BATCHES_PER_PARTITION / partitions,
            (best, room) -> Math.min((Integer)best, (Integer)room));
        config.putAll(Map.of("buffer.memory", bufferLength, "max.request.size", MAX_RECORD_LENGTH));
        return config;
    }

    @Override
    public LoadPublisher newPublisher(final AckListener ackListener)
    {
        final KafkaProducer<byte[], byte[]> producer =
            newProducer(producerConfig(settings, topics.length * traffic.queues()));
        Stream.of(topics).forEach(producer::partitionsFor);
        return new ThreadedPublisher(ackListener)
        {
            @Override
            void send(final long sequence, final byte[] body, final long stampNs)
            {
                // A key has the queue that it has on the other sides. Without keys the client fills whole batches.
                final String topic = topics[traffic.topic(sequence)];
                producer.send(!traffic.hasKeys() ? new ProducerRecord<>(topic, body) :
                    new ProducerRecord<>(topic, traffic.queue(sequence), Traffic.keyBytes(traffic.key(sequence)), body),
                    (metadata, error) ->
                    {
                        if (null == error)
                        {
                            onStored(sequence, stampNs, metadata.partition(), metadata.offset());
                        }
                        else
                        {
                            onFailed(error);
                        }
                    });
            }

            @Override
            public void close()
            {
                producer.close(Duration.ZERO);
            }
        };
    }

    @Override
    public LoadSubscriber newSubscriber(final int index, final LoadHandler handler)
    {
        final ThreadedSubscriber subscriber = new ThreadedSubscriber(handler);
        final int members = Math.min(settings.get(LoadKey.CONSUMERS), traffic.queues());
        return subscriber.open(topics.length, members, (topic, member) ->
        {
            final KafkaConsumer<byte[], byte[]> consumer = newConsumer(
                IntStream.range(0, traffic.queues()).filter((queue) -> member == queue % members)
                    .mapToObj((queue) -> new TopicPartition(topics[topic], queue)),
                Map.of("max.partition.fetch.bytes", MAX_RECORD_LENGTH));
            return poll(consumer, subscriber::failed, (records) -> records.forEach((record) ->
            {
                final int stream = topic * traffic.queues() + record.partition();
                if (subscriber.deliver(stream, record.offset(), record.value()) && !hasKeyOfBody(record))
                {
                    subscriber.onWrongLabels();
                }
            }));
        });
    }

    @Override
    public boolean needsCores()
    {
        return true;
    }

    final String topic()
    {
        return topics[0];
    }

    final void createTopics(final String... names)
    {
        try (AdminClient admin = newAdmin())
        {
            admin.createTopics(Stream.of(names).map((name) -> new NewTopic(name, traffic.queues(), (short)1)).toList())
                .all().get();
        }
        catch (final ExecutionException | InterruptedException ex)
        {
            throw new RunException("Kafka did not create the topics: " + ex.getMessage(), ex);
        }
    }

    final KafkaProducer<byte[], byte[]> newProducer(final Map<String, Object> own)
    {
        return new KafkaProducer<>(
            config(own, PeerPart.PRODUCER.of(settings)), new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Returns when the consumer has found the start of its partitions. */
    final KafkaConsumer<byte[], byte[]> newConsumer(
        final Stream<TopicPartition> partitions, final Map<String, Object> own)
    {
        final KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
            config(own, PeerPart.CONSUMER.of(settings)), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.assign(partitions.toList());
        consumer.seekToBeginning(consumer.assignment());
        consumer.assignment().forEach(consumer::position);
        return consumer;
    }

    /** Poll a consumer on a new thread, until the result is closed. */
    static AutoCloseable poll(
        final KafkaConsumer<byte[], byte[]> consumer,
        final Consumer<Throwable> onFailure,
        final Consumer<ConsumerRecords<byte[], byte[]>> onRecords)
    {
        final AtomicBoolean isClosed = new AtomicBoolean();
        final Thread thread = new Thread(() ->
        {
            while (!isClosed.get())
            {
                onRecords.accept(consumer.poll(POLL_TIMEOUT));
            }
        }, "perf-consumer");
        thread.setUncaughtExceptionHandler((ended, cause) -> onFailure.accept(cause));
        thread.setDaemon(true);
        thread.start();
        return () -> isClosed.set(true);
    }

    private boolean hasKeyOfBody(final ConsumerRecord<byte[], byte[]> record)
    {
        return Arrays.equals(
            traffic.hasKeys() ? Traffic.keyBytes(traffic.key(Traffic.sequence(record.value()))) : null, record.key());
    }

    /** Kafka would ignore a name that it does not know. */
    private void checkNames(final PeerPart part, final Collection<String> known)
    {
        part.of(settings).keySet().stream().filter((name) -> !known.contains(name)).findFirst().ifPresent((name) ->
        {
            throw part.unknown(name, "a setting from the manual of Kafka");
        });
    }

    private List<String> namesOfServer()
    {
        final ConfigResource server = new ConfigResource(ConfigResource.Type.BROKER, "1");
        try (AdminClient admin = newAdmin())
        {
            return admin.describeConfigs(List.of(server)).all().get().get(server).entries().stream()
                .filter((entry) -> ConfigEntry.ConfigType.UNKNOWN != entry.type()).map(ConfigEntry::name).toList();
        }
        catch (final ExecutionException | InterruptedException ex)
        {
            throw new RunException("Kafka did not list its settings: " + ex.getMessage(), ex);
        }
    }

    private AdminClient newAdmin()
    {
        return AdminClient.create(config(Map.of(), Map.of()));
    }

    /** @param chosen by the workload. */
    private Map<String, Object> config(final Map<String, Object> own, final Map<String, String> chosen)
    {
        final Map<String, Object> config = new HashMap<>(own);
        // By default the sockets have fixed buffers of 128 KiB or less; with -1 the kernel lets them grow.
        config.putAll(Map.of("bootstrap.servers", settings.get(LoadKey.NAMESERVER),
            "retry.backoff.ms", 1, "enable.metrics.push", false, "send.buffer.bytes", -1, "receive.buffer.bytes", -1));
        config.putAll(chosen);
        return config;
    }
}
