package io.perigee.client.producer;

import io.perigee.client.exception.MQClientException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

@Timeout(20)
class ClientInstanceTest
{
    /** Nothing listens there: producers start without a connection. */
    private static final String NAME_SERVER = "127.0.0.1:1";

    private final List<DefaultMQProducer> producers = new ArrayList<>();

    @AfterEach
    void after()
    {
        producers.forEach(DefaultMQProducer::shutdown);
    }

    @Test
    void shouldBeSharedWithEqualSettingsUntilTheLastProducerEnds() throws Exception
    {
        final DefaultMQProducer first = start(new DefaultMQProducer("first"));
        final DefaultMQProducer second = start(new DefaultMQProducer("second"));
        assertSame(first.client(), second.client());
        awaitThreads(1);

        first.shutdown();
        assertThrows(MQClientException.class, first::client);
        assertSame(second.client(), start(new DefaultMQProducer("third")).client());
        awaitThreads(1);

        producers.forEach(DefaultMQProducer::shutdown);
        awaitThreads(0);
        start(new DefaultMQProducer("first"));
        awaitThreads(1);
    }

    @Test
    void shouldBeSharedWhateverTheNameButNotWithOtherSettings() throws Exception
    {
        final DefaultMQProducer first = start(new DefaultMQProducer("group"));
        final DefaultMQProducer named = new DefaultMQProducer("group");
        named.setInstanceName("other");
        final DefaultMQProducer unit = new DefaultMQProducer("group");
        unit.setUnitName("other");
        final DefaultMQProducer large = new DefaultMQProducer("group");
        large.setMaxMessageSize(8 * 1024 * 1024);
        final DefaultMQProducer avoiding = new DefaultMQProducer("group");
        avoiding.setSendLatencyFaultEnable(true);
        for (final DefaultMQProducer other : List.of(named, unit))
        {
            assertSame(first.client(), start(other).client());
        }
        for (final DefaultMQProducer other : List.of(large, avoiding))
        {
            assertNotSame(first.client(), start(other).client());
        }
        awaitThreads(1);
    }

    private DefaultMQProducer start(final DefaultMQProducer producer) throws MQClientException
    {
        producer.setNamesrvAddr(NAME_SERVER);
        producer.start();
        producers.add(producer);
        return producer;
    }

    private static void awaitThreads(final int count) throws InterruptedException
    {
        while (count != Thread.getAllStackTraces().keySet().stream()
            .filter((thread) -> "perigee-io".equals(thread.getName())).count())
        {
            Thread.sleep(1); // a thread lives a little longer than its work
        }
    }
}
