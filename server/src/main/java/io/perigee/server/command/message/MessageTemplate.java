package io.perigee.server.command.message;

import io.perigee.client.OutgoingMessage;
import io.perigee.server.command.print.MessageText;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Creates the messages of a command, and selects their queues: one queue for each key, and otherwise one after the
 * other, starting with a random one.
 */
public final class MessageTemplate
{
    private final OutgoingMessage message = new OutgoingMessage();
    private final String key;
    private final byte[] keySeparator;
    private final Integer queueId;
    private long turn = ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);

    /**
     * All but the headers may be null.
     *
     * @param keySeparator between the key and the body in the input.
     * @throws IllegalArgumentException if tag and headers are too long.
     */
    public MessageTemplate(
        final String tag,
        final Map<String, String> headers,
        final String key,
        final String keySeparator,
        final Integer queueId)
    {
        this.key = null == key ? "" : key;
        this.keySeparator = null == keySeparator ? null : keySeparator.getBytes(StandardCharsets.UTF_8);
        this.queueId = queueId;
        if (null != tag && !tag.isEmpty())
        {
            message.tagHash(tag.hashCode()).property(MessageText.TAGS_PROPERTY, tag);
        }
        headers.forEach(message::property);
    }

    /**
     * @param isCut whether the input lacks its end. It is the body then, which the publisher rejects as too long.
     */
    OutgoingMessage with(final byte[] input, final int queueCount, final boolean isCut)
    {
        final int keyEnd = isCut ? -1 : keyEnd(input);
        final int bodyOffset = keyEnd < 0 ? 0 : keyEnd + keySeparator.length;
        final byte[] keys = keyEnd < 0 ? key.getBytes(StandardCharsets.UTF_8) : Arrays.copyOf(input, keyEnd);
        final long choice = 0 == keys.length ? turn++ : new String(keys, StandardCharsets.UTF_8).hashCode();

        return message.queueId(null == queueId ? Math.floorMod(choice, queueCount) : queueId)
            .keys(new UnsafeBuffer(keys), 0, keys.length)
            .body(new UnsafeBuffer(input), bodyOffset, input.length - bodyOffset);
    }

    /** Offset of the first separator; -1 if there is none. */
    private int keyEnd(final byte[] input)
    {
        for (int i = 0; null != keySeparator && i + keySeparator.length <= input.length; i++)
        {
            if (Arrays.equals(input, i, i + keySeparator.length, keySeparator, 0, keySeparator.length))
            {
                return i;
            }
        }
        return -1;
    }
}
