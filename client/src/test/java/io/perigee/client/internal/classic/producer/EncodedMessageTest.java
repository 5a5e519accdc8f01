package io.perigee.client.internal.classic.producer;

import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.common.compression.CompressionType;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageAccessor;
import io.perigee.common.message.MessageBatch;
import org.junit.jupiter.api.Test;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class EncodedMessageTest
{
    private static final int LENGTH = 10_000;

    private final DefaultMQProducer settings = new DefaultMQProducer();

    @Test
    void shouldCompressLongBodiesWhenAsked() throws Exception
    {
        assertTrue(encodedLength(message(LENGTH)) > LENGTH);
        settings.setCompressMsgBodyOverHowmuch(LENGTH);
        for (final CompressionType type : CompressionType.values())
        {
            settings.setCompressType(type);

            assertTrue(encodedLength(message(LENGTH)) < LENGTH / 10, type::name);
            assertTrue(encodedLength(message(LENGTH - 1)) > LENGTH - 1, type::name);
        }
    }

    @Test
    void shouldNotCompressBatches() throws Exception
    {
        settings.setCompressMsgBodyOverHowmuch(1);

        assertTrue(encodedLength(MessageBatch.generateFromList(List.of(message(LENGTH)))) > LENGTH);
    }

    @Test
    void shouldNotCompressTwice() throws Exception
    {
        settings.setCompressMsgBodyOverHowmuch(1);
        final Message forwarded = message(LENGTH);
        MessageAccessor.putProperty(forwarded, "__COMPRESSED", "LZ4:1000000");

        assertTrue(encodedLength(forwarded) > LENGTH);
    }

    @Test
    void shouldRefuseUnsupportedPropertiesAndDelaysThatAreNoNumbers() throws Exception
    {
        for (final String name : List.of("DELAY", "TRAN_MSG", "TIMER_DELAY_SEC", "TIMER_OUT_MS"))
        {
            final Message message = message(1);
            message.getProperties().put(name, "soon");

            assertTrue(assertThrows(MQClientException.class, () -> encodedLength(message)).getMessage().contains(name));
            assertThrows(MQClientException.class, () ->
                encodedLength(MessageBatch.generateFromList(List.of(message(1), message))));
        }

        final Message harmless = message(1);
        harmless.getProperties().put("DELAY", "0");
        harmless.putUserProperty("TIMER_OF_MINE", "3");
        assertTrue(encodedLength(harmless) > 1);
    }

    private int encodedLength(final Message message) throws MQClientException
    {
        return EncodedMessage.of(message, settings).lengthBytes();
    }

    private static Message message(final int length)
    {
        return new Message("TopicTest", new byte[length]);
    }
}
