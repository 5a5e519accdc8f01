/**
 * Sessions with brokers: finding a broker, the handshake, frame sequences, keep-alives, reconnecting.
 */
package io.perigee.client.internal.lowlatency.session;
