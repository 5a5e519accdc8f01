package io.perigee.broker.ack;

import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;

/**
 * The rule by which a broker in a given role acknowledges sends.
 *
 * @param level           the acknowledgement level that the answers report to clients.
 * @param isImmediate     whether a send is acknowledged as soon as it is appended, without waiting for its commit.
 * @param undecidedStatus the status with which a request is answered if the broker's term as master or leader ends
 *                        before the request is committed.
 */
public record AckPolicy(AckLevel level, boolean isImmediate, ErrorCode undecidedStatus)
{
}
