package io.perigee.broker.ack;

import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;

/**
 * When the role of a broker acknowledges.
 *
 * @param level           that acknowledgements name.
 * @param isImmediate     whether a send is acknowledged before it is committed.
 * @param undecidedStatus of a request whose term ends before its commit.
 */
public record AckPolicy(AckLevel level, boolean isImmediate, ErrorCode undecidedStatus)
{
}
