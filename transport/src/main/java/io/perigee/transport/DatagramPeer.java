package io.perigee.transport;

import io.perigee.protocol.access.Identity;

/**
 * The sender of a datagram that has arrived through TLS.
 *
 * @param identity      in its certificate.
 * @param isTlsRequired whether it never uses plain UDP.
 */
public record DatagramPeer(Identity identity, boolean isTlsRequired)
{
}
