package io.perigee.broker.state;

/** What the replicas that fetch from this broker report about their disks. Written by one fetch loader. */
public final class ReplicaDisks
{
    /** The highest position up to which a connected replica would delete its log, but for the records that it needs. */
    public volatile long wantedPosition;

    private volatile long smallestLength = Long.MAX_VALUE;
    private int smallestId;
    private long smallestNs;

    /** Size of the smallest disk; the largest number without a report. */
    public long smallestLength()
    {
        return smallestLength;
    }

    public void onDisk(final int replicaId, final long lengthBytes, final long nowNs)
    {
        if (lengthBytes <= smallestLength || replicaId == smallestId)
        {
            smallestId = replicaId;
            smallestNs = nowNs;
            smallestLength = lengthBytes;
        }
    }

    /** The disk of an absent replica counts for a time, because that replica must hold the same log at its return. */
    public void forgetBefore(final long timeNs)
    {
        if (Long.MAX_VALUE != smallestLength && smallestNs - timeNs < 0)
        {
            smallestLength = Long.MAX_VALUE;
        }
    }
}
