/**
 * Moves many datagrams in one system call. With Linux's {@code UDP_SEGMENT} the kernel cuts one write into datagrams of
 * equal length, of which only the last can be shorter. With {@code UDP_GRO} one read returns such datagrams
 * <em>joined</em>.
 * <p>
 * A {@link io.perigee.transport.aeron.segmentation.Bundle} holds the datagrams of a stream that leave together. Zeros
 * after the frames, the <em>padding</em>, give them one length if the receiver accepts padding.
 * {@link io.perigee.transport.aeron.segmentation.JoinedDatagrams} divides a read again. Each datagram on the wire still
 * consists of whole frames, so it can be lost, resent and received by itself.
 */
package io.perigee.transport.aeron.segmentation;
