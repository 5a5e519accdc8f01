package io.perigee.broker.replication;

import io.perigee.broker.session.Session;
import io.perigee.protocol.ErrorCode;
import io.perigee.raft.RaftLog;

import java.nio.ByteBuffer;

/**
 * One fetch of the log or of a snapshot, at the master. Owned by the shipper; the loader writes what is marked so.
 */
public final class FetchSession
{
    public final Session session;
    /** Null for the fetch of a snapshot. */
    public final Start start;
    /** Of a slave that counts; otherwise 0. */
    public int brokerId;
    /** Whether a newer fetch has the same id: its slave has connected again, or is a clone. */
    boolean isSuperseded;
    /** Whether its member does not vote. It may be at another site, so no reader is sent there. */
    public boolean isLearner;
    /** Of a follower, as the leader paces it: whether it gets each record at once, and whether none now. */
    public boolean isEager = true;
    public boolean isHeld;
    public long releasedNs;
    /** Id of the replica, as of {@link KnownSlaves}. */
    int replicaId = KnownSlaves.MEMBER;
    long limitPosition;
    public long acknowledgedPosition;
    /** Of a follower: the id of its fetch, the term that it follows, and how far it has forced its log. */
    long id;
    public long term;
    public long durablePosition;
    /** Why the log of a follower is refused, if the terms show that. */
    public RaftLog.Conflict conflict;
    /** As of the last frame; -1 before the first. */
    public long sentVisiblePosition = -1;
    long sentTimerBaseMs;
    long sentNs;
    /** Of the fetch of a snapshot. */
    StoredPart storedPart = StoredPart.NONE;
    int sentSnapshotLength;
    public volatile long sentPosition;
    /** As in the last LogAck that has them; 0 before that. */
    volatile long wantedPosition;
    volatile long diskLengthBytes;

    /** Loader: OK, or why the fetch is refused; null until it has decided. */
    volatile ErrorCode status;
    /** Loader: up to here the log before the tail window is in memory. */
    volatile long loadedPosition;
    /** Loader: when the copy rate allows the next read. */
    long nextLoadNs = Long.MIN_VALUE;
    /** Loader, before the status: the length of the log's identity, and that with the snapshot after it. */
    int identityLength;
    int snapshotLength;
    /** Loader, before the status: the content that the copy has, and that is not sent. */
    int skippedLength;
    /** The next of those bytes. The loader sets it, and the shipper sets null when it has sent them. */
    volatile ByteBuffer snapshotSlice;

    public FetchSession(final Session session, final Start start)
    {
        this.session = session;
        this.start = start;
    }

    public boolean isCounted()
    {
        return 0 != brokerId && !isSuperseded && sentVisiblePosition >= 0;
    }

    boolean takesReaders(final long position)
    {
        return isCounted() && !isLearner && acknowledgedPosition >= position;
    }

    /**
     * The end of the slave's log.
     *
     * @param logId    of that log.
     * @param position of the next record.
     * @param lastTerm of the last record; 0 if there is nothing to compare.
     * @param lastCrc  of the last record.
     */
    public record Start(long logId, long position, long lastTerm, int lastCrc)
    {
    }
}
