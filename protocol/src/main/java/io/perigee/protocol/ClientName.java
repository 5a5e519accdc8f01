package io.perigee.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The identity of a client in listings. All connections with an equal name belong to one client. Only the user is
 * verified; the client chooses the other parts.
 *
 * @param id        its client id.
 * @param host      its host name, or else its address.
 * @param processId 0 if unknown.
 * @param user      the principal; empty without credentials.
 */
public record ClientName(String id, String host, long processId, String user)
{
    private static final int MAX_ID_LENGTH = 255;
    private static final int MAX_HOST_LENGTH = 128;
    private static final int MAX_USER_LENGTH = 140;

    /** Cuts the texts to the lengths that a row allows. */
    public ClientName
    {
        id = cut(id, MAX_ID_LENGTH);
        host = cut(host, MAX_HOST_LENGTH);
        processId = Math.max(0, processId);
        user = cut(user, MAX_USER_LENGTH);
    }

    /** The longest start of a text that has whole characters, and at most so many bytes in UTF-8. */
    static String cut(final String text, final int maxLength)
    {
        final byte[] bytes = text.getBytes(UTF_8);
        if (bytes.length <= maxLength)
        {
            return text;
        }

        int length = maxLength;
        while (0x80 == (bytes[length] & 0xC0))
        {
            length--;
        }
        return new String(bytes, 0, length, UTF_8);
    }
}
