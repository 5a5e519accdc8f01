/**
 * Consumers that pop, which all gRPC consumers do: a message is invisible until it is acknowledged or its time is over.
 * That state is in memory, and the group's offset is that of the first message without an acknowledgement. So a restart
 * of the gateway repeats messages, and loses none.
 */
package io.perigee.gateway.pop;
