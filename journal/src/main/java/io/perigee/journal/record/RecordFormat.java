package io.perigee.journal.record;

import org.agrona.DirectBuffer;

import java.util.Arrays;

/**
 * The record types that a build supports, each with the version of the records that has introduced it. A log starts in
 * version 1, and a record of type {@link RecordType#VERSION} raises that.
 * <p>
 * <b>To add types</b>, append {@code .next(TYPES)} to {@link #CURRENT}. A broker reads all older versions, and
 * writes only this one: the first records of its term raise the log. A new use of an old type takes a version too. A
 * version that was released never changes.
 */
public final class RecordFormat
{
    /** The version of a log without a record of type {@link RecordType#VERSION}. */
    public static final int FIRST_VERSION = 1;
    /** From this version on snapshots have no rows of deleted topics and groups. */
    public static final int SPARSE_IDS_VERSION = 6;

    /** The records of this build. */
    public static final RecordFormat CURRENT = new RecordFormat().next(
        RecordType.MESSAGE, RecordType.PADDING, RecordType.TERM, RecordType.TOPIC, RecordType.GROUP, RecordType.OFFSETS,
        RecordType.TOPIC_ALTER, RecordType.TOPIC_DELETE, RecordType.BROKER_ALTER, RecordType.LEASES, RecordType.DELAYED,
        RecordType.GROUP_DELETE, RecordType.MEMBERS)
        .next(RecordType.VERSION).next(RecordType.BATCH)
        .next(RecordType.TIMER, RecordType.TIMER_COPY, RecordType.TIMER_MARK,
        RecordType.HALF, RecordType.TRANSACTION_END, RecordType.LAST_VALUES)
        .next(RecordType.POLICY, RecordType.TIMER_USAGE).next(RecordType.PACKED_BATCH)
        .next(RecordType.PLACEMENTS);

    private static final int TYPE_LIMIT = 256;
    private static final int UNKNOWN = Integer.MAX_VALUE;

    private final int version;
    private final int[] versions;

    private RecordFormat()
    {
        this(0, new int[TYPE_LIMIT]);
        Arrays.fill(versions, UNKNOWN);
    }

    private RecordFormat(final int version, final int[] versions)
    {
        this.version = version;
        this.versions = versions;
    }

    /** The format of the next version, which adds these types. */
    public RecordFormat next(final int... types)
    {
        final RecordFormat next = new RecordFormat(version + 1, versions.clone());
        for (final int type : types)
        {
            if (UNKNOWN != versions[type])
            {
                throw new IllegalArgumentException("the type " + type + " belongs to version " + versions[type]);
            }
            next.versions[type] = next.version;
        }

        return next;
    }

    /** The highest version that it supports. */
    public int version()
    {
        return version;
    }

    /** The version that has introduced a type; higher than any version if the type is unknown. */
    public int versionOf(final int type)
    {
        return type >= 0 && type < TYPE_LIMIT ? versions[type] : UNKNOWN;
    }

    /** Whether the record with this header is of a known type, and does not raise the log past this version. */
    public boolean canRead(final DirectBuffer buffer, final int offset)
    {
        final int type = RecordLayout.type(buffer, offset);

        return versions[type] <= version && (RecordType.VERSION != type || raisedVersion(buffer, offset) <= version);
    }

    /** The version that a record of type {@link RecordType#VERSION} raises the log to. */
    public static int raisedVersion(final DirectBuffer buffer, final int offset)
    {
        return RecordLayout.topicId(buffer, offset);
    }

    /** Why a log of a higher version cannot be opened, and the fix. */
    public String refusal(final int logVersion)
    {
        return "the log has records of version " + logVersion + ", and this version of Perigee supports " + version +
            ": start a newer one";
    }
}
