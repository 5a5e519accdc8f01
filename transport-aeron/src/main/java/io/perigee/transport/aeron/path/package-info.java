/**
 * Fits the streams of a media driver to the network. A <em>path</em> is the way from one socket to one receiving
 * socket; all streams between the two share it. The sender learns about it from two kinds of Aeron's frames, which
 * receivers of every version send: NAKs, and the answers to <em>probes</em>, which are measurements of the round trip.
 * <p>
 * {@link io.perigee.transport.aeron.path.SendStream} passes each datagram of a publication to its
 * {@code Path}, whose {@code CongestionWindow} decides when it may leave, and whose {@code PathMtu} in which lengths.
 */
package io.perigee.transport.aeron.path;
