package io.perigee.broker.session;

/**
 * The part of the memory for large messages that the unfinished messages of one process or user have. A message counts
 * from its second page on. Belongs to ingress.
 */
public class PageShare
{
    /** Pages that the messages hold. */
    public long heldCount;
    /** Pages that they will hold when they are complete. */
    public long announcedCount;
    /** Messages that cannot start because of the share of their process or user. */
    public int waitingCount;
}
