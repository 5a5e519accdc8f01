package io.perigee.server.command;

import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogAppender;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.ShutdownSignal;
import io.perigee.server.terminal.Terminal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import static io.perigee.journal.JournalContext.DIRECTORY;
import static io.perigee.journal.JournalContext.MAX_PAYLOAD_LENGTH;
import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class JournalCommandTest
{
    private static final int RECORDS = 20;
    private static final int RECORD_LENGTH = RecordLayout.maxRecordLength(5);

    @TempDir
    private Path directory;
    private Path data;

    @BeforeEach
    void write()
    {
        data = directory.resolve("data");
        final JournalContext context =
            new JournalContext()
                .set(DIRECTORY, data).set(SEGMENT_LENGTH, 64 * 1024).set(MAX_PAYLOAD_LENGTH, 1024);
        try (CommitLog log = CommitLog.open(context, (verifiedFrom, minPosition, endPosition) -> endPosition))
        {
            final LogAppender appender = log.appender();
            appender.term(1);
            for (int i = 0; i < RECORDS; i++)
            {
                final int offset = appender.claim(RecordLayout.EXTENSION_LENGTH + 5);
                appender.header().type(RecordType.MESSAGE)
                    .termAndTopic(1, 0)
                    .queueOffset(i)
                    .tagHashAndUserFlag(0, 3)
                    .extension(1, i, 2, 4, 0);
                appender.buffer().putStringWithoutLengthAscii(
                    offset + RecordLayout.HEADER_LENGTH + RecordLayout.EXTENSION_LENGTH, "abc\u0007e");
                appender.publish(appender.appendPosition());
            }
        }
    }

    @Test
    void shouldVerifyWholeDirectory()
    {
        final Commands.Result result = Commands.run("journal", "verify", data.toString(), "--deep").expect(ExitCode.OK);
        assertTrue(result.out().contains(data + " is whole: "), result.out());
        assertTrue(result.out().contains("log from 0 to " + RECORDS * RECORD_LENGTH + ", checked from 0 on: " +
            RECORDS + " records"), result.out());
    }

    @Test
    void shouldPrintDefect() throws IOException
    {
        damage(7 * RECORD_LENGTH + RecordLayout.HEADER_LENGTH);

        final Commands.Result result = Commands.run("journal", "verify", data.toString(), "--deep");
        assertEquals(ExitCode.FAILED, result.exitCode());
        assertTrue(result.lines().get(1).startsWith("commitlog/00000000000000000000       728    104  " +
            "the record has a wrong checksum"), result.out());
        assertTrue(result.out().contains(" has 1 defect: "), result.out());

        final String json = Commands.run("journal", "verify", data.toString(), "--deep", "-o", "json").out();
        assertTrue(json.contains("\"whole\":false,\"complete\":true"), json);
        assertTrue(json.contains("\"defects\":[{\"file\":\"commitlog/00000000000000000000\",\"position\":728," +
            "\"bytes\":104,\"reason\":\"the record has a wrong checksum"), json);
    }

    @Test
    void shouldListFiles()
    {
        final Commands.Result result = Commands.run("journal", "ls", data.toString());
        assertEquals(ExitCode.OK, result.exitCode());
        assertTrue(
            result.lines().contains("commitlog/00000000000000000000  segment      64 KiB          0"), result.out());
        final String json = Commands.run("journal", "ls", data.toString(), "-o", "json").out();
        assertTrue(json.contains("{\"file\":\"commitlog/00000000000000000000\",\"kind\":\"segment\",\"bytes\":65536," +
            "\"position\":0}"), json);
    }

    @Test
    void shouldPrintRecord()
    {
        final String at = String.valueOf(3 * RECORD_LENGTH);
        final Commands.Result result = Commands.run("journal", "dump", data.toString(), "--at", at, "--hex");
        assertEquals(ExitCode.OK, result.exitCode(), result.err());
        assertTrue(result.lines().contains("queueOffset       3"), result.out());
        assertTrue(result.lines().containsAll(List.of("flags             19", "producerEpoch     2",
            "userFlag          3", "reconsumeCount    4")), result.out());
        assertTrue(result.lines().contains("body              abc\\x07e"), result.out());
        assertTrue(result.out().contains(" 61 62 63 07 65 00 00 00"), result.out());

        final String json = Commands.run("journal", "dump", data.toString(), "--at", at, "-o", "json").out();
        assertTrue(json.contains("\"valid\":true,\"type\":\"message\",\"length\":104,"), json);
        assertTrue(json.contains("\"flags\":19,"), json);
        assertTrue(json.contains("\"producerEpoch\":2,\"tagHash\":0,\"userFlag\":3,\"reconsumeCount\":4,"), json);
        assertTrue(json.contains("\"body\":\"abc\\u0007e\"}"), json);
        assertFalse(json.contains("\"hex\""), json);
    }

    @Test
    void shouldExplainPositionWithoutRecord()
    {
        final Commands.Result inside = Commands.run("journal", "dump", data.toString(), "--at", "152");
        assertEquals(ExitCode.FAILED, inside.exitCode());
        assertTrue(inside.out().contains("a valid record starts at 104 and contains this position"), inside.out());
    }

    @Test
    void shouldRejectPositionOutsideOfLog() throws IOException
    {
        final long end = Files.list(data.resolve("commitlog")).count() * 64 * 1024;
        for (final String at : new String[]{String.valueOf(end), "99999999", "-1"})
        {
            final Commands.Result result = Commands.run("journal", "dump", data.toString(), "--at", at);
            assertEquals(ExitCode.USAGE, result.exitCode());
            assertTrue(result.err().startsWith("error PG-0003: position " + at + " lies outside of the log, whose " +
                "segments reach from 0 to " + end), result.err());
            assertTrue(result.err().contains("See 'perigee journal dump --help'."), result.err());
        }
    }

    @Test
    void shouldCopyAndVerify() throws IOException
    {
        final Path copy = directory.resolve("copy");
        final Commands.Result result = Commands.run("journal", "backup", data.toString(), copy.toString());
        assertEquals(ExitCode.OK, result.exitCode(), result.err());
        assertTrue(result.out().contains(copy + " is whole: "), result.out());
        assertEquals(ExitCode.OK, Commands.run("journal", "verify", copy.toString(), "--deep").exitCode());

        final Commands.Result again = Commands.run("journal", "backup", data.toString(), copy.toString());
        assertEquals(ExitCode.FAILED, again.exitCode());
        assertTrue(again.err().startsWith("error PG-3005: " + copy + " is not empty"), again.err());
    }

    @Test
    void shouldRequireDataDirectory() throws IOException
    {
        for (final String verb : new String[]{"verify", "ls"})
        {
            final Commands.Result result = Commands.run("journal", verb, directory.toString());
            assertEquals(ExitCode.USAGE, result.exitCode());
            assertTrue(result.err().startsWith(
                "error PG-0004: " + directory + " is not a data directory: there is no log in it"), result.err());
        }
        final Commands.Result nothing = Commands.run("journal");
        assertEquals(ExitCode.USAGE, nothing.exitCode());
        assertTrue(nothing.err().startsWith("error PG-0003: a verb is missing: "), nothing.err());
        assertEquals(1, Files.list(directory).count(), "nothing may be created");
    }

    @Test
    void shouldEndWhenInterrupted()
    {
        final ShutdownSignal shutdownSignal = new ShutdownSignal();
        shutdownSignal.request();
        final Terminal terminal = new Terminal(System.in, System.out, System.err, shutdownSignal);
        final InspectionProgress progress = new InspectionProgress(terminal, "verified");
        assertFalse(progress.onProgress(0, 1000));
    }

    @Test
    void shouldMarkInterruptedCopy()
    {
        final Path copy = directory.resolve("copy");
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final ShutdownSignal shutdownSignal = new ShutdownSignal();
        shutdownSignal.request();
        final Terminal terminal = new Terminal(System.in, new PrintStream(out), System.err, shutdownSignal);
        assertEquals(ExitCode.INTERRUPTED,
            PerigeeCommand.execute(terminal, "journal", "backup", data.toString(), copy.toString()));
        assertEquals(copy + " was not finished: delete it and copy again" + System.lineSeparator(), out.toString());
        assertTrue(Files.exists(copy.resolve("unfinished-backup")));
    }

    private void damage(final long position) throws IOException
    {
        // It still has all records.
        Files.delete(data.resolve("window"));
        final Path segment = data.resolve("commitlog/00000000000000000000");
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw"))
        {
            file.seek(position);
            final int value = file.read();
            file.seek(position);
            file.write(value ^ 1);
        }
    }
}
