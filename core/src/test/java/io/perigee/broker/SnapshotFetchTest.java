package io.perigee.broker;

import com.sun.management.ThreadMXBean;
import io.perigee.broker.config.FlushMode;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.checkpoint.SnapshotWriter;
import io.perigee.protocol.SnapshotFetchEncoder;
import io.perigee.protocol.SnapshotPartDecoder;
import io.perigee.transport.Lane;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A new replica asks for a snapshot that is as long as one with many last values. */
class SnapshotFetchTest
{
    private static final int DELIVERY_AGENT = 3;
    private static final int PREFETCHER_AGENT = 7;
    private static final int LENGTH = 4 * 1024 * 1024 + 5;
    private static final long POSITION = 1L << 40;

    private final BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC);
    private final SnapshotStore snapshots = new SnapshotStore(fixture.storage, Path.of("/data"));
    private final TestClient replica = TestClient.connected(fixture, Lane.DELIVERY);

    @AfterEach
    void close()
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void shouldNotHoldTheSnapshotInTheHeap()
    {
        final byte[] snapshot = write(POSITION);
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        request();
        final long before = threads.getCurrentThreadAllocatedBytes();
        fixture.step(PREFETCHER_AGENT);

        assertTrue(threads.getCurrentThreadAllocatedBytes() - before < LENGTH / 2);
        assertArrayEquals(snapshot, receive());
    }

    @Test
    void shouldCompleteASnapshotThatIsDeletedMeanwhile()
    {
        final byte[] snapshot = write(POSITION);
        request();
        fixture.step(PREFETCHER_AGENT);
        fixture.storage.delete(snapshots.file(POSITION));

        assertArrayEquals(snapshot, receive());
    }

    @Test
    void shouldSendTheOlderSnapshotIfTheNewestIsDamaged()
    {
        final byte[] older = write(POSITION);
        write(2 * POSITION);
        fixture.storage.flipBit(snapshots.file(2 * POSITION), LENGTH, 0);
        request();

        assertArrayEquals(older, receive());
    }

    private byte[] write(final long position)
    {
        final byte[] content = new byte[LENGTH];
        new Random(position).nextBytes(content);
        final SnapshotWriter writer = snapshots.begin(position, 0, 1, 0);
        writer.write(ByteBuffer.wrap(content));
        writer.complete();

        return fixture.storage.content(snapshots.file(position));
    }

    private void request()
    {
        replica.deliver(new SnapshotFetchEncoder().wrapAndApplyHeader(replica.buffer, 0, replica.header)
            .sessionId(replica.sessionId).sequence(replica.nextSequence++)
            .position(0).headerCrc(0).storedLengthBytes(0).encodedLength());
        fixture.step(DELIVERY_AGENT);
    }

    /** The bytes after the identity. */
    private byte[] receive()
    {
        final ByteArrayOutputStream received = new ByteArrayOutputStream();
        final SnapshotPartDecoder part = new SnapshotPartDecoder();
        do
        {
            final MutableDirectBuffer frame = replica.reply();
            assertEquals(SnapshotPartDecoder.TEMPLATE_ID, replica.templateId(frame));
            final byte[] bytes = new byte[part.wrapAndApplyHeader(frame, 0, replica.replyHeader()).bytesLength()];
            part.getBytes(bytes, 0, bytes.length);
            received.writeBytes(bytes);
        }
        while (received.size() < part.totalLengthBytes());

        return Arrays.copyOfRange(received.toByteArray(), part.identityLengthBytes(), received.size());
    }
}
