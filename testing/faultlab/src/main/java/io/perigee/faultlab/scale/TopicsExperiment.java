package io.perigee.faultlab.scale;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.common.message.Message;
import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.process.BrokerProcess;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import io.perigee.process.TemporaryDirectory;
import io.perigee.transport.aeron.ChannelPreference;

import java.util.concurrent.TimeUnit;

/**
 * One producer sends its first message to each of many topics. The time for a topic must not grow with their number.
 */
final class TopicsExperiment implements Experiment
{
    private static final int THOUSANDS = 10;
    private static final int THOUSAND = 1000;

    @Override
    public void run(final ExperimentRun run) throws Exception
    {
        final long[] durationsMs = new long[THOUSANDS];
        try (TemporaryDirectory directory = new TemporaryDirectory("scale"))
        {
            // The broker has a topic of its own.
            final BrokerSettings settings =
                ScaleSetup.broker(directory).property("perigee.broker.max.topics", THOUSANDS * THOUSAND + 1);
            try (BrokerProcess broker = ScaleSetup.start(settings, directory))
            {
                createTopics(settings);
                send(settings, durationsMs);
                broker.checkAlive();
            }
        }

        final long secondMs = durationsMs[1];
        final long lastMs = durationsMs[THOUSANDS - 1];
        run.counts().add("topics: ms for first sends to the second thousand", secondMs);
        run.counts().add("topics: ms for first sends to the last thousand", lastMs);
        if (lastMs > 2 * secondMs)
        {
            throw new RunException(
                "first sends to the last thousand topics took " + lastMs + " ms, to the second " + secondMs + " ms");
        }
    }

    private static void createTopics(final BrokerSettings settings)
    {
        try (PerigeeClient client = settings.connect(ChannelPreference.AUTO); Admin admin = client.admin())
        {
            for (int i = 0; i < THOUSANDS * THOUSAND; i++)
            {
                Shutdown.check();
                admin.createTopic(topic(i), 1);
            }
        }
    }

    private static void send(final BrokerSettings settings, final long[] durationsMs) throws Exception
    {
        final DefaultMQProducer producer = ScaleSetup.startProducer(settings);
        try
        {
            for (int thousand = 0; thousand < THOUSANDS; thousand++)
            {
                Shutdown.check();
                final long startNs = System.nanoTime();
                for (int i = 0; i < THOUSAND; i++)
                {
                    producer.send(new Message(topic(thousand * THOUSAND + i), new byte[100]));
                }
                durationsMs[thousand] = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            }
        }
        finally
        {
            producer.shutdown();
        }
    }

    private static String topic(final int number)
    {
        return "topic-" + number;
    }
}
