package io.perigee.perf.load;

import io.perigee.process.RunException;
import org.agrona.DirectBuffer;

/**
 * Checks that each input has one copy in each of two topics, in order, and passes on the copy that arrives last.
 */
final class OutputPairs implements LoadHandler
{
    private final long[] nextSequences = new long[2];
    private final Traffic traffic;
    private final LoadHandler handler;

    OutputPairs(final Traffic traffic, final LoadHandler handler)
    {
        this.traffic = traffic;
        this.handler = handler;
    }

    /** The stream is the topic, 0 or 1. */
    @Override
    public void onMessage(final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        final long sequence = nextSequences[topic]++;
        if (!traffic.isWhole(buffer, offset, length) || sequence != buffer.getLong(offset + Traffic.SEQUENCE_OFFSET))
        {
            throw new RunException("output " + sequence + " of topic " + topic + " is no copy of input " + sequence);
        }
        if (sequence < nextSequences[1 - topic])
        {
            handler.onMessage(0, buffer, offset, length);
        }
    }
}
