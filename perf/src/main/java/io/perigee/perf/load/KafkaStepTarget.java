package io.perigee.perf.load;

import io.perigee.perf.scenario.LoadSettings;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Kafka in place of steps: a thread copies the inputs of each poll to two topics, in one transaction with their offset.
 * The subscriber reads committed outputs only.
 */
final class KafkaStepTarget extends KafkaTarget
{
    private static final List<String> OUTPUTS = List.of("first", "second");

    private final KafkaProducer<byte[], byte[]> transactions;
    private final KafkaConsumer<byte[], byte[]> inputs;

    KafkaStepTarget(final LoadSettings settings)
    {
        super(settings);
        createTopics(OUTPUTS.toArray(String[]::new));
        transactions = newProducer(Map.of("linger.ms", 0, "transactional.id", "perf"));
        transactions.initTransactions();
        inputs = newConsumer(
            Stream.of(new TopicPartition(topic(), 0)), Map.of("group.id", "perf", "enable.auto.commit", false));
    }

    @Override
    public LoadSubscriber newSubscriber(final int index, final LoadHandler handler)
    {
        final ThreadedSubscriber subscriber = new ThreadedSubscriber(new OutputPairs(traffic, handler));
        final KafkaConsumer<byte[], byte[]> outputs = newConsumer(
            OUTPUTS.stream().map((topic) -> new TopicPartition(topic, 0)), Map.of("isolation.level", "read_committed"));
        return subscriber
            .open(1, 1, (topic, member) -> poll(inputs, subscriber::failed, this::copy))
            .open(1, 1, (topic, member) -> poll(outputs, subscriber::failed, (records) ->
                records.forEach((output) -> subscriber.deliver(OUTPUTS.indexOf(output.topic()), output.value()))));
    }

    private void copy(final ConsumerRecords<byte[], byte[]> records)
    {
        if (!records.isEmpty())
        {
            transactions.beginTransaction();
            for (final ConsumerRecord<byte[], byte[]> input : records)
            {
                OUTPUTS.forEach((topic) -> transactions.send(new ProducerRecord<>(topic, input.value())));
            }
            transactions.sendOffsetsToTransaction(records.nextOffsets(), inputs.groupMetadata());
            transactions.commitTransaction();
        }
    }
}
