package io.perigee.broker.ack;

import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;

/**
 * The rule by which a broker in a given role acknowledges sends.
 *
 * @param level           the acknowledgement level that the answers report to clients.
 * @param isImmediate     whether a send is acknowledged before it is committed.
 * @param undecidedStatus the status for a request whose term ends before the request is committed.
 */
public record AckPolicy(AckLevel level, boolean isImmediate, ErrorCode undecidedStatus)
{
}
