package io.perigee.perf.load;

import io.perigee.perf.load.LoadControl.Phase;
import io.perigee.perf.load.Progress.Count;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;

/**
 * The message that each host of a run repeats at the meeting topic.
 *
 * @param runId   that the first host has chosen.
 * @param hostId  of the sender; that of the first host is the id of the run.
 * @param role    of the sender; empty for the first host.
 * @param name    of the sender, for messages.
 * @param phase   of the sender.
 * @param failure of the sender; empty without one.
 * @param hostIds by their index, publishers first; 0 for a free place. Only those of the first host count.
 * @param counts  of the sender's publishers, and then of its subscribers.
 */
record HostStatus(
    long runId, long hostId, String role, String name, Phase phase, String failure, long[] hostIds, long[] counts)
{
    private static final int MAX_FAILURE_LENGTH = 1_000;

    static long[] counts(final Progress[] publishers, final Progress[] subscribers)
    {
        final int length = Count.ALL.size();
        final long[] counts = new long[2 * length];
        // Backwards, because a later count publishes the earlier ones.
        for (int i = length - 1; i >= 0; i--)
        {
            counts[i] = Count.ALL.get(i).of(publishers, 0);
            counts[length + i] = Count.ALL.get(i).of(subscribers, 0);
        }
        return counts;
    }

    static HostStatus read(final byte[] bytes) throws IOException
    {
        final DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        return new HostStatus(in.readLong(), in.readLong(), in.readUTF(), in.readUTF(), Phase.valueOf(in.readUTF()),
            in.readUTF(), readLongs(in), readLongs(in));
    }

    byte[] toBytes() throws IOException
    {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        final DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(runId);
        out.writeLong(hostId);
        out.writeUTF(role);
        out.writeUTF(name);
        out.writeUTF(phase.name());
        out.writeUTF(failure.substring(0, Math.min(failure.length(), MAX_FAILURE_LENGTH)));
        for (final long[] values : List.of(hostIds, counts))
        {
            out.writeByte(values.length);
            for (final long value : values)
            {
                out.writeLong(value);
            }
        }
        return bytes.toByteArray();
    }

    void copyTo(final Progress publishers, final Progress subscribers)
    {
        for (final Count count : Count.ALL)
        {
            publishers.set(count, counts[count.ordinal()]);
            subscribers.set(count, counts[Count.ALL.size() + count.ordinal()]);
        }
    }

    private static long[] readLongs(final DataInputStream in) throws IOException
    {
        final long[] values = new long[in.readUnsignedByte()];
        for (int i = 0; i < values.length; i++)
        {
            values[i] = in.readLong();
        }
        return values;
    }
}
