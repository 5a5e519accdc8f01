package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.admin.PlaceCheck;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.Place;
import io.perigee.server.terminal.Terminal;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Finds the brokers at which a command reads its topics, checks its start there, and reports the silent ones. */
final class TopicPlaces
{
    private static final long[] NO_OFFSETS = {};

    /** By broker and topic: the start of each queue, if the command reads their last messages. */
    private final Map<String, Map<String, long[]>> starts = new TreeMap<>();
    private final Set<String> silent = new TreeSet<>();
    private final PerigeeClient perigee;
    private final Terminal terminal;
    private final Place from;
    private final List<Integer> queueIds;
    private boolean isBrokerMissing;

    /** @param queueIds empty for all queues. */
    TopicPlaces(final PerigeeClient perigee, final Terminal terminal, final Place from, final List<Integer> queueIds)
    {
        this.perigee = perigee;
        this.terminal = terminal;
        this.from = from;
        this.queueIds = queueIds;
    }

    /** @param broker the only one to read; empty for all. */
    void add(final String topic, final String broker, final boolean needsOneBroker, final boolean needsLastValues)
    {
        try (BrokerAdmins brokers = BrokerAdmins.find(perigee, topic))
        {
            if (!broker.isEmpty())
            {
                brokers.retain(broker);
            }
            if (needsOneBroker)
            {
                checkOneBroker(brokers.names());
            }
            final Set<String> names = brokers.areSeveral() ?
                brokers.request((admin) -> admin.describeTopic(topic)).keySet() : Set.copyOf(brokers.names());
            new PlaceCheck(brokers, topic, queueIds).check(from);
            if (needsLastValues &&
                brokers.request((admin) -> admin.describeLastValues(topic).maxKeys()).containsValue(0))
            {
                throw new PerigeeException(ErrorCode.LAST_VALUES_NOT_KEPT, topic);
            }

            if (from.lastCount() > 0)
            {
                brokers.request((admin) -> lastOffsets(admin, topic))
                    .forEach((name, offsets) -> topicsAt(name).put(topic, offsets));
            }
            else
            {
                names.forEach((name) -> topicsAt(name).put(topic, NO_OFFSETS));
            }
            isBrokerMissing |= ExitCode.OK != brokers.report(terminal);
            silent.addAll(brokers.silent());
        }
        catch (final PerigeeException ex)
        {
            throw TopicErrors.explain(ex, perigee, topic);
        }
    }

    /** Those that have answered. */
    Set<String> brokers()
    {
        return starts.keySet();
    }

    Set<String> silent()
    {
        return silent;
    }

    boolean isBrokerMissing()
    {
        return isBrokerMissing;
    }

    Set<String> topics(final String broker)
    {
        return starts.get(broker).keySet();
    }

    /** By queue id. */
    long[] startOffsets(final String broker, final String topic)
    {
        return starts.get(broker).get(topic);
    }

    private Map<String, long[]> topicsAt(final String broker)
    {
        return starts.computeIfAbsent(broker, (name) -> new LinkedHashMap<>());
    }

    private void checkOneBroker(final Set<String> names)
    {
        final Set<String> all = new TreeSet<>(names);
        all.addAll(brokers());
        if (all.size() > 1)
        {
            throw new PerigeeException(ErrorCode.BROKER_NOT_NAMED, "the topics are at " + String.join(", ", all));
        }
    }

    private long[] lastOffsets(final Admin admin, final String topic)
    {
        return IntStream.range(0, admin.describeTopic(topic).queueCount())
            .mapToObj((id) -> queueIds.isEmpty() || queueIds.contains(id) ? admin.queueOffsets(topic, id) : null)
            .mapToLong((range) -> null == range ? 0 : Math.max(range.minOffset(), range.maxOffset() - from.lastCount()))
            .toArray();
    }
}
