package io.perigee.journal;

import io.perigee.settings.FormerSettings;

/**
 * A view of the settings of retention and full disks, as version 0.1 grouped them.
 *
 * @deprecated use {@code get} and {@code set} with the settings of {@link JournalContext}.
 */
@Deprecated(since = "0.2")
public final class RetentionSettings
{
    public static final String TIME_PROP_NAME = "perigee.journal.retention.time";
    public static final long TIME_DEFAULT_NS = 72 * 3_600_000_000_000L;
    public static final String LENGTH_PROP_NAME = "perigee.journal.retention.length";
    public static final long LENGTH_DEFAULT = 0;
    public static final String INTERVAL_PROP_NAME = "perigee.journal.retention.interval";
    public static final long INTERVAL_DEFAULT_NS = 1_000_000_000L;
    public static final String HURRY_PERCENT_PROP_NAME = "perigee.journal.disk.hurry.percent";
    public static final int HURRY_PERCENT_DEFAULT = 75;
    public static final String DELETE_PERCENT_PROP_NAME = "perigee.journal.disk.delete.percent";
    public static final int DELETE_PERCENT_DEFAULT = 85;
    public static final String REFUSE_PERCENT_PROP_NAME = "perigee.journal.disk.refuse.percent";
    public static final int REFUSE_PERCENT_DEFAULT = 90;
    public static final String RESERVE_PROP_NAME = "perigee.journal.disk.reserve";
    public static final long RESERVE_DEFAULT = 4L * 1024 * 1024 * 1024;
    public static final String METADATA_RESERVE_PROP_NAME = "perigee.journal.metadata.reserve";
    public static final long METADATA_RESERVE_DEFAULT = 64 * 1024 * 1024;

    private final JournalContext context;

    RetentionSettings(final JournalContext context)
    {
        this.context = context;
    }

    public long timeNs()
    {
        return context.get(JournalContext.RETENTION_TIME);
    }

    public RetentionSettings timeNs(final long value)
    {
        FormerSettings.setNearest(context, JournalContext.RETENTION_TIME, value);
        return this;
    }

    public long lengthBytes()
    {
        return context.get(JournalContext.RETENTION_LENGTH);
    }

    public RetentionSettings lengthBytes(final long value)
    {
        context.set(JournalContext.RETENTION_LENGTH, value);
        return this;
    }

    public long intervalNs()
    {
        return context.get(JournalContext.RETENTION_INTERVAL);
    }

    public RetentionSettings intervalNs(final long value)
    {
        FormerSettings.setNearest(context, JournalContext.RETENTION_INTERVAL, value);
        return this;
    }

    public int hurryPercent()
    {
        return context.get(JournalContext.DISK_HURRY_PERCENT);
    }

    public RetentionSettings hurryPercent(final int value)
    {
        context.set(JournalContext.DISK_HURRY_PERCENT, value);
        return this;
    }

    public int deletePercent()
    {
        return context.get(JournalContext.DISK_DELETE_PERCENT);
    }

    public RetentionSettings deletePercent(final int value)
    {
        context.set(JournalContext.DISK_DELETE_PERCENT, value);
        return this;
    }

    public int refusePercent()
    {
        return context.get(JournalContext.DISK_REFUSE_PERCENT);
    }

    public RetentionSettings refusePercent(final int value)
    {
        context.set(JournalContext.DISK_REFUSE_PERCENT, value);
        return this;
    }

    public long reserveBytes()
    {
        return context.get(JournalContext.DISK_RESERVE);
    }

    public RetentionSettings reserveBytes(final long value)
    {
        context.set(JournalContext.DISK_RESERVE, value);
        return this;
    }

    public long metadataReserveBytes()
    {
        return context.get(JournalContext.METADATA_RESERVE);
    }

    public RetentionSettings metadataReserveBytes(final long value)
    {
        context.set(JournalContext.METADATA_RESERVE, (int)Math.min(value, Integer.MAX_VALUE));
        return this;
    }
}
