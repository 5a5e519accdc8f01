package io.perigee.protocol.access;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The rights and quotas of a cluster's users, and its revoked certificates. Rules only allow. Immutable and sorted, so
 * equal policies have equal bytes.
 *
 * @param users    by name.
 * @param defaults for the quotas that a user's entry leaves unset.
 * @param revoked  serial numbers in hexadecimal digits, with or without colons; kept as in {@link Identity}.
 */
public record Policy(Map<String, UserRules> users, Quotas defaults, Set<String> revoked)
{
    /** Of the encoding. */
    public static final int MAX_LENGTH_BYTES = 256 * 1024;
    /** Applies until a broker has a policy. */
    public static final Policy EMPTY = new Policy(Map.of(), Quotas.NONE, Set.of());

    private static final int MAX_QUOTED_LENGTH = 60;
    private static final Pattern SERIAL = Pattern.compile("0{0,64}([0-9a-f]{1,64})");

    /**
     * The result of {@link #decide}.
     *
     * @param isAllowed whether the principal has the right.
     * @param rule      that decides, as a phrase for an operator.
     */
    public record Decision(boolean isAllowed, String rule)
    {
    }

    /** @throws IllegalArgumentException if the policy is not valid; the message names the cause and the fix. */
    public Policy
    {
        for (final String name : users.keySet())
        {
            if (!Principal.isValidName(name))
            {
                throw new IllegalArgumentException(
                    "a user has the name " + quoted(name) + "; use up to 127 letters, digits, '.', '-' and '_'");
            }
        }

        users = Collections.unmodifiableMap(new TreeMap<>(users));
        revoked = Collections.unmodifiableSet(new TreeSet<>(revoked.stream().map(Policy::serial).toList()));
        final int length = PolicyWriter.encode(users, defaults, revoked).length;
        require(length <= MAX_LENGTH_BYTES, "the policy takes " + length + " bytes, and the limit is " +
            MAX_LENGTH_BYTES + "; use prefixes, and remove the serial numbers of expired certificates");
    }

    /** Safe for arbitrary input: returns a policy or throws {@link IllegalArgumentException}. */
    public static Policy decode(final byte[] bytes)
    {
        return new EncodedPolicy(bytes).decode();
    }

    /**
     * A serial number as {@link Identity} has it.
     *
     * @throws IllegalArgumentException if the text is none.
     */
    public static String serial(final String text)
    {
        final Matcher digits = SERIAL.matcher(text.replace(":", "").toLowerCase(Locale.ROOT));
        if (!digits.matches())
        {
            throw new IllegalArgumentException(
                "revoked has " + quoted(text) + "; use the serial number of a certificate, in hexadecimal digits");
        }

        return digits.group(1);
    }

    /** The first 64 bits of the SHA-256 of some bytes. */
    public static long digest(final byte[] bytes)
    {
        try
        {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(bytes)).getLong();
        }
        catch (final NoSuchAlgorithmException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    public byte[] encode()
    {
        return PolicyWriter.encode(users, defaults, revoked);
    }

    /** Identifies the contents, whatever version a broker has given them. */
    public long digest()
    {
        return digest(encode());
    }

    public boolean isRevoked(final Identity identity)
    {
        return revoked.contains(identity.serial());
    }

    /** Whether a principal has a right to a topic or group, and why. {@link Right#MONITOR} ignores the name. */
    public Decision decide(final Principal principal, final Right right, final String name)
    {
        return switch (principal.kind())
        {
            case ADMIN -> new Decision(true, "an admin has all rights");
            case USER -> decide(principal.name(), right, name);
            default -> new Decision(false, "a " + principal.kind() + " has no rights of a user");
        };
    }

    /** The same for the user of a name. */
    public Decision decide(final String user, final Right right, final String name)
    {
        final UserRules rules = users.get(user);
        if (null == rules)
        {
            return new Decision(false, "the policy has no user " + user);
        }

        final String rule = rules.rule(right, name);
        final String lack = Right.MONITOR == right ? " is not true" : " has no rule for " + name;
        return new Decision(null != rule, "users." + user + '.' + (null == rule ? right + lack : rule));
    }

    static void require(final boolean isValid, final String message)
    {
        if (!isValid)
        {
            throw new IllegalArgumentException(message);
        }
    }

    static String quoted(final String text)
    {
        return "'" + text.substring(0, Math.min(text.length(), MAX_QUOTED_LENGTH)).replaceAll("\\p{C}", "?") + "'";
    }
}
