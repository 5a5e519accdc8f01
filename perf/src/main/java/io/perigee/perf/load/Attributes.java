package io.perigee.perf.load;

import io.perigee.client.OutgoingMessage;
import org.agrona.DirectBuffer;

/**
 * Gives a body its topic, queue, key or tag. Used by the thread of the publisher.
 */
@FunctionalInterface
interface Attributes
{
    /** The message of a body, valid until the next call. */
    OutgoingMessage toMessage(DirectBuffer buffer, int offset, int length);
}
