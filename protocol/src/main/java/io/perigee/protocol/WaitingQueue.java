package io.perigee.protocol;

/**
 * A queue whose reader waits, because it would otherwise skip messages.
 *
 * @param group       of the reader; empty for none.
 * @param topic       of the queue.
 * @param queueId     within the topic.
 * @param queueOffset at which the reader waits.
 * @param reason      WAITS_AT_DAMAGE, WAITS_AT_GAP or WAITS_AFTER_LOSS.
 */
public record WaitingQueue(String group, String topic, int queueId, long queueOffset, ErrorCode reason)
{
    /** Whether a code is the reason of such a wait. */
    public static boolean isReason(final ErrorCode code)
    {
        return ErrorCode.WAITS_AT_DAMAGE == code || ErrorCode.WAITS_AT_GAP == code ||
            ErrorCode.WAITS_AFTER_LOSS == code;
    }

    /** The reason in one word: damage, retention or loss. */
    public String cause()
    {
        return ErrorCode.WAITS_AT_DAMAGE == reason ? "damage" : ErrorCode.WAITS_AT_GAP == reason ? "retention" : "loss";
    }

    /** How an operator ends the wait without the missing messages. */
    public String fix()
    {
        return group.isEmpty() ? "to skip, seek or restart the reader with -Dperigee.client.gaps=skip" :
            "to skip, run: perigee groups skip " + group.replace("|", "\\|") + " --topic " + topic.replace("|", "\\|");
    }

    /** One line with the reader, the reason and the fix. */
    public String describe()
    {
        return (group.isEmpty() ? "a reader without a group" : "group '" + group + "'") + " is at offset " +
            queueOffset + " in queue " + queueId + " of '" + topic + "': " + reason.sentence() + " (" +
            reason.label() + "); " + fix();
    }
}
