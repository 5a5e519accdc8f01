package io.perigee.protocol.access;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Set;

/**
 * The bytes of a policy in frames, records and snapshots; little-endian.
 * <pre>
 * policy: format (4) | quotas | revoked: texts | count (4) | users
 * user:   text | read: texts | write: texts | groups: texts | manage: texts | monitor (4) | quotas
 * quotas: sessions (8) | bytes a second (8) | waiting (8)
 * texts:  count (4) | text ...                  text: length (1) | ASCII
 * </pre>
 */
final class PolicyWriter
{
    static final int FORMAT = 1;

    private static final int INITIAL_LENGTH = 1024;

    private byte[] out = new byte[INITIAL_LENGTH];
    private int length;

    private PolicyWriter()
    {
    }

    static byte[] encode(final Map<String, UserRules> users, final Quotas defaults, final Set<String> revoked)
    {
        final PolicyWriter writer = new PolicyWriter();
        writer.put(FORMAT, Integer.BYTES);
        writer.put(defaults);
        writer.putAll(revoked);
        writer.put(users.size(), Integer.BYTES);
        users.forEach(writer::putUser);
        return Arrays.copyOf(writer.out, writer.length);
    }

    private void putUser(final String name, final UserRules rules)
    {
        put(name);
        putAll(rules.read());
        putAll(rules.write());
        putAll(rules.groups());
        putAll(rules.manage());
        put(rules.monitor() ? 1 : 0, Integer.BYTES);
        put(rules.quotas());
    }

    private void putAll(final Collection<String> texts)
    {
        put(texts.size(), Integer.BYTES);
        for (final String text : texts)
        {
            put(text);
        }
    }

    private void put(final Quotas quotas)
    {
        put(quotas.sessions(), Long.BYTES);
        put(quotas.bytesPerSecond(), Long.BYTES);
        put(quotas.waiting(), Long.BYTES);
    }

    private void put(final String text)
    {
        put(text.length(), Byte.BYTES);
        System.arraycopy(text.getBytes(StandardCharsets.US_ASCII), 0, out, length, text.length());
        length += text.length();
    }

    private void put(final long value, final int lengthBytes)
    {
        // With room for a text that follows.
        out = length + Long.BYTES + Byte.MAX_VALUE > out.length ? Arrays.copyOf(out, 2 * out.length) : out;
        for (int i = 0; i < lengthBytes; i++)
        {
            out[length++] = (byte)(value >>> i * Byte.SIZE);
        }
    }
}
