package io.perigee.broker.request;

import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** The offsets that a step moves. A feature supplies them, and the sequencer handles one step at a time. */
public interface StepInputs
{
    /**
     * Check the inputs of a step, and keep them for the other methods.
     *
     * @param offset of the first row in the buffer.
     * @return OK, or why the step is refused; it then names the queue at fault and the group's offset there.
     */
    ErrorCode check(BrokerEvent step, DirectBuffer buffer, int offset);

    /** Length of the body of their OFFSETS record. */
    int bodyLength();

    void putBody(MutableDirectBuffer buffer, int offset);

    /** The whole step is appended, with that record at this position. */
    void onAppended(long position);
}
