package io.perigee.protocol.access;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The bytes of a policy in frames, records and snapshots; little-endian.
 * <pre>
 * policy: format (4) | quotas | revoked: texts | count (4) | users
 * user:   text | read: texts | write: texts | groups: texts | manage: texts | monitor (4) | quotas
 * quotas: sessions (8) | bytes a second (8) | waiting (8)
 * texts:  count (4) | text ...                  text: length (1) | ASCII
 * </pre>
 */
final class PolicyCodec
{
    private static final int FORMAT = 1;
    private static final int INITIAL_LENGTH = 1024;

    private byte[] out = new byte[INITIAL_LENGTH];
    private int length;

    private PolicyCodec()
    {
    }

    static byte[] encode(final Map<String, UserRules> users, final Quotas defaults, final Set<String> revoked)
    {
        final PolicyCodec codec = new PolicyCodec();
        codec.put(FORMAT, Integer.BYTES);
        codec.put(defaults);
        codec.putAll(revoked);
        codec.put(users.size(), Integer.BYTES);
        users.forEach(codec::putUser);
        return Arrays.copyOf(codec.out, codec.length);
    }

    static Policy decode(final byte[] bytes)
    {
        final ByteBuffer in = ByteBuffer.wrap(bytes).order(LITTLE_ENDIAN);
        try
        {
            Policy.require(FORMAT == in.getInt(), "the policy has the format of another version; upgrade Perigee");
            final Quotas defaults = quotas(in);
            final Set<String> revoked = new TreeSet<>(texts(in));
            final Map<String, UserRules> users = new TreeMap<>();
            for (int i = in.getInt(); i > 0; i--)
            {
                users.put(
                    text(in), new UserRules(texts(in), texts(in), texts(in), texts(in), 1 == in.getInt(), quotas(in)));
            }

            final Policy policy = new Policy(users, defaults, revoked);
            Policy.require(Arrays.equals(bytes, policy.encode()), "the policy is damaged; apply it again");
            return policy;
        }
        catch (final BufferUnderflowException ex)
        {
            throw new IllegalArgumentException("the policy is incomplete; apply it again", ex);
        }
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

    private static Quotas quotas(final ByteBuffer in)
    {
        return new Quotas(in.getLong(), in.getLong(), in.getLong());
    }

    private static List<String> texts(final ByteBuffer in)
    {
        final List<String> texts = new ArrayList<>();
        for (int i = in.getInt(); i > 0; i--)
        {
            texts.add(text(in));
        }

        return texts;
    }

    private static String text(final ByteBuffer in)
    {
        final byte[] bytes = new byte[Byte.toUnsignedInt(in.get())];
        in.get(bytes);
        return new String(bytes, StandardCharsets.US_ASCII);
    }
}
