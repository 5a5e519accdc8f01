package io.perigee.client;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Keeps the deadline of its timer in its state, as the manual advises, and sends whether the time has reached it. */
final class DeadlineService extends CountingService
{
    /** At the last input. */
    long timeMs;

    private long deadlineMs;

    @Override
    public void onTime(final long nowMs, final Outputs out)
    {
        send(out, nowMs >= deadlineMs ? "deadline" : "early");
    }

    @Override
    public void save(final OutputStream state) throws IOException
    {
        super.save(state);
        new DataOutputStream(state).writeLong(deadlineMs);
    }

    @Override
    public void load(final InputStream state) throws IOException
    {
        super.load(state);
        deadlineMs = new DataInputStream(state).readLong();
    }

    @Override
    void apply(final String text, final Outputs out)
    {
        timeMs = out.timeMs();
        deadlineMs = "wake".equals(text) ? timeMs + 3_000 : deadlineMs;
        super.apply(text, out);
    }
}
