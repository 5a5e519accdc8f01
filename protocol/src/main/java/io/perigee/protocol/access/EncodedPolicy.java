package io.perigee.protocol.access;

import org.agrona.collections.IntArrayList;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A policy that is searched in the bytes of {@link PolicyWriter}. A broker takes a new policy on its hot thread, which
 * has no time to decode thousands of users. Immutable.
 */
public final class EncodedPolicy
{
    private static final int LISTS_OF_USER = 4;
    private static final int MAX_SERIAL_LENGTH = 64;
    private static final boolean[] NAME = alphabet(Principal::isValidName);
    private static final boolean[] PATTERN = alphabet((c) -> UserRules.isPattern(c + c));
    private static final boolean[] SERIAL = alphabet("0123456789abcdef"::contains);

    public static final EncodedPolicy EMPTY = new EncodedPolicy(Policy.EMPTY.encode());

    private final byte[] bytes;
    private final Quotas defaults;
    private final IntArrayList serialOffsets = new IntArrayList();
    private final IntArrayList userOffsets = new IntArrayList();
    /** Null until it is needed. */
    private volatile Map<String, String> replyRivals;

    /**
     * Safe for arbitrary input.
     *
     * @param bytes that are never changed.
     * @throws IllegalArgumentException unless the bytes are exactly those of a valid policy.
     */
    public EncodedPolicy(final byte[] bytes)
    {
        this.bytes = bytes;
        final Cursor in = new Cursor(0);
        Policy.require(
            PolicyWriter.FORMAT == in.count(), "the policy has the format of another version; upgrade Perigee");
        defaults = in.quotas();

        int serial = 0;
        for (int i = in.count(); i > 0; i--)
        {
            serial = in.checkText(SERIAL, serial);
            check(bytes[serial] <= ('0' == bytes[serial + 1] ? 1 : MAX_SERIAL_LENGTH));
            serialOffsets.addInt(serial);
        }

        int user = 0;
        for (int i = in.count(); i > 0; i--)
        {
            user = in.checkText(NAME, user);
            in.checkRules();
            userOffsets.addInt(user);
        }

        check(bytes.length == in.offset && bytes.length <= Policy.MAX_LENGTH_BYTES);
    }

    public Quotas defaults()
    {
        return defaults;
    }

    public boolean isRevoked(final String serial)
    {
        return find(serialOffsets, serial) > 0;
    }

    public boolean hasUsers()
    {
        return !userOffsets.isEmpty();
    }

    public boolean hasUser(final String name)
    {
        return find(userOffsets, name) > 0;
    }

    /** Returns null if the policy has no such user. */
    public UserRules rules(final String user)
    {
        final int offset = find(userOffsets, user);
        return 0 == offset ? null : new Cursor(end(offset)).rules();
    }

    /** As {@link Policy#decide(Principal, Right, String)}. */
    public boolean allows(final Principal principal, final Right right, final String name)
    {
        final UserRules rules = Principal.Kind.USER == principal.kind() ? rules(principal.name()) : null;
        return null == rules ? Policy.EMPTY.decide(principal, right, name).isAllowed() : rules.allows(right, name);
    }

    /** Whether a user's range of {@link ReplyTags} is that of another requester too. Version 0.6 stored such users. */
    public boolean sharesReplies(final String user)
    {
        return replyRivals().containsKey(user);
    }

    public Policy decode()
    {
        final Map<String, UserRules> users = new HashMap<>();
        userOffsets.forEachInt((offset) -> users.put(text(offset), new Cursor(end(offset)).rules()));
        return new Policy(users, defaults, Set.copyOf(serialOffsets.stream().map(this::text).toList()));
    }

    Map<String, String> replyRivals()
    {
        if (null == replyRivals)
        {
            replyRivals = ReplyTags.rivals(userOffsets.stream().map(this::text).toList(), this::rules);
        }
        return replyRivals;
    }

    /** The offset of a text, or 0. */
    private int find(final IntArrayList offsets, final String text)
    {
        int low = 0;
        int high = offsets.size();
        while (low < high)
        {
            final int middle = (low + high) >>> 1;
            final int order = text(offsets.getInt(middle)).compareTo(text);
            if (0 == order)
            {
                return offsets.getInt(middle);
            }

            low = order < 0 ? middle + 1 : low;
            high = order < 0 ? high : middle;
        }

        return 0;
    }

    private String text(final int offset)
    {
        return new String(bytes, offset + 1, bytes[offset], StandardCharsets.US_ASCII);
    }

    private int end(final int textOffset)
    {
        return textOffset + 1 + bytes[textOffset];
    }

    private static void check(final boolean isValid)
    {
        Policy.require(isValid, "the policy is damaged or incomplete; apply it again");
    }

    private static boolean[] alphabet(final Predicate<String> isValid)
    {
        final boolean[] alphabet = new boolean[1 << Byte.SIZE];
        for (char c = 0; c <= Byte.MAX_VALUE; c++)
        {
            alphabet[c] = isValid.test(String.valueOf(c));
        }

        return alphabet;
    }

    private final class Cursor
    {
        private int offset;

        private Cursor(final int offset)
        {
            this.offset = offset;
        }

        private void checkRules()
        {
            for (int list = 0; list < LISTS_OF_USER; list++)
            {
                final int count = count();
                check(count <= UserRules.MAX_PATTERNS);
                int pattern = 0;
                for (int i = 0; i < count; i++)
                {
                    pattern = checkText(PATTERN, pattern);
                }
            }

            check(count() <= 1);
            quotas();
        }

        /** Returns its offset. It must sort after the previous text, whose offset is 0 if there is none. */
        private int checkText(final boolean[] alphabet, final int previous)
        {
            final int start = offset;
            check(start < bytes.length && bytes[start] > 0 && end(start) <= bytes.length);
            offset = end(start);

            boolean isValid = true;
            for (int i = offset - (PATTERN == alphabet && '*' == bytes[offset - 1] ? 2 : 1); i > start; i--)
            {
                isValid &= alphabet[bytes[i] & 0xFF];
            }

            check(isValid &&
                (0 == previous || Arrays.compare(bytes, previous + 1, end(previous), bytes, start + 1, offset) < 0));
            return start;
        }

        private UserRules rules()
        {
            return new UserRules(texts(), texts(), texts(), texts(), 1 == count(), quotas());
        }

        private List<String> texts()
        {
            final List<String> texts = new ArrayList<>();
            for (int i = count(); i > 0; i--)
            {
                texts.add(text(offset));
                offset = end(offset);
            }

            return texts;
        }

        private Quotas quotas()
        {
            return new Quotas(number(Long.BYTES), number(Long.BYTES), number(Long.BYTES));
        }

        private int count()
        {
            final int count = (int)number(Integer.BYTES);
            check(count >= 0);
            return count;
        }

        private long number(final int lengthBytes)
        {
            check(offset + lengthBytes <= bytes.length);
            long value = 0;
            for (int i = 0; i < lengthBytes; i++)
            {
                value |= (bytes[offset++] & 0xFFL) << i * Byte.SIZE;
            }

            return value;
        }
    }
}
