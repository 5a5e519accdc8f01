package io.perigee.client;

import io.perigee.journal.record.RecordView;
import org.agrona.ExpandableArrayBuffer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.BiConsumer;

/** Answers each input with its number and text, in the topic "fills". Some texts are commands. */
class CountingService implements Service
{
    final ExpandableArrayBuffer body = new ExpandableArrayBuffer();
    int count;
    int callCount;
    int loadCount;
    int paddingLength;
    int saveCount;
    Runnable onSave = () -> {};
    Runnable onLoad = () -> {};

    @Override
    public void onMessage(final RecordView message, final Outputs out)
    {
        count++;
        callCount++;
        apply(ClientFixture.body(message), out);
    }

    @Override
    public void onTime(final long timeMs, final Outputs out)
    {
        send(out, "time");
    }

    @Override
    public void save(final OutputStream state) throws IOException
    {
        saveCount++;
        onSave.run();
        state.write(new byte[paddingLength]);
        new DataOutputStream(state).writeInt(count);
    }

    @Override
    public void load(final InputStream state) throws IOException
    {
        onLoad.run();
        state.skipNBytes(paddingLength);
        count = new DataInputStream(state).readInt();
        loadCount++;
    }

    /** A build that treats one text in another way. */
    static CountingService with(final String special, final BiConsumer<CountingService, Outputs> action)
    {
        return new CountingService()
        {
            @Override
            void apply(final String text, final Outputs out)
            {
                if (special.equals(text))
                {
                    action.accept(this, out);
                }
                else
                {
                    super.apply(text, out);
                }
            }
        };
    }

    void apply(final String text, final Outputs out)
    {
        if ("wake".equals(text))
        {
            out.wakeAt(out.timeMs() + 3_000);
        }
        else if (!"quiet".equals(text))
        {
            send(out, text);
        }
    }

    final void send(final Outputs out, final String text)
    {
        out.send("fills", 0, body, 0, body.putStringWithoutLengthAscii(0, count + text));
    }
}
