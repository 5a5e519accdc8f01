package io.perigee.client.internal.classic.producer;

import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.protocol.ResponseCode;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.zip.CRC32C;

/**
 * Names a delayed message for its recall. Its text is opaque to applications, and safe in URLs. It has a checksum,
 * because a broker cannot check every handle.
 *
 * @param topic      of the message, with its namespace; version 0.3 left that out.
 * @param brokerName that has stored it.
 * @param dueTime    from the broker's answer.
 * @param position   from the broker's answer.
 * @param msgId      that the client gave it; may be empty.
 */
public record RecallHandle(String topic, String brokerName, long dueTime, long position, String msgId)
{
    private static final String VERSION = "p1";
    private static final String SEPARATOR = " ";
    private static final int FIELDS = 7;

    /** Parse the handle of a message of a topic. */
    static RecallHandle parse(final Namespace namespace, final String topic, final String text)
        throws MQClientException
    {
        final RecallHandle handle = null == text ? null : decode(text);
        if (null == handle || !namespace.qualify(handle.topic).equals(namespace.qualify(topic)))
        {
            throw new MQClientException(ResponseCode.INVALID_PARAMETER,
                (null == handle ? "the recall handle is not valid" :
                    "the recall handle is of the topic " + handle.topic + ", not of " + namespace.qualify(topic)) +
                ". Use SendResult.getRecallHandle() of a delayed message. (" + ErrorCode.RECALL_INVALID.label() + ")");
        }

        return handle;
    }

    public String text()
    {
        final String fields =
            String.join(SEPARATOR, topic, brokerName, Long.toString(dueTime), Long.toString(position), msgId);
        final CRC32C crc = new CRC32C();
        crc.update(fields.getBytes(StandardCharsets.UTF_8));

        return Base64.getUrlEncoder().withoutPadding().encodeToString(
            String.join(SEPARATOR, VERSION, Long.toHexString(crc.getValue()), fields).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns null if the text is no handle, or is damaged. */
    public static RecallHandle decode(final String text)
    {
        try
        {
            final String[] fields =
                new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8).split(SEPARATOR, FIELDS);
            final RecallHandle handle = FIELDS != fields.length ? null :
                new RecallHandle(fields[2], fields[3], Long.parseLong(fields[4]), Long.parseLong(fields[5]), fields[6]);

            return null != handle && handle.text().equals(text) ? handle : null;
        }
        catch (final IllegalArgumentException ex)
        {
            return null;
        }
    }
}
