package io.perigee.transport.session;

import io.perigee.transport.ClientTransport;
import org.agrona.concurrent.NanoClock;

import java.util.function.LongSupplier;

/**
 * What a {@link BrokerSession} needs of its owner.
 *
 * @param transport           of its links.
 * @param nanoClock           that the times of its polls come from.
 * @param incarnations        gives another number for each connect.
 * @param clientId            that the broker lists the session with.
 * @param maxInFlight         to ask the broker for.
 * @param timeoutNs           to ask the broker for: silence after which either side ends the session.
 * @param connectTimeoutNs    for the link and the handshake together; it is extended while the link progresses.
 * @param keepAliveIntervalNs longest time without a frame to the broker.
 * @param isReplica           whether the owner is a broker. It reads all frames at once and answers no traces. Its poll
 *                            leaves an ended link to {@link BrokerSession#close()}, because closing may wait.
 */
public record SessionOptions(
    ClientTransport transport,
    NanoClock nanoClock,
    LongSupplier incarnations,
    String clientId,
    int maxInFlight,
    long timeoutNs,
    long connectTimeoutNs,
    long keepAliveIntervalNs,
    boolean isReplica)
{
}
