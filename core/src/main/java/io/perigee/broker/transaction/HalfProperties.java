package io.perigee.broker.transaction;

import io.perigee.journal.Names;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.protocol.HalfSend;
import org.agrona.DirectBuffer;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * What the properties of a half message say about its transaction.
 *
 * @param group           of its producer.
 * @param immunitySeconds until the first check; negative for those of the broker.
 */
record HalfProperties(String group, int immunitySeconds)
{
    private static final byte[] GROUP = HalfSend.GROUP.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] IMMUNITY = HalfSend.IMMUNITY.getBytes(StandardCharsets.US_ASCII);
    private static final Pattern SECONDS = Pattern.compile("-1|[0-9]{1,6}");

    /** Safe for arbitrary bytes; null unless they have a valid group, and no immunity time or a valid one. */
    static HalfProperties read(final DirectBuffer buffer, final int offset, final int length)
    {
        final String group = value(buffer, offset, length, GROUP);
        final String immunity = value(buffer, offset, length, IMMUNITY);
        if (null == group || !Names.isGroup(group) || null != immunity && !SECONDS.matcher(immunity).matches())
        {
            return null;
        }
        final int seconds = null == immunity ? -1 : Integer.parseInt(immunity);

        return seconds > HalfSend.MAX_IMMUNITY_SECONDS ? null : new HalfProperties(group, seconds);
    }

    private static String value(final DirectBuffer buffer, final int offset, final int length, final byte[] name)
    {
        final int value = PropertiesCodec.find(buffer, offset, length, name);

        return PropertiesCodec.NOT_FOUND == value ?
            null : buffer.getStringWithoutLengthUtf8(value, PropertiesCodec.valueLength(buffer, value));
    }
}
