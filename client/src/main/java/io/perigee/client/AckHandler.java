package io.perigee.client;

/**
 * Receives the results of a publisher's sends, in the order of the sends. Only {@link Publisher#poll()} and the
 * methods that wait or close call the handler. The handler may offer further messages, but must not throw.
 */
@FunctionalInterface
public interface AckHandler
{
    /**
     * Called with the result of one or more consecutive sends that have the same outcome. The n-th of these sends (from
     * 0) has sequence {@code sequence + n}, queue offset {@code queueOffset + n} and log position
     * {@code position + n * recordLengthBytes}. A batch or an atomic multi-message {@link Step} counts as one send,
     * with the queue offset and position of its first message. If the status is CONDITION_FAILED, a queue did not end
     * at the offset that a step required; the queue id then names that queue, and the queue offset is its actual end.
     *
     * @param sequence          of the first send, as its offer returned it.
     * @param count             of sends.
     * @param status            the outcome of all reported sends, as an {@link io.perigee.protocol.ErrorCode#status()}:
     *                          0 if they were stored, OUTCOME_UNKNOWN if the session was lost before an answer came,
     *                          SLAVE_NOT_AVAILABLE if the master has stored them but too few slaves have.
     * @param queueId           the queue in which each reported send was stored, in its own topic: one call can cover
     *                          several topics. It is -1 if the sends were not stored.
     * @param queueOffset       the queue offset of the first reported send; -1 if it was not stored. For a delayed
     *                          message, this parameter holds its due time instead.
     * @param position          of the first record in the log, -1 if they were not stored.
     * @param recordLengthBytes the distance in the log between the records of two consecutive sends.
     */
    void onAck(
        long sequence, int count, int status, int queueId, long queueOffset, long position, int recordLengthBytes);
}
