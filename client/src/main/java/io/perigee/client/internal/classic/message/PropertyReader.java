package io.perigee.client.internal.classic.message;

import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordView;
import org.agrona.DirectBuffer;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;

/**
 * Reads the properties and keys of records. Messages in a row mostly have the same names, and often the same values, so
 * they share these strings. Belongs to one thread.
 */
final class PropertyReader
{
    private static final int MAX_SHARED_TEXTS = 32;
    private static final int MAX_SHARED_LENGTH = 64;

    /** The last text at each place of a region. */
    private final String[] texts = new String[MAX_SHARED_TEXTS];
    private byte[] bytes = new byte[256];

    PropertyReader()
    {
        // Most regions start with this name, and a look-up finds the constant itself sooner than an equal string.
        Arrays.fill(texts, MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX);
    }

    void read(final RecordView view, final Map<String, String> properties)
    {
        final DirectBuffer buffer = view.buffer();
        final int start = view.keysOffset();
        final int keysLength = view.keysLength();
        final int end = keysLength + view.propertiesLength();
        if (end > bytes.length)
        {
            bytes = new byte[end];
        }
        buffer.getBytes(start, bytes, 0, end);
        if (0 != view.originLength() || !PropertiesCodec.isValid(buffer, start + keysLength, end - keysLength))
        {
            view.properties(properties);
        }
        else
        {
            String name = null;
            for (int place = 0, offset = keysLength + Short.BYTES; offset <= end; place++)
            {
                final int length = PropertiesCodec.valueLength(buffer, start + offset);
                final String text = text(place, offset, length);
                if (1 == (place & 1))
                {
                    properties.put(name, text);
                }
                name = text;
                offset += length + Short.BYTES;
            }
        }
        if (keysLength > 0)
        {
            properties.put(MessageConst.PROPERTY_KEYS, new String(bytes, 0, keysLength, StandardCharsets.UTF_8));
        }
    }

    private String text(final int place, final int offset, final int length)
    {
        final boolean isShared = place < MAX_SHARED_TEXTS && length <= MAX_SHARED_LENGTH;
        if (isShared && matches(texts[place], offset, length))
        {
            return texts[place];
        }
        final String text = new String(bytes, offset, length, StandardCharsets.UTF_8);
        if (isShared)
        {
            texts[place] = text;
        }
        return text;
    }

    /** Only ASCII matches. From the end, where ids and numbers differ. */
    private boolean matches(final String text, final int offset, final int length)
    {
        if (text.length() != length)
        {
            return false;
        }
        int i = length - 1;
        while (i >= 0 && text.charAt(i) == bytes[offset + i])
        {
            i--;
        }
        return i < 0;
    }
}
