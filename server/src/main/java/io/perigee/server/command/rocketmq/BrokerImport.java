package io.perigee.server.command.rocketmq;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.TopicInfo;
import io.perigee.gateway.admin.ImportedSettings;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.SystemTopics;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.terminal.CommandException;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Plans the topics, message types and groups of one broker. */
public final class BrokerImport
{
    private final Plan plan;
    private final String broker;
    private final Admin admin;
    private final ImportedSettings settings;
    private int settingCount;
    private boolean hasNewSettings;

    private BrokerImport(final Plan plan, final PerigeeClient client, final String broker, final Admin admin)
    {
        this.plan = plan;
        this.broker = broker;
        this.admin = admin;
        this.settings = new ImportedSettings(client, broker, admin);
    }

    /** The brokers must stay open until the plan is applied. Fails unless all of them answer. */
    public static void addTo(
        final Plan plan, final PerigeeClient client, final BrokerAdmins brokers, final ImportedMetadata metadata)
    {
        final Map<String, List<TopicInfo>> topics = brokers.request(Admin::listTopics);
        brokers.checkAllAnswered("an import needs all brokers");
        final Set<String> placed = new HashSet<>();
        topics.values().forEach((present) -> present.forEach((topic) -> placed.add(topic.name())));
        topics.forEach((broker, present) -> brokers.request(
            broker, (admin) -> new BrokerImport(plan, client, broker, admin).add(metadata, present, placed)));
    }

    /** An undivided topic is left out if it is placed at another broker. */
    private void add(final ImportedMetadata metadata, final List<TopicInfo> topics, final Set<String> placed)
    {
        final Map<String, ImportedMetadata.Queues> present = topics.stream().collect(Collectors.toMap(TopicInfo::name,
            (topic) -> new ImportedMetadata.Queues(topic.readQueueCount(), topic.writeQueueCount(),
                topic.permission())));
        final Map<String, ImportedMetadata.Topic> wanted = new TreeMap<>(metadata.topics);
        wanted.keySet().removeIf((name) ->
            wanted.get(name).isTotal() && placed.contains(name) && !present.containsKey(name));
        placed.addAll(wanted.keySet());
        wanted.forEach((name, topic) -> addTopic(name, topic.queues(), present.get(name)));

        wanted.forEach((name, topic) ->
        {
            if (!ImportedSettings.ANY_TYPE.equals(topic.messageType()))
            {
                addSetting(new Plan.Entry("type", name, broker, topic.messageType()), ImportedSettings.ANY_TYPE,
                    settings.messageType(name), topic.messageType(), (type) -> settings.putMessageType(name, type));
            }
        });
        metadata.groups.forEach((name, group) -> addSetting(new Plan.Entry("group", name, broker, group.toString()),
            null, settings.group(name), group, (value) -> settings.putGroup(name, value)));

        final BrokerCapacity capacity = new BrokerCapacity(plan, broker, admin, topics);
        wanted.keySet().removeAll(present.keySet());
        wanted.forEach((name, topic) -> capacity.addTopic(name, topic.queues().count()));
        if (hasNewSettings && !present.containsKey(SystemTopics.GATEWAY))
        {
            capacity.addTopic(SystemTopics.GATEWAY, 1);
        }
        capacity.checkTotals();
    }

    private void addTopic(
        final String name, final ImportedMetadata.Queues wanted, final ImportedMetadata.Queues present)
    {
        final Plan.Entry entry = new Plan.Entry("topic", name, broker, wanted.toString());
        final ImportedMetadata.Queues created =
            new ImportedMetadata.Queues(wanted.count(), wanted.count(), Permission.READ_WRITE);
        if (null == present)
        {
            plan.change("create", entry, () -> admin.createTopic(name, wanted.count()), () -> delete(name, wanted));
            if (!wanted.equals(created))
            {
                plan.addStep(entry, () -> alter(name, wanted), () -> alter(name, created));
            }
        }
        else if (wanted.equals(present))
        {
            plan.show("keep", entry);
        }
        else if (created.equals(present) && isUnused(name, present))
        {
            // The state after an import that was killed between its two steps.
            plan.change("alter", entry, () -> alter(name, wanted), () -> alter(name, created));
        }
        else
        {
            plan.conflict(entry, present.toString());
        }
    }

    private <T> void addSetting(
        final Plan.Entry entry, final T unset, final T present, final T wanted, final Consumer<T> setter)
    {
        if (++settingCount > ImportedSettings.MAX_COUNT)
        {
            throw new CommandException(ErrorCode.LIMIT_REACHED, "the export has more than " +
                ImportedSettings.MAX_COUNT + " message types and groups; nothing was changed",
                "Remove the type NORMAL and groups with default settings from the file: clients work without them.");
        }

        if (wanted.equals(present))
        {
            plan.show("keep", entry);
        }
        else if (Objects.equals(unset, present))
        {
            hasNewSettings = true;
            plan.change("create", entry, () -> setter.accept(wanted), () -> setter.accept(unset));
        }
        else
        {
            plan.conflict(entry, present.toString());
        }
    }

    /** A topic that has got messages stays. Sends are stopped first, so that none arrives after the check. */
    private void delete(final String name, final ImportedMetadata.Queues queues)
    {
        admin.alterTopic(name, 0, 0, Permission.READ);
        if (!isUnused(name, queues))
        {
            alter(name, queues);
            throw new CommandException(ErrorCode.TOPIC_EXISTS, "topic '" + name + "' has messages");
        }
        admin.deleteTopic(name);
    }

    private void alter(final String name, final ImportedMetadata.Queues queues)
    {
        admin.forceAlterTopic(name, queues.readCount(), queues.writeCount(), queues.permission());
    }

    private boolean isUnused(final String name, final ImportedMetadata.Queues queues)
    {
        return IntStream.range(0, queues.count()).allMatch((queue) -> 0 == admin.queueOffsets(name, queue).maxOffset());
    }
}
