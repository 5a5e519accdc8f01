package io.perigee.broker.append;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.metadata.RecordVersions;
import io.perigee.broker.state.ReplicaState;
import io.perigee.journal.record.RecordFormat;
import org.agrona.concurrent.NanoClock;

/**
 * Holds back the records of a new version until a committed record has raised the log to it. That record is appended
 * when the version is first needed and every replica supports it, so older programs can open a log that needs nothing
 * new. A new log starts at the highest version that its founders support. Part of the sequencer.
 */
public final class VersionGate
{
    /** Slave timeouts after the start of a term in which replicas that this broker has never met can connect. */
    private static final int CONNECT_TIMEOUTS = 3;

    /** The other members of a Raft group. */
    public interface Group
    {
        /** The highest version that all members and learners support; that of the log while one is not connected. */
        int commonVersion();

        /** The version that every member must support. */
        int requiredVersion();

        /** Exclude members of older versions from now on. Returns a negative result of the writer, or any other. */
        long require(int version);
    }

    private final RecordWriter writer;
    private final RecordVersions versions;
    private final ReplicaState replica;
    private final NanoClock nanoClock;
    private final int maxVersion;
    private final int foundingVersion;
    private final int maxDeletedRows;
    private final long connectNs;
    /** Null without a Raft group. */
    private Group group;
    private long connectEndNs;
    private boolean isLogNew;

    VersionGate(final BrokerContext ctx, final RecordWriter writer)
    {
        this.writer = writer;
        versions = ctx.versions();
        replica = ctx.replica();
        nanoClock = ctx.nanoClock();
        final int setting = ctx.get(BrokerContext.MAX_RECORD_VERSION);
        maxVersion = 0 == setting ? versions.format().version() : Math.min(setting, versions.format().version());
        foundingVersion = Math.min(maxVersion, ctx.get(BrokerContext.FOUNDING_VERSION));
        maxDeletedRows = ctx.get(BrokerContext.MAX_DELETED_ROWS);
        connectNs = connectTimeNs(ctx);
    }

    /** How long unknown replicas are awaited after the start of a term. */
    public static long connectTimeNs(final BrokerContext ctx)
    {
        return CONNECT_TIMEOUTS * ctx.get(BrokerContext.SLAVE_TIMEOUT);
    }

    public void group(final Group members)
    {
        group = members;
    }

    /** The version of a new log, if all founders support it. */
    public int foundingVersion()
    {
        return foundingVersion;
    }

    /** Try to raise the log once snapshots list many deleted topics or groups. May append; no request waits for it. */
    public void onDeletedRows(final int count)
    {
        if (count >= maxDeletedRows)
        {
            admitVersion(RecordFormat.SPARSE_IDS_VERSION);
        }
    }

    /**
     * Raise a new log among the first records of a term. A group has agreed on the version in a record of its members,
     * so any later leader completes that raise.
     *
     * @return false if it must be called again.
     */
    public boolean beginTerm()
    {
        final int agreed = null != group ? group.requiredVersion() : isLogNew ? foundingVersion() : 0;
        final int version = Math.min(agreed, Math.min(maxVersion, versions.ofSlaves()));

        return version <= versions.required() || RecordWriter.NOT_READY != writer.appendVersion(version);
    }

    /** {@link #admitVersion(int)} for the version that has introduced a record type. */
    public int admit(final int type)
    {
        return admitVersion(versions.format().versionOf(type));
    }

    /**
     * Whether records of a version may be written now. May append, so it is called outside a claim or a batch.
     *
     * @return 0 if they may; {@link RecordWriter#NOT_READY} until the raise is committed; {@link RecordWriter#TOO_OLD}
     * or {@link RecordWriter#STORAGE_FULL} if the version cannot be raised now.
     */
    public int admitVersion(final int version)
    {
        return version <= versions.committed() ? 0 : raise(version);
    }

    /** An empty log has no replicas yet. */
    void onTerm(final boolean isLogEmpty)
    {
        isLogNew = isLogEmpty;
        connectEndNs = nanoClock.nanoTime() + (isLogEmpty || replica.wasAlone ? 0 : connectNs);
    }

    private int raise(final int version)
    {
        if (versions.required() > versions.committed())
        {
            return RecordWriter.NOT_READY;
        }
        if (version > maxVersion || !isSupportedByAll(version))
        {
            return RecordWriter.TOO_OLD;
        }

        final long excluded = null == group ? 0 : group.require(version);
        final long end = excluded < 0 ? excluded : writer.appendVersion(version);

        return end < 0 ? (int)end : RecordWriter.NOT_READY;
    }

    private boolean isSupportedByAll(final int version)
    {
        return version <= versions.ofSlaves() && replica.peerCount >= replica.requiredSlaves &&
            (null == group || version <= group.commonVersion()) && nanoClock.nanoTime() - connectEndNs >= 0;
    }
}
