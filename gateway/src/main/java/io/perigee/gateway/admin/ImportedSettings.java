package io.perigee.gateway.admin;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;

/** The {@link SettingsTable} of one broker, for an import without a running gateway. Its methods block. */
public final class ImportedSettings
{
    public static final String ANY_TYPE = SettingsTable.ANY_TYPE;
    /** Of groups and settings of topics together. */
    public static final int MAX_COUNT = SettingsTable.MAX_KEYS;

    private final SettingsTable table;
    private final Admin admin;

    /**
     * The fields of {@link GroupSettings} that an import sets.
     *
     * @param maxRetries RocketMQ's {@code retryMaxTimes}.
     * @param isOrderly  RocketMQ's {@code consumeMessageOrderly}.
     */
    public record Group(int maxRetries, boolean isOrderly)
    {
        public static final Group DEFAULT = of(GroupSettings.DEFAULT);

        private static Group of(final GroupSettings settings)
        {
            return new Group(settings.maxRetries(), settings.isOrderly());
        }

        @Override
        public String toString()
        {
            return maxRetries + " retries" + (isOrderly ? ", orderly" : "");
        }
    }

    public ImportedSettings(final PerigeeClient client, final String brokerName, final Admin admin)
    {
        this.table = new SettingsTable(client, brokerName);
        this.admin = admin;
    }

    public static boolean isMessageType(final String text)
    {
        return TopicAttributes.TYPES.contains(text);
    }

    /** Null if it was not created. */
    public Group group(final String name)
    {
        return read().groups().anyMatch(name::equals) ? Group.of(table.group(name)) : null;
    }

    /** @param group null removes the settings, but not the offsets. */
    public void putGroup(final String name, final Group group)
    {
        table.put(admin, SettingsTable.NO_USER,
            SettingsTable.groupOf(name, null == group ? null : new GroupSettings(group.maxRetries, group.isOrderly)));
    }

    public String messageType(final String topic)
    {
        return read().messageType(topic);
    }

    public void putMessageType(final String topic, final String type)
    {
        table.put(admin, SettingsTable.NO_USER, SettingsTable.messageTypeOf(topic, type));
    }

    /** On demand, because only admins may read the table. */
    private SettingsTable read()
    {
        return table.isRead() ? table : table.refresh(admin);
    }
}
