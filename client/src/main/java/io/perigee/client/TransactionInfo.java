package io.perigee.client;

/**
 * An open transaction.
 *
 * @param id         at its broker; positive.
 * @param group      of its producer.
 * @param topic      that gets its message at a commit.
 * @param queueId    in that topic.
 * @param ageMs      time since its half message was stored, without steps of the clock. It can be less after
 *                   a reboot or a change of the leader.
 * @param checkCount how often producers have been requested to report its outcome since the broker started or became
 *                   the leader.
 */
public record TransactionInfo(long id, String group, String topic, int queueId, long ageMs, int checkCount)
{
}
