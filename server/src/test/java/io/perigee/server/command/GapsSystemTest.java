package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.JournalContext;
import io.perigee.process.Await;
import io.perigee.protocol.Manifest;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.Servers;
import io.perigee.server.metrics.HttpAnswer;
import io.perigee.server.terminal.ExitCode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** No command succeeds after it has left a message out. */
@Tag("system")
@Timeout(120)
class GapsSystemTest
{
    private static final String READ = "sub orders --until end --raw";

    @TempDir
    private Path directory;
    private PerigeeServer server;

    @BeforeEach
    void start()
    {
        launch();
        run("topics create orders --queues 1").expect(ExitCode.OK);
        for (final String body : List.of("first", "second", "third", "fourth"))
        {
            run("pub orders " + body).expect(ExitCode.OK);
        }
    }

    @AfterEach
    void stop()
    {
        server.close();
    }

    @Test
    void shouldFailIfTheTimeoutComesBeforeTheEnd()
    {
        for (final String options : List.of("", " --group risk", " --log-order"))
        {
            final String err = run(READ + " --timeout 1ms" + options).expect(ExitCode.PARTIAL).err();
            assertTrue(err.contains("before the end of --until"), err);
            assertEquals(4, run(READ + " --timeout 60s" + options).expect(ExitCode.OK).lines().size());
        }
    }

    @Test
    void shouldFailAtDamageUntilTheGroupSkipsIt() throws Exception
    {
        damage("second", "third");
        final String data = directory.resolve("data").toString();
        Commands.run("journal", "verify", data).expect(ExitCode.FAILED);
        Commands.run("journal", "verify", data, "--quick").expect(ExitCode.OK);
        launch();
        assertEquals(List.of("first", "fourth"), run(READ).expect(ExitCode.PARTIAL).lines());
        assertEquals(List.of("first", "fourth"), run(READ + " --skip-gaps").expect(ExitCode.OK).lines());

        final Commands.Result waiting = run("sub orders --raw --group risk --timeout 3s").expect(ExitCode.PARTIAL);
        assertEquals(List.of("first"), waiting.lines());
        assertTrue(waiting.err().contains("perigee groups skip risk --topic orders"), waiting.err());
        assertTrue(run("groups describe risk").out().contains("PG-2120"));
        assertTrue(HttpAnswer.get(server.httpAddress(), "/metrics").text()
            .contains("group=\"risk\",topic=\"orders\",queue=\"0\",cause=\"damage\"} 1"));
        assertEquals(List.of(), run(READ + " --group risk").expect(ExitCode.PARTIAL).lines());

        run("groups skip risk --topic orders").expect(ExitCode.OK);
        assertTrue(run("groups skip risk --topic orders").expect(ExitCode.OK).out().contains("at no gap"));
        assertEquals(List.of("fourth"), run(READ + " --group risk").expect(ExitCode.OK).lines());
    }

    @Test
    void shouldShowTheMessagesThatTheLagOfAStoppedGroupLeavesOut()
    {
        run(READ + " --group risk").expect(ExitCode.OK);
        run("pub orders fifth").expect(ExitCode.OK);
        run("topics create filler --queues 1").expect(ExitCode.OK);
        assertFalse(run("groups").out().contains("EXPIRED"));
        Await.until(() ->
        {
            fill();
            run("broker trim b0 --keep 1m");
            return run("groups").out().contains("EXPIRED");
        });

        final String report = run("groups describe risk").expect(ExitCode.OK).out();
        assertTrue(report.contains("removed 1 message of 'orders'"), report);
        assertTrue(report.contains("perigee groups skip risk --topic orders"), report);
        run("groups skip risk --topic orders").expect(ExitCode.OK);
        assertFalse(run("groups describe risk").out().contains("removed"));

        try (PerigeeServer added = Servers.launch(Servers.context(directory.resolve("added"))
            .set(BrokerContext.NAME, "b1").set(PerigeeServerContext.NAMESERVERS, server.nameServer())
            .set(PerigeeServerContext.BROKER_PORT, 0).topic("orders", 1)))
        {
            Await.until(() -> ExitCode.OK == run("pub orders sixth --broker b1").exitCode());
            assertTrue(Commands.runAt(added.nameServer(), "groups", "describe", "risk").out()
                .contains("b1: group 'risk' has no offsets in 'orders' here, so its lag does not count 1 "));
        }
    }

    @Test
    void shouldContinueAServicePastADamagedInput() throws Exception
    {
        assertEquals(List.of(0L, 1L, 2L, 3L), OffsetService.runUntil(server.nameServer(), 4));
        damage("second");
        launch();

        final String command = "groups skip offsets%instances --topic offsets%progress";
        final String error =
            assertThrows(PerigeeException.class, () -> OffsetService.runUntil(server.nameServer(), 4)).getMessage();
        assertTrue(error.contains("'perigee " + command + "'"), error);
        assertTrue(run(command).expect(ExitCode.OK).out().contains("start it now"));
        assertEquals(List.of(0L, 2L, 3L), OffsetService.runUntil(server.nameServer(), 3));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFailASkipThatCannotPassTheGapsOfASnapshot(final boolean isOfOldVersion)
    {
        OffsetService.runUntil(server.nameServer(), 4);
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(server.nameServer()));
            Admin admin = client.admin();
            Publisher publisher = client.addIdempotentPublisher("offsets%progress", "b0", 1))
        {
            final byte[] stored =
                admin.messageAt(admin.searchOffset("offsets%progress", 1, 0).position()).body();
            final Manifest old = Manifest.decode(new UnsafeBuffer(stored), 0, stored.length);
            final UnsafeBuffer body = new Manifest(old.bookmark(), old.progressEnd(), old.firstChunk(), old.lastChunk(),
                old.id(), old.length(), old.crc() + (isOfOldVersion ? 0 : 1), old.topicsHash(),
                isOfOldVersion ? Manifest.Inputs.UNKNOWN : old.inputs()).encode();
            publisher.awaitConnected(Admin.TIMEOUT_DEFAULT);
            final OutgoingMessage manifest = new OutgoingMessage().queueId(1).body(body, 0, body.capacity());
            Await.until(() -> publisher.poll() >= 0 && publisher.offer(manifest) > 0);
        }

        assertSkipFails(isOfOldVersion ? "version 0.6" : "damaged");
    }

    @Test
    @Tag("long")
    void shouldFailASkipAtADamagedManifest() throws Exception
    {
        OffsetService.runUntil(server.nameServer(), 4);
        damage("\1MGP");
        launch();

        assertSkipFails("damaged");
    }

    private void assertSkipFails(final String cause)
    {
        final Commands.Result skip = run("groups skip offsets%instances --topic offsets%progress");
        assertNotEquals(ExitCode.OK, skip.exitCode(), skip.out());
        assertTrue(
            skip.err().contains(cause) && skip.err().contains("perigee topics delete offsets%progress"), skip.err());
    }

    @Test
    void shouldEndTheWaitOfAMemberThatHasSoughtBack() throws Exception
    {
        run(READ + " --group risk").expect(ExitCode.OK);
        damage("second");
        launch();
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(server.nameServer()));
            Subscriber member = client.addSubscriber(new Subscription().topic("orders").group("risk")))
        {
            final List<Long> offsets = new ArrayList<>();
            final MessageHandler handler = (message) -> offsets.add(message.queueOffset());
            member.awaitConnected(Duration.ofSeconds(30));
            Await.until(() -> member.poll(handler, 10) >= 0 && 4 == member.nextOffset(member.topicId("orders"), 0));
            member.seek(member.topicId("orders"), 0, 1);
            Await.until(() -> member.poll(handler, 10) >= 0 && run("groups describe risk").out().contains("PG-2120"));

            final CompletableFuture<Commands.Result> skip =
                CompletableFuture.supplyAsync(() -> run("groups skip risk --topic orders"));
            Await.until(() -> member.poll(handler, 10) >= 0 && skip.isDone());
            assertFalse(skip.join().expect(ExitCode.OK).out().contains("at no gap"));
            Await.until(() -> member.poll(handler, 10) >= 0 && offsets.size() > 1);
            assertEquals(List.of(2L, 3L), offsets);
        }
    }

    @Test
    void shouldCommitOnlyWhatThePipeHasTaken() throws Exception
    {
        final Process sub = new ProcessBuilder(
            ChildCommand.java(List.of(), (READ + " --group risk -n " + server.nameServer()).split(" ")))
            .redirectError(directory.resolve("err").toFile()).start();
        try
        {
            try (InputStream out = sub.getInputStream())
            {
                assertEquals("first\n", new String(out.readNBytes(6), StandardCharsets.US_ASCII));
                Await.until(() -> isFilled(out));
            }
            assertEquals(ExitCode.PARTIAL, sub.waitFor());
        }
        finally
        {
            sub.destroyForcibly();
        }
        assertEquals(List.of("second", "third", "fourth"), run(READ + " --group risk").expect(ExitCode.OK).lines());
    }

    private static boolean isFilled(final InputStream pipe)
    {
        return assertDoesNotThrow(pipe::available) > 0;
    }

    /** Stops the broker after the messages have left its tail window and its last checkpoint. */
    private void damage(final String... bodies) throws IOException
    {
        run("topics create filler --queues 1").expect(ExitCode.OK);
        fill();
        server.close();
        final Path segment = directory.resolve("data/commitlog/" + "0".repeat(20));
        final String content = Files.readString(segment, StandardCharsets.ISO_8859_1);
        try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE))
        {
            for (final String body : bodies)
            {
                channel.write(ByteBuffer.wrap(new byte[]{'?'}), content.indexOf(body));
            }
        }
    }

    private void fill()
    {
        Commands.runWithInput(("x".repeat(100_000) + "\n").repeat(50),
            "pub", "filler", "--lines", "-", "--quiet", "-n", server.nameServer()).expect(ExitCode.OK);
    }

    private void launch()
    {
        server = Servers.launch(Servers.context(directory.resolve("data")).set(JournalContext.SEGMENT_LENGTH, 1 << 20)
            .set(BrokerContext.MAX_MESSAGE_LENGTH, 256 << 10).set(BrokerContext.CHECKPOINT_LENGTH, 1L << 20));
    }

    private Commands.Result run(final String line)
    {
        return Commands.runAt(server.nameServer(), line.split(" "));
    }
}
