package io.perigee.client;

/**
 * Receives the results of a publisher's sends, in the order of the sends. Only {@link Publisher#poll()} calls the
 * handler. The handler may offer further messages, but must not throw.
 */
@FunctionalInterface
public interface AckHandler
{
    /**
     * Report consecutive sends that have the same outcome. The n-th of them (from 0) has sequence {@code sequence + n},
     * queue offset {@code queueOffset + n} and position {@code position + n * recordLengthBytes}. A batch or an atomic
     * step is one send; its queue offset and position are those of its first message. With CONDITION_FAILED, the queue
     * id names the queue of the failed condition, and the queue offset is the end of that queue.
     *
     * @param sequence          of the first send, as its offer returned it.
     * @param count             of sends.
     * @param status            of all of them: {@link io.perigee.protocol.ErrorCode#status()}, 0 if they were stored.
     *                          OUTCOME_UNKNOWN if the session was lost before an answer came.
     *                          SLAVE_NOT_AVAILABLE if the master has stored them, but too few slaves have.
     * @param queueId           of all these sends; -1 if they were not stored.
     * @param queueOffset       of the first send; -1 if it was not stored. A delayed message has its due time here.
     * @param position          of the first record in the log, -1 if they were not stored.
     * @param recordLengthBytes the distance in the log between the records of two consecutive sends.
     */
    void onAck(
        long sequence, int count, int status, int queueId, long queueOffset, long position, int recordLengthBytes);
}
