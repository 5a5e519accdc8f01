package io.perigee.broker.request;

import io.perigee.broker.append.RecordFields;
import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;

/**
 * A send whose message does not enter its queue at once. A feature supplies the kind, ingress chooses it, and the
 * sequencer appends the record. No other record is appended between the admission and the end of that one.
 */
public interface SendKind
{
    /**
     * The kinds that ingress chooses from.
     *
     * @param delayed for a message that waits for its time.
     * @param recall  for the recall of such a message.
     * @param half    for a message that waits for the end of its transaction.
     */
    record All(SendKind delayed, SendKind recall, SendKind half)
    {
    }

    /** Ingress: false while the frame must wait, because a record that it names is being loaded. */
    default boolean isLoaded(final BrokerEvent send)
    {
        return true;
    }

    /** Whether it has a message, whose queue must accept sends. Otherwise it ends a wait, also on a full disk. */
    default boolean hasMessage()
    {
        return true;
    }

    /**
     * Decide on a send that is not stored yet. May append.
     *
     * @param offset of its payload in the buffer.
     * @return OK, why it is refused, or null to ask again in the next cycle.
     */
    ErrorCode admit(BrokerEvent send, DirectBuffer buffer, int offset);

    /** Turn the fields of a plain message into those of its record. The answer has their queue offset. */
    void header(BrokerEvent send, RecordFields fields);

    /** Whether the tables get the record at its commit. Otherwise {@link #onAppended} enters it. */
    default boolean isAppliedAtCommit()
    {
        return true;
    }

    void onAppended(BrokerEvent send);
}
