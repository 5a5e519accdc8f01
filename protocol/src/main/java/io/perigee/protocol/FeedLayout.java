package io.perigee.protocol;

/**
 * The two kinds of messages that concern a feed. Both have the epoch of an instance as their producer epoch. A broker
 * counts the epochs of all its feeds together, so an epoch also identifies the feed.
 * <ul>
 * <li>A message of the feed has the producer id {@link #MESSAGE_ID}. The producer sequence of its record is the
 *     position of the record's last message.
 * <li>A <i>status</i> has the producer id {@link #STATUS_ID}, and only the broker writes it. Its key is the name of the
 *     feed, its user flag the {@link FeedState}, and its producer sequence the last stored position.
 * </ul>
 */
public final class FeedLayout
{
    public static final long MESSAGE_ID = -3;
    public static final long STATUS_ID = -4;

    /** The most names that a broker keeps. */
    public static final int MAX_FEEDS = 4096;

    private FeedLayout()
    {
    }
}
