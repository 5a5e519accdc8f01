package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.config.MasterAccess;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordFormat;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.sim.SimulatedHost;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import static io.perigee.broker.BrokerFixture.SEGMENT_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A lone broker of the next record version takes over a log of this one, and the other way round. */
class RaiseTest
{
    private static final RecordFormat NEXT = RecordFormat.CURRENT.next();
    private static final Path DIRECTORY = Path.of("/data");
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int SEQUENCER_AGENT = 1;
    /** Each term lengthens the record of the members by so many bytes. */
    private static final int TERM_START_LENGTH = 24;

    private RecordFormat format = RecordFormat.CURRENT;
    private Consumer<BrokerContext> role = (ctx) -> {};
    private final BrokerFixture fixture = new BrokerFixture(
        FlushMode.SYNC, (ctx) -> role.accept(ctx.journal(ctx.journal().set(JournalContext.RECORD_FORMAT, format))));

    @Test
    void shouldRaiseOnlyOnce()
    {
        final long termLength = lengthOfRestart();

        format = NEXT;

        assertEquals(termLength + RecordLayout.HEADER_LENGTH, lengthOfRestart());
        assertEquals(termLength, lengthOfRestart());
        assertEquals(NEXT.version(), version());
    }

    @Test
    void shouldRaiseAgainAfterTheRaiseWasCutOff()
    {
        fixture.stop();
        format = NEXT;
        fixture.launch();
        while (!fixture.positions().term().hasBegun())
        {
            fixture.step(SEQUENCER_AGENT);
        }
        final long term = fixture.positions().term().number();

        fixture.broker().endTerm();
        fixture.step(SEQUENCER_AGENT);
        assertEquals(RecordFormat.CURRENT.version(), version());
        fixture.runUntilIdle();

        assertEquals(term + 1, fixture.positions().term().number());
        assertEquals(NEXT.version(), version());
    }

    @Test
    void shouldLetAMasterWaitForRoomForTheRaise()
    {
        final long count = stopWithRoom(0);
        format = NEXT;

        fixture.start();
        fixture.pass(2 * SECOND_NS);

        assertFalse(fixture.broker().isReady());
        assertEquals(List.of(JournalException.Kind.FULL),
            fixture.errors.stream().map((error) -> ((JournalException)error).kind()).toList());

        fixture.storage.capacityBytes(Long.MAX_VALUE);
        fixture.pass(2 * SECOND_NS);
        assertRaisedAfter(count);
    }

    /** A member starts without any room. The records before the raise may still fit. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLetALeaderWaitForRoomForTheRaise(final boolean hasRoomForTerm)
    {
        role = (ctx) ->
        {
            final SimulatedHost host = fixture.network().host("10.0.0.3", 0, () -> {});
            ctx.set(BrokerContext.MEMBERS, "1=10.0.0.1:1").set(BrokerContext.MEMBER_ID, 1).masterAccess(
                new MasterAccess(host.clientTransport(), host.datagramTransport(), List.of(), new SplittableRandom(1)));
        };
        lengthOfRestart();
        final long count = stopWithRoom(hasRoomForTerm ? lengthOfRestart() + TERM_START_LENGTH : 0);

        format = NEXT;
        fixture.start();
        fixture.pass(2 * SECOND_NS);

        assertFalse(fixture.positions().term().hasBegun() && !fixture.positions().term().isFollowing());
        assertEquals(SEGMENT_LENGTH, fixture.positions().append().get());
        assertEquals(List.of(JournalException.Kind.FULL),
            fixture.errors.stream().map((error) -> ((JournalException)error).kind()).toList());

        fixture.storage.capacityBytes(Long.MAX_VALUE);
        fixture.pass(2 * SECOND_NS);
        assertRaisedAfter(count);
    }

    /** After a kill the version is in a record, and after a stop in the snapshot. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRefuseANewerLogAndLeaveItUntouched(final boolean isKilled)
    {
        format = NEXT;
        lengthOfRestart();
        fillUpTo(SEGMENT_LENGTH / 2);
        if (isKilled)
        {
            fixture.storage.kill();
        }
        else
        {
            fixture.stop();
        }
        final Map<Path, ByteBuffer> files = files();

        format = RecordFormat.CURRENT;
        final String refusal = assertThrows(JournalException.class, fixture::start).getMessage();

        assertTrue(refusal.endsWith("the log has records of version " + NEXT.version() +
            ", and this version of Perigee supports " + format.version() + ": start a newer one"), refusal);
        assertEquals(files, files());
    }

    private void assertRaisedAfter(final long messageCount)
    {
        assertEquals(NEXT.version(), version());
        final TestClient producer = TestClient.connected(fixture, Lane.REQUEST);
        producer.send(1, 0, "next");
        assertEquals(messageCount, producer.offsetOfStored());
    }

    /** Leave a full disk, with so much room in the only segment. Returns the number of messages. */
    private long stopWithRoom(final long room)
    {
        final long count = fillUpTo(SEGMENT_LENGTH - room);
        fixture.stop();
        final Path first = DIRECTORY.resolve(DirectoryLayout.COMMIT_LOG).resolve(PositionName.of(0));
        fixture.storage.files().stream().filter((file) -> file.startsWith(first.getParent()) && !file.equals(first))
            .forEach(fixture.storage::lose);
        fixture.storage.capacityBytes(fixture.storage.usedSpaceBytes(DIRECTORY));

        return count;
    }

    private int version()
    {
        return fixture.broker().monitor().recordVersion();
    }

    private long lengthOfRestart()
    {
        final long position = fixture.positions().append().get();
        fixture.stop();
        fixture.start();
        fixture.pass(SECOND_NS);

        return fixture.positions().append().get() - position;
    }

    /** Returns the number of messages. */
    private long fillUpTo(final long endPosition)
    {
        final TestClient producer = TestClient.connected(fixture, Lane.REQUEST);
        long count = 0;
        for (long left; (left = endPosition - fixture.positions().append().get()) > 0; count++)
        {
            producer.send(1, 0, "x".repeat((int)(left > 1024 ? 512 : left) - RecordLayout.HEADER_LENGTH));
            producer.offsetOfStored();
        }

        return count;
    }

    private Map<Path, ByteBuffer> files()
    {
        return fixture.storage.files().stream()
            .collect(Collectors.toMap((file) -> file, (file) -> ByteBuffer.wrap(fixture.storage.content(file))));
    }
}
