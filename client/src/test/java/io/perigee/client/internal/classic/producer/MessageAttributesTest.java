package io.perigee.client.internal.classic.producer;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageAccessor;
import io.perigee.common.message.MessageClientIDSetter;
import io.perigee.journal.record.PropertiesCodec;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class MessageAttributesTest
{
    private static final List<String> NAMES = List.of(
        "TAGS", "KEYS", "UNIQ_KEY", "WAIT", "__COMPRESSED", "MIN_OFFSET", "MAX_OFFSET", "CONSUME_START_TIME", "own");
    private static final List<String> VALUES = List.of("", "a", "false", "true", "\u00e4\u20ac", "x".repeat(300));

    @Test
    void shouldEncodeAllPropertiesButTheDefaultOfWait() throws Exception
    {
        for (int seed = 0; seed < 1_000; seed++)
        {
            final Random random = new Random(seed);
            final Message message = new Message("TopicTest", new byte[1]);
            for (int i = random.nextInt(4); i > 0; i--)
            {
                MessageAccessor.putProperty(message, any(NAMES, random), any(VALUES, random));
            }
            MessageClientIDSetter.setUniqID(message);
            final UnsafeBuffer bytes = new UnsafeBuffer();
            final OutgoingMessage sent = new MessageAttributes(message, null).applyTo(new OutgoingMessage(), bytes);

            final Map<String, String> expected = new HashMap<>(message.getProperties());
            expected.remove("WAIT", "true");
            assertEquals(Objects.toString(expected.remove("KEYS"), ""),
                bytes.getStringWithoutLengthUtf8(0, sent.keysLength()), "seed " + seed);
            final Map<String, String> decoded = new HashMap<>();
            PropertiesCodec.decode(bytes, sent.keysLength(), sent.propertiesLength(), decoded);
            assertEquals(expected, decoded, "seed " + seed);
            assertEquals(Objects.hashCode(message.getTags()), sent.tagHash(), "seed " + seed);
        }
    }

    @Test
    void shouldRefuseATagThatIsTooLong()
    {
        final Message message = new Message("TopicTest", "t".repeat(65_536), new byte[1]);
        MessageClientIDSetter.setUniqID(message);

        assertThrows(MQClientException.class, () -> new MessageAttributes(message, null));
    }

    private static String any(final List<String> texts, final Random random)
    {
        return texts.get(random.nextInt(texts.size()));
    }
}
