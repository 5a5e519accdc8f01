package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.internal.shared.WindowCopies;
import io.perigee.journal.record.RecordHeaderEncoder;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.WindowLayout;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** Another program truncates the mapped file, as {@code cp} does. The rounds let the JVM compile the reader. */
@EnabledOnOs(OS.LINUX)
class TruncatedWindowTest
{
    private static final int LENGTH = 128 * 1024;
    private static final int SHORT_RECORD = 128;
    private static final int LONG_RECORD = 48 * 1024;
    private static final long EPOCH = 7;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 200_000})
    void shouldLoseWindowWhileWaiting(final int rounds) throws IOException
    {
        assertLost(rounds, (reader) -> reader.seek(SHORT_RECORD + LONG_RECORD), WindowReader::record);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 200_000})
    void shouldLoseWindowBeforeRecord(final int rounds) throws IOException
    {
        assertLost(rounds, (reader) -> reader.seek(0), WindowReader::record);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 50_000})
    void shouldLoseWindowWithinLongRecord(final int rounds) throws IOException
    {
        final Consumer<WindowReader> findLongRecord =
            (reader) ->
            {
                reader.seek(0);
                reader.record();
                reader.pass(SHORT_RECORD);
            };
        assertLost(rounds, findLongRecord, (reader) -> reader.whole(SHORT_RECORD, LONG_RECORD));
    }

    private void assertLost(
        final int rounds, final Consumer<WindowReader> prepare, final ToIntFunction<WindowReader> read)
        throws IOException
    {
        final Path file = directory.resolve("window");
        final MappedByteBuffer mapped = IoUtil.mapNewFile(file.toFile(), LENGTH + WindowLayout.HEADER_LENGTH);
        final WindowReader reader =
            new WindowReader(withRecords(new UnsafeBuffer(mapped)), LENGTH, EPOCH, new WindowCopies());
        for (int i = 0; i < rounds; i++)
        {
            prepare.accept(reader);
            read.applyAsInt(reader);
        }
        prepare.accept(reader);

        Files.write(file, new byte[0]);

        assertEquals(WindowReader.LOST, read.applyAsInt(reader));
        assertFalse(reader.hasEpoch());
        // A fault that is still pending would be thrown here.
        System.gc();
        reader.close();
        IoUtil.unmap(mapped);
    }

    private static UnsafeBuffer withRecords(final UnsafeBuffer window)
    {
        final RecordHeaderEncoder header = new RecordHeaderEncoder();
        header.wrap(window);
        header.moveTo(0, 0, 0);
        header.type(RecordType.MESSAGE).termAndTopic(1, 1).queueOffset(0).publish(SHORT_RECORD, 0, 0);
        header.moveTo(SHORT_RECORD, 0, 0);
        header.type(RecordType.MESSAGE).termAndTopic(1, 1).queueOffset(1).publish(LONG_RECORD, 0, 0);
        window.putLong(LENGTH + WindowLayout.EPOCH_OFFSET, EPOCH);
        window.putLong(LENGTH + WindowLayout.VISIBLE_OFFSET, SHORT_RECORD + LONG_RECORD);
        return window;
    }
}
