package io.perigee.journal;

import io.perigee.settings.FormerSettings;
import io.perigee.settings.Setting;

import java.nio.file.Path;

/**
 * The constants and accessors that {@link JournalContext} had in version 0.1.
 *
 * @deprecated use {@code get} and {@code set} with the settings of the context.
 */
@Deprecated(since = "0.2")
public sealed interface FormerJournalAccessors permits JournalContext
{
    String DIRECTORY_PROP_NAME = "perigee.journal.directory";
    String DIRECTORY_DEFAULT = "perigee-data";
    String SEGMENT_LENGTH_PROP_NAME = "perigee.journal.segment.length";
    int SEGMENT_LENGTH_DEFAULT = 1024 * 1024 * 1024;
    int SEGMENT_LENGTH_MIN = 4096;
    int SEGMENT_LENGTH_MAX = 1024 * 1024 * 1024;
    String MAX_MESSAGE_LENGTH_PROP_NAME = "perigee.journal.max.message.length";
    int MAX_MESSAGE_LENGTH_DEFAULT = 4 * 1024 * 1024;
    String FORCE_MODE_PROP_NAME = "perigee.journal.force.mode";
    ForceMode FORCE_MODE_DEFAULT = ForceMode.MAPPED;
    String ACCEPT_LOSS_FROM_PROP_NAME = "perigee.journal.accept.loss.from";
    long ACCEPT_LOSS_FROM_DEFAULT = -1L;
    String SCRUB_RATE_PROP_NAME = "perigee.journal.scrub.rate";
    long SCRUB_RATE_DEFAULT = 8 * 1024 * 1024;
    String SCRUB_INTERVAL_PROP_NAME = "perigee.journal.scrub.interval";
    long SCRUB_INTERVAL_DEFAULT_NS = 24 * 3_600_000_000_000L;
    /** These four are only remembered for their getters. */
    Setting<ForceMode> IGNORED_FORCE_MODE = Setting.internal(FORCE_MODE_DEFAULT);
    Setting<Integer> IGNORED_TOUCH_AHEAD = Setting.internal(PreparationSettings.TOUCH_AHEAD_DEFAULT);
    Setting<Boolean> IGNORED_FORCE_AHEAD = Setting.internal(true);
    Setting<Integer> IGNORED_FILL_WRITE_LENGTH = Setting.internal(PreparationSettings.FILL_WRITE_LENGTH_DEFAULT);

    default Path directory()
    {
        return context().get(JournalContext.DIRECTORY);
    }

    default JournalContext directory(final Path value)
    {
        return context().set(JournalContext.DIRECTORY, value);
    }

    default int segmentLengthBytes()
    {
        return context().get(JournalContext.SEGMENT_LENGTH);
    }

    default JournalContext segmentLengthBytes(final int value)
    {
        return context().set(JournalContext.SEGMENT_LENGTH, value);
    }

    default int maxMessageLengthBytes()
    {
        return context().get(JournalContext.MAX_PAYLOAD_LENGTH);
    }

    default JournalContext maxMessageLengthBytes(final int value)
    {
        return context().set(JournalContext.MAX_PAYLOAD_LENGTH, value);
    }

    default ForceMode forceMode()
    {
        return context().get(IGNORED_FORCE_MODE);
    }

    default JournalContext forceMode(final ForceMode value)
    {
        FormerSettings.warnIgnored(FORCE_MODE_PROP_NAME);
        return context().set(IGNORED_FORCE_MODE, value);
    }

    default long scrubRateBytes()
    {
        return context().get(JournalContext.SCRUB_RATE);
    }

    default JournalContext scrubRateBytes(final long value)
    {
        return context().set(JournalContext.SCRUB_RATE, value);
    }

    default long scrubIntervalNs()
    {
        return context().get(JournalContext.SCRUB_INTERVAL);
    }

    default JournalContext scrubIntervalNs(final long value)
    {
        return FormerSettings.setNearest(context(), JournalContext.SCRUB_INTERVAL, value);
    }

    default long acceptLossFrom()
    {
        return context().get(JournalContext.ACCEPT_LOSS_FROM);
    }

    default JournalContext acceptLossFrom(final long value)
    {
        return context().set(JournalContext.ACCEPT_LOSS_FROM, value);
    }

    default String brokerName()
    {
        return context().get(JournalContext.BROKER_NAME);
    }

    default JournalContext brokerName(final String value)
    {
        return context().set(JournalContext.BROKER_NAME, value);
    }

    default PreparationSettings preparation()
    {
        return new PreparationSettings(context());
    }

    default IndexSettings indexes()
    {
        return new IndexSettings(context());
    }

    default RetentionSettings retention()
    {
        return new RetentionSettings(context());
    }

    private JournalContext context()
    {
        return (JournalContext)this;
    }
}
