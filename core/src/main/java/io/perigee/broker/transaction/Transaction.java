package io.perigee.broker.transaction;

import io.perigee.broker.append.RecordLoad;
import io.perigee.protocol.TransactionOutcome;

/** An open transaction. Belongs to the owner of its table. */
final class Transaction
{
    /** Of {@link #dueMs}: no check is to come. */
    static final long NEVER = Long.MAX_VALUE;

    final long id;
    final String group;
    final int topicId;
    final int queueId;
    /** When the half message was stored first, since 1970. */
    final long startMs;
    /** Time from then until the first check; negative for that of the broker. */
    final int immunitySeconds;
    /** Of the record that has the half message now. */
    long position;
    int lengthBytes;

    // The rest is in the memory of a leader only.
    /** The latest moment at which it can have begun, by the monotonic clock. */
    volatile long begunMs = NEVER;
    /** When the next check is due, by the monotonic clock. Changed by the table, which sorts by it. */
    long dueMs = NEVER;
    /** Checks that were answered without an outcome. */
    int checkCount;
    /** The session that has not answered the last check yet; 0 for none. */
    long checkSessionId;
    /** End of the interval after the last check, by the same clock. */
    long giveUpMs = NEVER;
    /** That of a record which is appended and not committed yet, and the end of that record. */
    TransactionOutcome outcome = TransactionOutcome.NONE;
    long endPosition;
    /** Whether a copy of the half message is appended and not committed yet. */
    boolean isMoving;
    /** Of the user that has sent the half message to this broker; otherwise 0. */
    long userId;
    /** Null until the half message is read. */
    private RecordLoad load;

    Transaction(
        final long id,
        final String group,
        final int topicId,
        final int queueId,
        final long startMs,
        final int immunitySeconds)
    {
        this.id = id;
        this.group = group;
        this.topicId = topicId;
        this.queueId = queueId;
        this.startMs = startMs;
        this.immunitySeconds = immunitySeconds;
    }

    /** Never more than the true age; 0 at a broker that has not led since the transaction has begun. */
    long ageMs(final long nowMs)
    {
        return nowMs > begunMs ? nowMs - begunMs : 0;
    }

    boolean isEnding()
    {
        return TransactionOutcome.NONE != outcome;
    }

    RecordLoad load()
    {
        load = null == load ? new RecordLoad(() -> "the message of " + this,
            "send the message without a transaction if the producer has committed its local one") : load;
        return load;
    }

    @Override
    public String toString()
    {
        return String.format("the transaction %016x of the producer group %s", id, group);
    }
}
