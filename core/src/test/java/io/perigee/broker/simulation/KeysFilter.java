package io.perigee.broker.simulation;

import io.perigee.broker.history.MessageContent;
import io.perigee.broker.history.SentMessages;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The SQL filter of simulated readers, and its oracle. It passes one message in six, and is longer than a small frame.
 */
final class KeysFilter
{
    static final String SQL = "KEYS STARTSWITH 'a' OR KEYS LIKE '_b%' OR" + " ".repeat(600) + "KEYS ENDSWITH 'c'";

    private KeysFilter()
    {
    }

    static boolean passes(final SentMessages sent, final long id)
    {
        if (!sent.isKnown(id))
        {
            return false;
        }

        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[sent.keysLength(id)]);
        MessageContent.writeKeys(buffer, 0, id, buffer.capacity());
        final String keys = buffer.getStringWithoutLengthUtf8(0, buffer.capacity());
        return keys.startsWith("a") || keys.startsWith("b", 1) || keys.endsWith("c");
    }
}
