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

    /**
     * Keep waiting for a record that no replica has, because a backup may have it. The wait is reported.
     *
     * @return false if an operator has given the record up.
     */
    default boolean awaitRestore(final long position)
    {
        return false;
    }

    /** End the wait for the restore of a record that is no longer needed. */
    default void release(final long position)
    {
    }

    /** Give up the records that wait for a restore or for an absent replica now. */
    default void giveUp()
    {
    }

    /** Whether an operator has given up the record at a position. It may have been restored since. */
    default boolean isGivenUp(final long position)
    {
        return false;
    }

    /** Rises after each repair. Data that was derived from a damaged part of the log is rebuilt then. */
    default long repairCount()
    {
        return 0;
    }

    /** Rises after each repair, and when a record is found lost or given up. Waiting readers try again then. */
    default long resultCount()
    {
        return 0;
    }
}
