package io.perigee.protocol;

/**
 * The state of one direction of the network between two processes, as its sender has measured it. All links between
 * the same two sockets share it.
 *
 * @param rttUs          smoothed round trip, with the time in queues.
 * @param windowLength   bytes that congestion control allows in flight.
 * @param lossPpm        lost share of the recent bytes, in parts per million.
 * @param datagramLength of the longest datagram that the sender uses.
 */
public record PathStatus(int rttUs, int windowLength, int lossPpm, int datagramLength)
{
}
