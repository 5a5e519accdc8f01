package io.perigee.client;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.producer.DefaultMQProducer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class PlacedDefaultsTest
{
    @ParameterizedTest
    @CsvSource({"auto, true", "2-3, true", "off, false", "many, false"})
    void shouldRunCallsOnThePollingThreadWithPlacement(final String cores, final boolean isOnPollingThread)
    {
        System.setProperty("perigee.cores", cores);
        try
        {
            assertEquals(isOnPollingThread, new DefaultMQProducer("group").isCallbackOnPollingThread());
            assertEquals(isOnPollingThread, new DefaultMQPushConsumer("group").isListenerOnPollingThread());
        }
        finally
        {
            System.clearProperty("perigee.cores");
        }
    }
}
