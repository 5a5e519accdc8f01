package io.perigee.faultlab.scale;

import io.perigee.client.consumer.DefaultLitePullConsumer;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.process.BrokerProcess;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import io.perigee.process.Shell;
import io.perigee.process.Shutdown;
import io.perigee.process.TemporaryDirectory;

import java.io.File;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/**
 * A broker with few open files stores messages in many queues and short segments, is killed, and serves them all.
 */
final class FilesExperiment implements Experiment
{
    private static final int TOPICS = 10;
    private static final int QUEUES_PER_TOPIC = 1000;
    private static final int MESSAGES_PER_QUEUE = 4;
    /** Eight such messages fill a segment. */
    private static final int BODY_LENGTH = 15_000;
    private static final int MIN_SEGMENTS = 5000;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private int maxOpenFiles;

    @Override
    public void run(final ExperimentRun run) throws Exception
    {
        try (TemporaryDirectory directory = new TemporaryDirectory("scale"))
        {
            final BrokerSettings settings = ScaleSetup.broker(directory)
                .property("perigee.broker.max.message.length", "16k")
                .property("perigee.journal.segment.length", "128k")
                .prefix(List.of(Shell.path("prlimit"), "--nofile=1024:1024"));
            try (BrokerProcess broker = ScaleSetup.start(settings, directory))
            {
                write(settings, broker);
            }
            try (BrokerProcess broker = ScaleSetup.start(settings, directory))
            {
                for (int topic = 0; topic < TOPICS; topic++)
                {
                    run.counts().add("files: messages read after a kill", read(settings, topic, broker));
                }
            }

            final int segmentCount = entryCount(settings.directory().resolve("commitlog").toFile());
            run.counts().add("files: segments", segmentCount);
            run.counts().add("files: queues with messages", TOPICS * QUEUES_PER_TOPIC);
            run.counts().add("files: most open files seen, of 1,024", maxOpenFiles);
            if (segmentCount < MIN_SEGMENTS)
            {
                throw new RunException("the log has only " + segmentCount + " segments");
            }
        }
    }

    private void write(final BrokerSettings settings, final BrokerProcess broker) throws Exception
    {
        final DefaultMQProducer producer = ScaleSetup.startProducer(settings);
        try
        {
            for (int topic = 0; topic < TOPICS; topic++)
            {
                producer.createTopic("", name(topic), QUEUES_PER_TOPIC, 0, null);
                for (int offset = 0; offset < MESSAGES_PER_QUEUE; offset++)
                {
                    for (final MessageQueue queue : producer.fetchPublishMessageQueues(name(topic)))
                    {
                        producer.send(
                            new Message(name(topic), body(topic, queue.getQueueId(), offset).array()), queue);
                    }
                    inspect(broker);
                }
            }
        }
        finally
        {
            producer.shutdown();
        }
    }

    private int read(final BrokerSettings settings, final int topic, final BrokerProcess broker)
        throws MQClientException
    {
        final DefaultLitePullConsumer consumer = new DefaultLitePullConsumer("reader-" + topic);
        consumer.setNamesrvAddr(settings.nameServer());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(name(topic), "*");
        consumer.start();
        try
        {
            final int[] nextOffsets = new int[QUEUES_PER_TOPIC];
            final Deadline deadline = Deadline.after(TIMEOUT);
            int count = 0;
            while (count < QUEUES_PER_TOPIC * MESSAGES_PER_QUEUE)
            {
                if (deadline.isOver())
                {
                    throw new RunException("only " + count + " messages of " + name(topic) + " were delivered");
                }
                for (final MessageExt message : consumer.poll(100))
                {
                    final int queueId = message.getQueueId();
                    if (!body(topic, queueId, nextOffsets[queueId]++).equals(ByteBuffer.wrap(message.getBody())))
                    {
                        throw new RunException("a wrong message was delivered: " + message);
                    }
                    count++;
                }
                inspect(broker);
            }
            return count;
        }
        finally
        {
            consumer.shutdown();
        }
    }

    private void inspect(final BrokerProcess broker)
    {
        Shutdown.check();
        broker.checkAlive();
        maxOpenFiles = Math.max(maxOpenFiles, entryCount(new File("/proc/" + broker.pid() + "/fd")));
    }

    private static int entryCount(final File directory)
    {
        final String[] names = directory.list();
        return null == names ? 0 : names.length;
    }

    private static ByteBuffer body(final int topic, final int queueId, final int offset)
    {
        return ByteBuffer.allocate(BODY_LENGTH).putInt(topic).putInt(queueId).putInt(offset).rewind();
    }

    private static String name(final int topic)
    {
        return "wide-" + topic;
    }
}
