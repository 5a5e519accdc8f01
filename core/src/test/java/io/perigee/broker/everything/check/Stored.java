package io.perigee.broker.everything.check;

/** A committed record of a message: an entry of a queue, or a timer or half message that waits. */
public final class Stored
{
    /** In the place of a queue offset. */
    public static final long WAITING = -1;

    public final Sent sent;
    public final long offset;
    /** Of the record, which the messages of a batch record share. */
    public final long position;
    /** Whether it was ever damaged at a replica. */
    public boolean wasHit;

    final StoredTopic topic;
    final Place place;
    /** Whether a client was told that it is stored. */
    boolean isPromised;
    boolean isTakenBack;
    /** Whether the fault that has taken it back may lose acknowledged messages there. */
    boolean mayBeLost;
    boolean isRemoved;
    /** Whether the deletion of its topic was taken back. Readers then report a move, and start again. */
    boolean isRevived;
    /** Whether its only copy is damaged. */
    boolean isDamaged;

    Stored(final Sent sent, final StoredTopic topic, final int queueId, final long offset, final long position)
    {
        this.sent = sent;
        this.topic = topic;
        this.offset = offset;
        this.position = position;
        place = new Place(topic.log.broker, topic.name, queueId);
    }

    public boolean isWaiting()
    {
        return WAITING == offset;
    }

    /** Whether a fault or an operation has destroyed it. Retention must keep a message that waits. */
    public boolean isGone()
    {
        return isTakenBack || isDamaged || !topic.exists() || isRemoved && !isWaiting();
    }

    @Override
    public String toString()
    {
        return place + (isWaiting() ? " waiting" : "#" + offset) + " @" + position + (isRemoved ? " removed" : "") +
            (isTakenBack ? " taken back" : "") + (isDamaged ? " damaged" : "") + (topic.exists() ? "" : " deleted");
    }
}
