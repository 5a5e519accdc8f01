package io.perigee.server.command.rocketmq;

import io.perigee.protocol.access.SystemTopics;

import java.util.Map;

/**
 * An account of RocketMQ's ACL. Permissions are bits of {@code Permission}: SUB reads, and PUB writes.
 *
 * @param name         the access key.
 * @param secret       the secret key.
 * @param isAdmin      whether it may create and delete topics and groups.
 * @param topicDefault for topics that are not listed, also those of dead letters.
 * @param groupDefault for groups that are not listed.
 * @param listed       permissions by topic. As in RocketMQ, a group is listed under the name of its retry topic.
 */
record Account(
    String name, String secret, boolean isAdmin, int topicDefault, int groupDefault, Map<String, Integer> listed)
{
    boolean has(final int permission, final String topic)
    {
        return listed.containsKey(topic) ? 0 != (listed.get(topic) & permission) :
            hasByDefault(permission, topic.startsWith(SystemTopics.RETRY_PREFIX));
    }

    /** RocketMQ 5.3 exempts every admin from the checks, and 4.9 only one without lists. This is the narrower rule. */
    boolean hasByDefault(final int permission, final boolean isGroup)
    {
        return isAdmin && listed.isEmpty() || 0 != ((isGroup ? groupDefault : topicDefault) & permission);
    }

    /** Without the secret. */
    @Override
    public String toString()
    {
        return "user " + name;
    }
}
