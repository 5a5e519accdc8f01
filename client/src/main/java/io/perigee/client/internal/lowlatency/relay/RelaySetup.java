package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscription;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterLimits;
import io.perigee.protocol.access.SystemTopics;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The unchanging parts of a relay.
 *
 * @param name         of the relay. Instances with the same name and target share one bookmark.
 * @param source       the context of a connected client for the source.
 * @param sourceBroker the name of the broker that has the originals.
 * @param target       the context of a connected client for the target.
 * @param targetBroker the name of the broker that gets the copies.
 * @param topics       that are copied.
 * @param isArchive    whether a copy also names the position, store time and queue offset of its original.
 * @param takeoverNs   the silence of the active instance after which a standby takes over.
 */
public record RelaySetup(
    String name,
    ClientContext source,
    String sourceBroker,
    ClientContext target,
    String targetBroker,
    List<Topic> topics,
    boolean isArchive,
    long takeoverNs)
{
    /** The end of the name of a relay's own topic. */
    public static final String BOOKMARK_SUFFIX = SystemTopics.BOOKMARK_SUFFIX;

    private static final int MAX_NAME_LENGTH = 64;

    /**
     * A topic that is copied.
     *
     * @param source its name at the source.
     * @param target its name at the target.
     */
    public record Topic(String source, String target)
    {
        /** Read {@code NAME} or {@code SOURCE=TARGET}. */
        public static Topic parse(final String text)
        {
            final String[] names = text.split("=", 2);
            return new Topic(
                NameChecks.checkTopic(names[0].strip()), NameChecks.checkTopic(names[names.length - 1].strip()));
        }
    }

    public RelaySetup
    {
        require(name.matches("[\\w-]{1," + MAX_NAME_LENGTH + "}"), "the name of a relay has 1 to " + MAX_NAME_LENGTH +
            " letters, digits, '-' and '_', and cannot be '" + name + "'");
        require(!topics.isEmpty() && topics.size() <= FilterLimits.MAX_LOG_ORDER_TOPICS,
            "a relay copies 1 to " + FilterLimits.MAX_LOG_ORDER_TOPICS + " topics, not " + topics.size());
        final Set<String> sources = new HashSet<>();
        final Set<String> targets = new HashSet<>(Set.of(name + BOOKMARK_SUFFIX));
        for (final Topic topic : topics)
        {
            require(sources.add(topic.source), "topic '" + topic.source + "' is named twice");
            require(targets.add(topic.target), "the relay would write topic '" + topic.target + "' twice");
        }
    }

    /** The topic at the target whose last value is the bookmark. */
    public String bookmarkTopic()
    {
        return name + BOOKMARK_SUFFIX;
    }

    /** Equal for the same topics in any order, if their copies are alike. */
    int topicsHash()
    {
        return topics.stream().map((topic) -> topic.source + (isArchive ? '@' : '=') + topic.target)
            .sorted().toList().hashCode();
    }

    /** The place of a topic among all by name, which is equal for the same topics in any order. */
    int rank(final int topicIndex)
    {
        final String source = topics.get(topicIndex).source;
        return (int)topics.stream().filter((topic) -> topic.source.compareTo(source) < 0).count();
    }

    /** All topics in log order, from the first stored message. */
    Subscription subscription()
    {
        final Subscription subscription = new Subscription().broker(sourceBroker).decompress(false);
        topics.forEach((topic) -> subscription.topic(topic.source));
        return subscription.inLogOrder();
    }

    private static void require(final boolean isValid, final String rule)
    {
        if (!isValid)
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID, rule);
        }
    }
}
