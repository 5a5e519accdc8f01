package io.perigee.perf.load;

import io.perigee.perf.scenario.AllocationSnapshot;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.testkit.process.RunException;
import org.agrona.concurrent.UnsafeBuffer;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/**
 * Kafka in place of steps: a thread copies the inputs of each poll to two topics, in one transaction with their offset.
 * The subscriber reads committed outputs only.
 */
final class KafkaTarget implements LoadTarget
{
    private static final String INPUT = "inputs";
    private static final List<String> OUTPUTS = List.of("first", "second");
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);

    private final Thread stage = new Thread(this::runStage, "perf-stage");
    private final LoadSettings settings;
    private final KafkaProducer<byte[], byte[]> inputs;
    private final KafkaProducer<byte[], byte[]> transactions;
    private volatile boolean isClosed;
    private volatile RuntimeException stageFailure;

    KafkaTarget(final LoadSettings settings)
    {
        this.settings = settings;
        try (AdminClient admin = AdminClient.create(Map.<String, Object>of("bootstrap.servers", settings.nameserver())))
        {
            admin.createTopics(Stream.concat(Stream.of(INPUT), OUTPUTS.stream())
                .map((name) -> new NewTopic(name, 1, (short)1)).toList()).all().get();
        }
        catch (final ExecutionException | InterruptedException ex)
        {
            throw new RunException("Kafka did not create the topics: " + ex.getMessage(), ex);
        }
        inputs = newProducer(Map.of("linger.ms", 0));
        transactions = newProducer(Map.of("linger.ms", 0, "transactional.id", "perf"));
        transactions.initTransactions();
        stage.setDaemon(true);
        stage.start();
    }

    @Override
    public LoadPublisher newPublisher(final AckListener ackListener)
    {
        return new SleepingPublisher(ackListener, settings.window())
        {
            @Override
            void send(final long sequence, final byte[] body)
            {
                inputs.send(new ProducerRecord<>(INPUT, body), (metadata, error) -> onAnswer(error));
            }
        };
    }

    @Override
    public LoadSubscriber newSubscriber()
    {
        return new OutputReader();
    }

    @Override
    public List<String> dataPathThreads()
    {
        return List.of();
    }

    @Override
    public AllocationSnapshot brokerAllocation()
    {
        return AllocationSnapshot.NONE;
    }

    @Override
    public void close()
    {
        isClosed = true;
        inputs.close(Duration.ZERO);
        transactions.close(Duration.ZERO);
    }

    private void runStage()
    {
        try (KafkaConsumer<byte[], byte[]> consumer =
            newConsumer(List.of(INPUT), Map.of("group.id", "perf", "enable.auto.commit", false)))
        {
            while (!isClosed)
            {
                copyOnePoll(consumer);
            }
        }
        catch (final RuntimeException ex)
        {
            stageFailure = ex;
        }
    }

    private void copyOnePoll(final KafkaConsumer<byte[], byte[]> consumer)
    {
        final ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL_TIMEOUT);
        if (!records.isEmpty())
        {
            transactions.beginTransaction();
            for (final ConsumerRecord<byte[], byte[]> input : records)
            {
                OUTPUTS.forEach((topic) -> transactions.send(new ProducerRecord<>(topic, input.value())));
            }
            transactions.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
            transactions.commitTransaction();
        }
    }

    private KafkaProducer<byte[], byte[]> newProducer(final Map<String, Object> own)
    {
        return new KafkaProducer<>(config(own), new ByteArraySerializer(), new ByteArraySerializer());
    }

    private KafkaConsumer<byte[], byte[]> newConsumer(final List<String> topics, final Map<String, Object> own)
    {
        final KafkaConsumer<byte[], byte[]> consumer =
            new KafkaConsumer<>(config(own), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.assign(topics.stream().map((topic) -> new TopicPartition(topic, 0)).toList());
        consumer.seekToBeginning(consumer.assignment());
        return consumer;
    }

    private Map<String, Object> config(final Map<String, Object> own)
    {
        final Map<String, Object> config = new HashMap<>(own);
        config.putAll(Map.of(
            "bootstrap.servers", settings.nameserver(), "retry.backoff.ms", 1, "enable.metrics.push", false));
        return config;
    }

    private final class OutputReader implements LoadSubscriber
    {
        private final KafkaConsumer<byte[], byte[]> consumer =
            newConsumer(OUTPUTS, Map.of("isolation.level", "read_committed"));
        private final OutputPairs pairs = new OutputPairs(settings.sizeBytes());
        private final UnsafeBuffer body = new UnsafeBuffer();

        @Override
        public int poll(final LoadHandler handler, final int limit)
        {
            if (null != stageFailure)
            {
                throw new RunException("a transaction failed: " + stageFailure.getMessage(), stageFailure);
            }
            final ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL_TIMEOUT);
            for (final ConsumerRecord<byte[], byte[]> output : records)
            {
                body.wrap(output.value());
                pairs.onOutput(OUTPUTS.indexOf(output.topic()), body, 0, body.capacity(), handler);
            }
            return records.count();
        }

        @Override
        public void close()
        {
            consumer.close();
        }
    }
}
