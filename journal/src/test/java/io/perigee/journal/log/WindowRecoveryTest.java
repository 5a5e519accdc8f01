package io.perigee.journal.log;

import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.StoragePages;
import org.junit.jupiter.api.Test;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

import static io.perigee.journal.JournalContext.ACCEPT_LOSS_FROM;
import static io.perigee.journal.JournalContext.NEW_LOG_ID;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/**
 * A start after a kill, with the window that the process has left.
 */
class WindowRecoveryTest
{
    private static final int SEGMENT_LENGTH = 64 * 1024;
    private static final int COUNT = 100;
    private static final int PAYLOAD_LENGTH = 300;
    private static final int CRASHES = 10;
    private static final Path WINDOW = LogFixture.DIRECTORY.resolve(DirectoryLayout.WINDOW_FILE);
    private static final Path SEGMENT =
        LogFixture.DIRECTORY.resolve(DirectoryLayout.COMMIT_LOG).resolve(PositionName.of(0));

    private final SimulatedStorageIo storageIo = new SimulatedStorageIo();

    @Test
    void shouldCompleteAcceptedLossAfterKill()
    {
        final LogFixture fixture = open(storageIo);
        fixture.appendMany(0, COUNT / 2, PAYLOAD_LENGTH);
        fixture.force();
        fixture.appendMany(COUNT / 2, COUNT / 2, PAYLOAD_LENGTH);
        final long lost = fixture.positions.get(10);
        storageIo.kill();
        storageIo.flipBit(WINDOW, lost + 100, 1);
        storageIo.flipBit(SEGMENT, lost + 100, 1);
        assertThrows(JournalException.class, () -> open(storageIo));

        assertThrows(IllegalStateException.class, () -> new LogFixture(
            LogFixture.context(killedAtChangeOfWindow(), SEGMENT_LENGTH).set(ACCEPT_LOSS_FROM, lost)));
        storageIo.kill();
        assertEquals(numbers(10), open(storageIo).recovered);
    }

    @Test
    void shouldReplaceUnreadablePagesOfSegment()
    {
        final LogFixture fixture = open(storageIo);
        fixture.appendMany(0, COUNT / 2, PAYLOAD_LENGTH);
        fixture.force();
        fixture.appendMany(COUNT / 2, COUNT / 2, PAYLOAD_LENGTH);
        final int begin = (int)StoragePages.alignUp(fixture.durablePosition);
        final int end = (int)fixture.appender.appendPosition();
        storageIo.kill();
        for (int position = begin; position < end; position += StoragePages.PAGE_LENGTH)
        {
            storageIo.nodeOf(SEGMENT).makeUnreadable(position);
        }
        assertEquals(numbers(COUNT), open(storageIo).recovered);
        storageIo.crash(new SplittableRandom(1));
        assertEquals(numbers(COUNT), open(storageIo).recovered);
    }

    @Test
    void shouldReplaceUnreadableWindow()
    {
        final LogFixture fixture = open(storageIo);
        fixture.appendMany(0, COUNT, PAYLOAD_LENGTH);
        fixture.force();
        fixture.close();
        storageIo.nodeOf(WINDOW).makeUnreadable(SEGMENT_LENGTH);
        final LogFixture next = open(storageIo);
        assertEquals(numbers(COUNT), next.recovered);
        next.append(COUNT, PAYLOAD_LENGTH);
        storageIo.kill();
        assertEquals(numbers(COUNT + 1), open(storageIo).recovered);
    }

    @Test
    void shouldIgnoreWindowOfAnotherLog()
    {
        final SimulatedStorageIo other = new SimulatedStorageIo();
        new LogFixture(LogFixture.context(other, SEGMENT_LENGTH).set(NEW_LOG_ID, 1L)).append(0, PAYLOAD_LENGTH);
        other.kill();
        assertEquals(numbers(1), open(other.copy()).recovered);

        new LogFixture(LogFixture.context(storageIo, SEGMENT_LENGTH).set(NEW_LOG_ID, 2L));
        storageIo.kill();
        storageIo.content(WINDOW, other.content(WINDOW));
        assertEquals(numbers(0), open(storageIo).recovered);
    }

    @Test
    void shouldWarnIfWindowIsMissingAfterKill()
    {
        final LogFixture fixture = open(storageIo);
        fixture.append(0, PAYLOAD_LENGTH);
        fixture.force();
        storageIo.kill();
        final LogFixture next = open(storageIo);
        assertEquals(List.of(), next.log.warnings());
        next.append(1, PAYLOAD_LENGTH);
        storageIo.kill();
        storageIo.delete(WINDOW);
        final LogFixture last = open(storageIo);
        assertEquals(numbers(1), last.recovered);
        assertEquals(List.of(WINDOW + " is missing or cannot be used, though the last process did not stop " +
            "cleanly: records that it had not forced are lost"), last.log.warnings());
        last.close();
        storageIo.delete(WINDOW);
        assertEquals(List.of(), open(storageIo).log.warnings());
    }

    @Test
    void shouldForceDurableRecordsThatOnlyWindowHas()
    {
        final LogFixture fixture = open(storageIo);
        fixture.appendMany(0, COUNT / 2, PAYLOAD_LENGTH);
        fixture.force();
        fixture.appendMany(COUNT / 2, COUNT / 2, PAYLOAD_LENGTH);
        storageIo.kill();
        storageIo.flipBit(SEGMENT, fixture.positions.get(10) + 100, 1);
        assertEquals(numbers(COUNT), open(storageIo).recovered);
        for (int seed = 1; seed <= CRASHES; seed++)
        {
            final SimulatedStorageIo crashed = storageIo.copy();
            crashed.crash(new SplittableRandom(seed));
            assertEquals(numbers(COUNT), open(crashed).recovered);
        }
    }

    @Test
    void shouldRepairDamageInPageThatAppenderContinues()
    {
        final LogFixture fixture = open(storageIo);
        fixture.appendMany(0, COUNT, PAYLOAD_LENGTH);
        fixture.force();
        storageIo.kill();

        final LogFixture next = open(storageIo);
        final long last = next.positions.get(COUNT - 1);
        storageIo.flipBit(SEGMENT, last + 100, 1);
        assertEquals(LogReader.DAMAGED, next.reader.verifiedAt(last));
        storageIo.kill();
        assertEquals(numbers(COUNT), open(storageIo).recovered);
    }

    private StorageIo killedAtChangeOfWindow()
    {
        return (StorageIo)Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[]{StorageIo.class}, (proxy, method, arguments) ->
            {
                if ("open".equals(method.getName()) && WINDOW.equals(arguments[0]))
                {
                    throw new IllegalStateException("killed");
                }
                try
                {
                    return method.invoke(storageIo, arguments);
                }
                catch (final InvocationTargetException ex)
                {
                    throw ex.getCause();
                }
            });
    }

    private static LogFixture open(final StorageIo storageIo)
    {
        return new LogFixture(LogFixture.context(storageIo, SEGMENT_LENGTH));
    }

    private static List<Long> numbers(final int count)
    {
        return LongStream.range(0, count).boxed().collect(Collectors.toList());
    }
}
