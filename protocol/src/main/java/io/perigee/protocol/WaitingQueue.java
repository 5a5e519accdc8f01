package io.perigee.protocol;

/**
 * A queue whose reader waits, because it would otherwise skip messages.
 *
 * @param group       of the reader; empty for none.
 * @param topic       of the queue.
 * @param queueId     within the topic.
 * @param queueOffset at which the reader waits.
 * @param reason      WAITS_AT_DAMAGE, WAITS_AT_GAP or WAITS_AFTER_LOSS; BROKER_AWAY if a group has no offset here, and
 *                    a silent broker may have its offsets.
 */
public record WaitingQueue(String group, String topic, int queueId, long queueOffset, ErrorCode reason)
{
    /** Whether a code is the reason of a wait at missing messages. */
    public static boolean isReason(final ErrorCode code)
    {
        return ErrorCode.WAITS_AT_DAMAGE == code || ErrorCode.WAITS_AT_GAP == code ||
            ErrorCode.WAITS_AFTER_LOSS == code;
    }

    /** Whether a reader reports a wait with this code to its broker. */
    public static boolean isReported(final ErrorCode code)
    {
        return isReason(code) || ErrorCode.BROKER_AWAY == code;
    }

    /** The reason in one word: damage, retention, loss or away. */
    public String cause()
    {
        return switch (reason)
        {
            case WAITS_AT_DAMAGE -> "damage";
            case WAITS_AT_GAP -> "retention";
            case BROKER_AWAY -> "away";
            default -> "loss";
        };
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
        if (ErrorCode.BROKER_AWAY == reason)
        {
            return "group '" + group + "' waits in queue " + queueId + " of '" + topic + "' for a broker that may " +
                "have its offsets (" + reason.label() + "); start that broker, or run: perigee cluster remove NAME";
        }
        return (group.isEmpty() ? "a reader without a group" : "group '" + group + "'") + " is at offset " +
            queueOffset + " in queue " + queueId + " of '" + topic + "': " + reason.sentence() + " (" +
            reason.label() + "); " + fix();
    }
}
