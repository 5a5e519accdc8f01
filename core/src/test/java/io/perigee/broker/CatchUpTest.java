package io.perigee.broker;

import io.perigee.broker.config.FlushMode;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.transport.Lane;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class CatchUpTest
{
    private static final int SENDS_PER_CYCLE = 4;
    private static final int CYCLES = 400;

    @Test
    void shouldGainOnAProducerThatFillsEachCycle()
    {
        try (BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC))
        {
            final TestClient producer = TestClient.connected(fixture, Lane.REQUEST);
            final TestClient consumer = TestClient.connected(fixture, Lane.DELIVERY);
            long lag = Long.MAX_VALUE;
            for (int cycle = 0; cycle < CYCLES; cycle++)
            {
                for (int i = 0; i < SENDS_PER_CYCLE; i++)
                {
                    producer.send(1, 0, new byte[1_000], 0);
                }
                if (CYCLES / 8 == cycle)
                {
                    consumer.pull(1, 0, 0, Long.MAX_VALUE);
                }
                fixture.cycle(1_000_000);
                producer.take();
                for (UnsafeBuffer frame = consumer.take(); null != frame; frame = consumer.take())
                {
                    if (RecordsDecoder.TEMPLATE_ID == consumer.templateId(frame))
                    {
                        final RecordsDecoder records =
                            new RecordsDecoder().wrapAndApplyHeader(frame, 0, consumer.replyHeader());
                        lag = records.maxQueueOffset() - records.nextQueueOffset();
                    }
                }
            }

            assertEquals(0, lag);
        }
    }
}
