package io.perigee.broker.samples;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.Outputs;
import io.perigee.client.Service;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The service of the samples, which adds up the numbers 1, 2, 3 and so on. The first number sets a timer of two hours,
 * and every tenth one a timer that needs a tick. Samples hold its states and outputs, so these must never change.
 */
final class Totals implements Service
{
    /** The name of the service and of its output topic. */
    static final String NAME = "totals";
    /** The topics of the even and of the odd numbers. */
    static final List<String> INPUTS = List.of("even", "odd");

    /** A state of this length takes two chunks. */
    private static final int STATE_LENGTH = 40_000;

    private final List<String> calls = new ArrayList<>();
    private int total;

    static Subscription inputs()
    {
        return new Subscription().topic(INPUTS.get(0)).topic(INPUTS.get(1));
    }

    static int number(final RecordView message)
    {
        return message.buffer().parseIntAscii(message.bodyOffset(), message.bodyLength());
    }

    /** The loads, inputs and timers that this instance has handled, each with the total after it. */
    List<String> calls()
    {
        return calls;
    }

    @Override
    public void onMessage(final RecordView message, final Outputs out)
    {
        final int number = number(message);
        total += number;
        if (1 == number || 0 == number % 10)
        {
            out.wakeAt(out.timeMs() + (1 == number ? TimeUnit.HOURS.toMillis(2) : 1));
        }
        final UnsafeBuffer body = note("sum");
        out.send(NAME, 0, body, 0, body.capacity());
    }

    @Override
    public void onTime(final long timeMs, final Outputs out)
    {
        final UnsafeBuffer body = note("time");
        out.send(NAME, 0,
            new OutgoingMessage().tag("timer").keys(body, 0, 4).userFlag(7).body(body, 0, body.capacity()));
    }

    @Override
    public void save(final OutputStream state) throws IOException
    {
        state.write(ByteBuffer.allocate(STATE_LENGTH).putInt(STATE_LENGTH - Integer.BYTES, total).array());
    }

    @Override
    public void load(final InputStream state) throws IOException
    {
        total = ByteBuffer.wrap(state.readAllBytes()).getInt(STATE_LENGTH - Integer.BYTES);
        note("load");
    }

    private UnsafeBuffer note(final String call)
    {
        final String text = call + "=" + total;
        calls.add(text);
        return new UnsafeBuffer(text.getBytes(StandardCharsets.US_ASCII));
    }
}
