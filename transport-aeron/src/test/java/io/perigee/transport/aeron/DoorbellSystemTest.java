package io.perigee.transport.aeron;

import io.perigee.platform.idle.Doorbell;
import io.perigee.transport.ClientLink;
import io.perigee.transport.Lane;
import io.perigee.transport.Link;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A wait that no ring ends outlasts the timeout of the test. */
@Tag("system")
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DoorbellSystemTest
{
    private static final long FOREVER_NS = 60_000_000_000L;

    private final UnsafeBuffer frame = TransportPair.bytes("frame");
    private TransportPair pair;
    private ClientLink link;

    @AfterEach
    void after()
    {
        pair.close();
    }

    @Test
    void shouldRingInBothDirectionsOnlyWhileArmed()
    {
        pair = new TransportPair(ChannelPreference.IPC).launch();
        final Link accepted = connect();
        final Doorbell server = pair.server.doorbell();
        final Doorbell client = pair.client.doorbell();

        assertRings(server, link);
        assertRings(client, accepted);

        write(link);
        assertTrue(server.tryArm());
        assertFalse(server.await(1_000_000), "a frame before the arming has rung");

        while (accepted.offer(frame, 0, frame.capacity(), frame, 0, 0) > 0)
        {
            assertTrue(accepted.isConnected());
        }
        assertFalse(server.tryArm(), "the client does not ring when it makes room");

        link.poll(TransportPair.IGNORE, 100);
        assertFalse(client.tryArm(), "frames flow");

        assertTrue(server.tryArm());
        pair.client.close();
        pair.await("the end of the wire", () -> !server.tryArm());
        pair.await("the end of the link", () ->
        {
            pair.pollServer();
            return server.tryArm();
        });
    }

    @Test
    void shouldPollForAClientWithoutAWire() throws IOException
    {
        pair = new TransportPair(ChannelPreference.IPC).launch();
        assertTrue(pair.server.doorbell().tryArm());
        Files.delete(Path.of(pair.server.driverDirectory(), "doorbell.sock"));

        connect();

        assertFalse(pair.server.doorbell().tryArm());
        assertFalse(pair.client.doorbell().tryArm());
    }

    @Test
    void shouldEndALullWhenAClientConnects()
    {
        pair = new TransportPair(ChannelPreference.IPC);
        pair.serverContext.driver().set(MediaDriverContext.IDLE_STRATEGY, "yield");
        pair.launch();
        connect();
        pair.server.lull().begin();

        pair.connect(Lane.REQUEST);

        pair.await("the end of the lull", () -> !pair.server.lull().isOn());
    }

    @Test
    void shouldRingForADatagram()
    {
        pair = new TransportPair(ChannelPreference.UDP).launch();
        connect();
        final Doorbell server = pair.server.doorbell();
        assertTrue(server.tryArm());

        write(link);

        pair.await("the frame", () ->
        {
            server.await(FOREVER_NS);
            pair.pollServer();
            return 2 == pair.recorder.frames.size();
        });
    }

    @Test
    void shouldRingAClientForADatagram()
    {
        pair = new TransportPair(ChannelPreference.UDP).launch();
        final Link accepted = connect();
        final Doorbell client = pair.client.doorbell();
        assertTrue(client.tryArm());
        assertEquals(0, link.poll(TransportPair.IGNORE, 1));

        write(accepted);
        client.await(FOREVER_NS);

        assertTrue(link.hasUnread());
    }

    private Link connect()
    {
        link = pair.connect(Lane.REQUEST);
        write(link);
        pair.awaitFrames();
        return pair.recorder.opened.get(0);
    }

    /** More often than a socket holds unread rings. */
    private void assertRings(final Doorbell doorbell, final Link writer)
    {
        for (int i = 0; i < 500; i++)
        {
            pair.await("arming", doorbell::tryArm);
            if (0 == i % 2)
            {
                write(writer);
            }
            else
            {
                pair.await("a claim", () -> writer.tryClaim(frame.capacity()) > 0);
                writer.commit();
            }
            assertTrue(doorbell.await(FOREVER_NS));
            doorbell.disarm();
        }
    }

    private void write(final Link writer)
    {
        pair.await("a write", () -> writer.offer(frame, 0, frame.capacity(), frame, 0, 0) > 0);
    }
}
