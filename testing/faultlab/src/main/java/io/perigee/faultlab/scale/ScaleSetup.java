package io.perigee.faultlab.scale;

import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.faultlab.process.BrokerProcess;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.process.TemporaryDirectory;

import java.time.Duration;
import java.util.List;

/**
 * The broker and the producer that all parts of the experiment use.
 */
final class ScaleSetup
{
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private ScaleSetup()
    {
    }

    static BrokerSettings broker(final TemporaryDirectory directory)
    {
        return new BrokerSettings(directory.resolve("data"))
            .option("--flush", "async", "--idle", "backoff", "--http", "off");
    }

    /** Start a broker and wait until it is ready. */
    static BrokerProcess start(final BrokerSettings settings, final TemporaryDirectory directory)
    {
        final BrokerProcess broker = new BrokerProcess(settings, directory.path(), List.of());
        try
        {
            broker.awaitReady(TIMEOUT);
            return broker;
        }
        catch (final RuntimeException ex)
        {
            broker.close();
            throw ex;
        }
    }

    static DefaultMQProducer startProducer(final BrokerSettings settings) throws MQClientException
    {
        final DefaultMQProducer producer = new DefaultMQProducer("scale");
        producer.setNamesrvAddr(settings.nameServer());
        producer.setSendMsgTimeout((int)TIMEOUT.toMillis());
        producer.setCompressMsgBodyOverHowmuch(Integer.MAX_VALUE);
        producer.start();
        return producer;
    }
}
