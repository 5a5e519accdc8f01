package io.perigee.client.internal.shared;

/** Why a queue cannot deliver its next messages. */
public enum Gap
{
    /** The message is damaged on the disk, and no replica has it. */
    DAMAGE,
    /** Retention has removed the messages. */
    RETENTION,
    /** The broker's log has lost its end, or was replaced. */
    LOSS,
    /** The topic was deleted, and another one has its name. */
    DELETION,
    /** Any of these in a topic with last values, after which a new snapshot can replace the missing messages. */
    LAST_VALUES
}
