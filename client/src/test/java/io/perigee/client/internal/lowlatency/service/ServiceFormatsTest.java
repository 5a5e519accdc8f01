package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.OutgoingMessage;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.protocol.Manifest;
import io.perigee.protocol.ServiceNames;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/** The stored formats of services, and their timers. */
class ServiceFormatsTest
{
    private static final Manifest MANIFEST =
        new Manifest(new Manifest.Mark(1, 2, 3, 4), 5, 6, 7, 8, 9, 10, 11, Manifest.Inputs.UNKNOWN);

    private final Random random = new Random(1);

    @Test
    void shouldKeepTheStoredFormats()
    {
        final OutputBuffer outputs = new OutputBuffer(0, 0);
        final UnsafeBuffer text = new UnsafeBuffer("keybody".getBytes(UTF_8));
        outputs.add(64, "fills", 1, new OutgoingMessage().userFlag(2).tag("t").keys(text, 0, 3).body(text, 3, 4));
        final Progress progress = new Progress();
        progress.begin(7, 9);
        progress.add(64, outputs.lastHash());
        final UnsafeBuffer body = new UnsafeBuffer(new byte[40]);
        progress.end(65).copyPayload(body, 0);

        assertEquals(List.of("07000000000000004100000000000000090000000000000040000000000000001471af65c869bdd5",
            "01000000000000000200000000000000030000000000000004000000" +
            "05000000000000000600000000000000070000000000000008000000090000000a0000000b000000014d4750a5c4e049"),
            Stream.of(body, MANIFEST.encode()).map((it) -> HexFormat.of().formatHex(it.byteArray())).toList());
        assertEquals(3, ServiceNames.snapshotPosition(MANIFEST.encode(), 0, MANIFEST.encode().capacity()));
    }

    /** The hash is that of version 0.5, which has sent the origin too. */
    @Test
    void shouldHashTheOriginOfAForwardedCopyAndNotSendIt()
    {
        final UnsafeBuffer copy = new UnsafeBuffer(new byte[64]);
        final int origin = PropertiesCodec.append(copy, 0, 0, "RELAYED_FROM", "b0:1/orders");
        final int length = PropertiesCodec.append(copy, 0, origin, "desk", "1");
        final OutputBuffer outputs = new OutputBuffer(0, 0);
        outputs.add(64, "fills", 0, new OutgoingMessage().properties(copy, 0, length));
        outputs.add(64, "fills", 0, new OutgoingMessage().property("RELAYED_FROM", "b0:1/orders").tag("t"));

        assertEquals(0x26145A10EE52F8C7L, outputs.lastHash());
        assertEquals(payload(new OutgoingMessage().property("desk", "1")), payload(outputs.message(0)));
        assertEquals(payload(new OutgoingMessage().tag("t")), payload(outputs.message(outputs.next(0))));
    }

    @Test
    void shouldKeepThePropertiesWhenANewTagMovesTheOriginToTheStart()
    {
        final UnsafeBuffer copy = new UnsafeBuffer(new byte[64]);
        int length = PropertiesCodec.append(copy, 0, 0, "TAGS", "old");
        length = PropertiesCodec.append(copy, 0, length, "RELAYED_FROM", "b0:1/orders");
        length = PropertiesCodec.append(copy, 0, length, "desk", "1");

        assertEquals(payload(new OutgoingMessage().property("desk", "1").tag("new")),
            payload(new OutgoingMessage().properties(copy, 0, length).tag("new")));
    }

    @Test
    void shouldRefuseEachChangedBitOfAManifest()
    {
        final int length = MANIFEST.encode().capacity();
        assertEquals(MANIFEST, Manifest.decode(MANIFEST.encode(), 0, length));
        for (int bit = 0; bit < Byte.SIZE * length; bit++)
        {
            final UnsafeBuffer body = MANIFEST.encode();
            assertNull(Manifest.decode(body, 0, bit / Byte.SIZE));
            body.byteArray()[bit / Byte.SIZE] ^= (byte)(1 << bit % Byte.SIZE);
            assertNull(Manifest.decode(body, 0, length));
        }
    }

    @Test
    void shouldReadTheInputsOfAManifest()
    {
        final Manifest moved = new Manifest(MANIFEST.bookmark(), 5, 6, 7, 8, 9, 10, 11, new Manifest.Inputs(3, true,
            List.of(new Manifest.Topic(2, List.of(0, 3), List.of()), new Manifest.Topic(4, List.of(), List.of(-7)))));
        assertEquals(moved, Manifest.decode(moved.encode(), 0, moved.encode().capacity()));
    }

    @Test
    void shouldReadRandomProgressWhollyOrNotAtAll()
    {
        final Progress progress = new Progress();
        for (int i = 0; i < 2_000; i++)
        {
            final UnsafeBuffer body = new UnsafeBuffer(new byte[random.nextInt(200)]);
            random.nextBytes(body.byteArray());
            if (progress.read(body, 0, body.capacity()))
            {
                final UnsafeBuffer copy = new UnsafeBuffer(new byte[body.capacity()]);
                progress.end(progress.throughPosition()).copyPayload(copy, 0);
                assertEquals(0, body.compareTo(copy));
            }
        }
    }

    @Test
    void shouldOrderTimers()
    {
        final Timers timers = new Timers();
        final TreeSet<Long> model = new TreeSet<>(List.of(Timers.NONE));
        for (long timeMs = 0; timeMs < 5_000; timeMs++)
        {
            final long dueMs = timeMs + random.nextInt(300);
            timers.add(dueMs);
            model.add(dueMs);
            assertEquals(model.remove(timeMs), timers.removeDue(timeMs));
            assertEquals(model.first(), timers.nextMs());
        }
    }

    private static String payload(final OutgoingMessage message)
    {
        final byte[] bytes = new byte[(int)message.payloadLength()];
        message.copyPayload(new UnsafeBuffer(bytes), 0);
        return HexFormat.of().formatHex(bytes);
    }
}
