package io.perigee.protocol.access;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * Divides the hashes of tags in {@link SystemTopics#REPLY} among the users. A broker selects replies by the hash of
 * their tag, and gives a user only those of its own range. A requester therefore has a tag with a hash in that range.
 * <pre>
 *   bit 31      1 for a user; 0 for any other requester, which may read all replies
 *   bits 7-30   from the digest of the user's name
 *   bits 0-6    random, so that the requesters of one user rarely receive each other's replies
 * </pre>
 */
public final class ReplyTags
{
    private static final int RANDOM_MASK = 0x7F;
    /** A hash has at most so many digits to the base 31 of {@link String#hashCode()}. */
    private static final int DIGITS = 7;
    private static final int BASE = 31;

    private ReplyTags()
    {
    }

    /** The range of a user, as its first hash. */
    public static int range(final String user)
    {
        return ((int)Policy.digest(user.getBytes(StandardCharsets.UTF_8)) | Integer.MIN_VALUE) & ~RANDOM_MASK;
    }

    public static boolean isInRange(final long tagHash, final int range)
    {
        return (tagHash & ~RANDOM_MASK) == range;
    }

    /**
     * Create the tag of a requester. Its hash is not 0, which stands for messages without a tag.
     *
     * @param identity null without credentials.
     */
    public static String tag(final Identity identity, final long random)
    {
        final int hash = null != identity && Principal.Kind.USER == identity.principal().kind() ?
            range(identity.principal().name()) | (int)random & RANDOM_MASK : Math.max(1, (int)random >>> 1);
        String tag = null;
        for (long start = random; null == tag; start++)
        {
            tag = complete(Long.toUnsignedString(start, Character.MAX_RADIX), hash);
        }
        return tag;
    }

    /** @throws IllegalArgumentException if two users who may read replies have the same range. */
    public static void checkRanges(final Policy policy)
    {
        final Map<Integer, String> userByRange = new HashMap<>();
        policy.users().forEach((user, rules) ->
        {
            final String other =
                rules.allows(Right.READ, SystemTopics.REPLY) ? userByRange.put(range(user), user) : null;
            Policy.require(null == other, "the names of the users " + other + " and " + user + " have the same " +
                "hash, so each could read the other's replies; rename one, or take 'read' for " + SystemTopics.REPLY +
                " from it");
        });
    }

    /** Append the letters that give a text a hash; null if other characters would be needed. */
    private static String complete(final String start, final int hash)
    {
        final char[] tag = (start + "a".repeat(DIGITS)).toCharArray();
        long rest = Integer.toUnsignedLong(hash - new String(tag).hashCode());
        for (int i = tag.length - 1; rest > 0; i--, rest /= BASE)
        {
            tag[i] = (char)('a' + rest % BASE);
            if (tag[i] > 'z')
            {
                return null;
            }
        }
        return new String(tag);
    }
}
