package io.perigee.protocol;

import org.agrona.concurrent.UnsafeBuffer;

import java.util.Arrays;
import java.util.List;

/**
 * A valid frame of each template of the schema, for the tests of other packages.
 */
public final class AllFrames
{
    private AllFrames()
    {
    }

    public static List<byte[]> samples()
    {
        final FrameSamples samples = new FrameSamples();
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[FrameSamples.CAPACITY]);
        return samples.templateIds().stream()
            .map((templateId) -> Arrays.copyOf(frame.byteArray(), samples.copyTo(templateId, frame, 0))).toList();
    }
}
