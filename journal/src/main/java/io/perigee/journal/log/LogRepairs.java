package io.perigee.journal.log;

/** Repairs damaged records from other replicas. Any agent may call it, and no call waits. */
public interface LogRepairs
{
    /** Of a log without replicas. */
    LogRepairs NONE = (position) -> false;

    /**
     * Have the damaged record at a position repaired.
     *
     * @return false if no replica has it. Until then a reader must not treat it as lost.
     */
    boolean request(long position);

    /** Rises after each repair. Data that was derived from a damaged part of the log is rebuilt then. */
    default long repairCount()
    {
        return 0;
    }

    /** Rises after each repair, and when a record is found lost. Waiting readers try again then. */
    default long resultCount()
    {
        return 0;
    }
}
