package io.perigee.perf.load;

import io.perigee.testkit.process.RunException;
import org.agrona.DirectBuffer;

/**
 * Checks that each input has one copy in each of two topics, in order, and passes on the copy that arrives last.
 */
final class OutputPairs
{
    private final long[] nextSequences = new long[2];
    private final int sizeBytes;

    OutputPairs(final int sizeBytes)
    {
        this.sizeBytes = sizeBytes;
    }

    /** @param topic 0 or 1. */
    void onOutput(
        final int topic, final DirectBuffer buffer, final int offset, final int length, final LoadHandler handler)
    {
        final long sequence = nextSequences[topic]++;
        if (sizeBytes != length || sequence != buffer.getLong(offset + MessageCheck.SEQUENCE_OFFSET))
        {
            throw new RunException("output " + sequence + " of topic " + topic + " is no copy of input " + sequence);
        }
        if (sequence < nextSequences[1 - topic])
        {
            handler.onMessage(buffer, offset, length);
        }
    }
}
