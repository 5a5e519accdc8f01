package io.perigee.protocol.access;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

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
        check(rivals(policy.users().keySet(), policy.users()::get));
    }

    /** The same for the form that a broker has. */
    public static void checkRanges(final EncodedPolicy policy)
    {
        check(policy.replyRivals());
    }

    /** For each user who may read replies, another such user of its range. Only the rules of those are looked up. */
    static Map<String, String> rivals(final Collection<String> users, final Function<String, UserRules> rules)
    {
        final Predicate<String> readsReplies = (user) -> rules.apply(user).allows(Right.READ, SystemTopics.REPLY);
        final Map<Integer, String> userByRange = new HashMap<>();
        final Map<String, String> rivals = new TreeMap<>();
        for (final String user : users)
        {
            final int range = range(user);
            final String other = userByRange.putIfAbsent(range, user);
            if (null != other && readsReplies.test(user))
            {
                userByRange.put(range, user);
                if (readsReplies.test(other))
                {
                    rivals.put(user, other);
                    rivals.put(other, user);
                }
            }
        }
        return rivals;
    }

    private static void check(final Map<String, String> rivals)
    {
        rivals.forEach((user, other) -> Policy.require(false, "the names of the users " + user + " and " + other +
            " have the same hash, so each could read the other's replies; rename one, or take 'read' for " +
            SystemTopics.REPLY + " from it"));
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
