package io.perigee.perf.process;

import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * What the router of {@link Namespaces} has done with the packets of all hosts.
 *
 * @param offered      by the hosts.
 * @param overflowed   were dropped at a full queue.
 * @param lost         were dropped at random.
 * @param tooLong      were dropped for their length, or as fragments.
 * @param reordered    were held back.
 * @param duplicated   were delivered twice.
 * @param resent       had data that a stream repeated on request.
 * @param longestBytes of the packets that have passed, with the headers of IP and UDP.
 */
public record PacketCounts(
    long offered,
    long overflowed,
    long lost,
    long tooLong,
    long reordered,
    long duplicated,
    long resent,
    long longestBytes)
{
    static PacketCounts decode(final String line)
    {
        final long[] numbers = Stream.of(line.split(" ")).mapToLong(Long::parseLong).toArray();
        return new PacketCounts(
            numbers[0], numbers[1], numbers[2], numbers[3], numbers[4], numbers[5], numbers[6], numbers[7]);
    }

    String encode()
    {
        return LongStream.of(offered, overflowed, lost, tooLong, reordered, duplicated, resent, longestBytes)
            .mapToObj(Long::toString).collect(Collectors.joining(" "));
    }
}
