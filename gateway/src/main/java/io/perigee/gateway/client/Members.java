package io.perigee.gateway.client;

import io.perigee.protocol.access.Right;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The members of one group. They are indexed by the topics that they read, so that the check of a heartbeat does not
 * visit the other members.
 */
final class Members
{
    private final Map<String, Member> byClientId = new TreeMap<>();
    /** Client ids, by the rights at their last heartbeat or at the last {@link #forEachDenied}. */
    private final Map<String, Set<String>> readersByTopic = new HashMap<>();

    Collection<Member> all()
    {
        return byClientId.values();
    }

    Member get(final String clientId)
    {
        return byClientId.get(clientId);
    }

    /** Add or replace a member. Returns true if it is the first reader of a topic, which can bar other members. */
    boolean put(final Member member)
    {
        final boolean isFirstReader =
            member.subscriptions().keySet().stream().anyMatch((topic) -> !isRead(topic) && member.reads(topic));
        remove(member.clientId());
        byClientId.put(member.clientId(), member);
        index(member);
        return isFirstReader;
    }

    Member remove(final String clientId)
    {
        final Member member = byClientId.remove(clientId);
        if (null != member)
        {
            member.subscriptions().keySet().forEach((topic) -> readersByTopic.computeIfPresent(
                topic, (key, readers) -> readers.remove(clientId) && readers.isEmpty() ? null : readers));
        }
        return member;
    }

    boolean isRead(final String topic)
    {
        return readersByTopic.getOrDefault(topic, Set.of()).stream().anyMatch((clientId) -> get(clientId).reads(topic));
    }

    /** Report the consumers that lack a right that their group needs. The action may remove them. */
    void forEachDenied(final String group, final Consumer<Member> action)
    {
        readersByTopic.clear();
        all().forEach(this::index);
        for (final Member member : List.copyOf(all()))
        {
            if (!member.caller().may(Right.GROUPS, group) || null != member.barringTopic(this::isRead))
            {
                action.accept(member);
            }
        }
    }

    private void index(final Member member)
    {
        member.subscriptions().keySet().stream().filter(member::reads)
            .forEach((topic) -> readersByTopic.computeIfAbsent(topic, (key) -> new TreeSet<>()).add(member.clientId()));
    }
}
