package io.perigee.server.command;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.MessageExt;
import io.perigee.journal.JournalContext;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.process.Await;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.Servers;
import io.perigee.server.terminal.ExitCode;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import static io.perigee.broker.config.BrokerContext.IDLE_STRATEGY;
import static io.perigee.server.PerigeeServerContext.PORT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A running consumer whose broker gets another log must not miss messages of it.
 */
@Tag("system")
@Timeout(120)
class LogChangeSystemTest
{
    private static final String TOPIC = "orders";
    private static final String GROUP = "risk";
    private static final int SEGMENT_LENGTH = 8 * 1024 * 1024;

    @TempDir
    private Path directory;
    private final Set<String> received = Collections.newSetFromMap(new ConcurrentHashMap<>());
    private Path data;
    private PerigeeServer server;
    private DefaultMQPushConsumer consumer;

    @BeforeEach
    void setUp()
    {
        data = directory.resolve("data");
        server = launch(0);
    }

    @AfterEach
    void tearDown()
    {
        if (null != consumer)
        {
            consumer.shutdown();
        }
        server.close();
    }

    @Test
    void shouldContinueAfterRestore() throws MQClientException
    {
        createTopic();
        publish("first", 1_000);
        run("journal", "backup", data.toString(), directory.resolve("copy").toString());
        restart(() -> {});
        publish("lost", 1_000);
        consume(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        await(Set.of("first", "lost"), 1_000);

        // The consumer stores its offsets every few seconds; the restart must follow that.
        awaitCommitted(2_000);
        restart(() ->
        {
            IoUtil.delete(data.toFile(), false);
            assertTrue(directory.resolve("copy").toFile().renameTo(data.toFile()));
        });
        publish("new", 1_500);
        await(Set.of("new"), 1_500);
        awaitCommitted(2_500);
    }

    /** A copy made by another tool has no mark. */
    @Test
    void shouldContinueAfterRestoreOfPlainCopy() throws MQClientException
    {
        final Path copy = directory.resolve("copy");
        createTopic();
        publish("first", 1_000);
        restart(() -> copy(data, copy));
        publish("lost", 1_000);
        consume(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        await(Set.of("first", "lost"), 1_000);
        awaitCommitted(2_000);
        final long startedBeforeMs = System.currentTimeMillis();
        restart(() ->
        {
            IoUtil.delete(data.toFile(), false);
            copy(copy, data);
            // Terms are seconds of the clock, and the term of a second start within one second is ahead of it.
            Await.until(() -> System.currentTimeMillis() - startedBeforeMs >= 2_000);
        });
        publish("new", 1_500);
        await(Set.of("new"), 1_500);
        awaitCommitted(2_500);
    }

    @Test
    void shouldContinueWithNewDataDirectory() throws MQClientException
    {
        createTopic();
        consume(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        publish("old", 2_000);
        await(Set.of("old"), 2_000);
        restart(() -> IoUtil.delete(data.toFile(), false));
        createTopic();
        publish("new", 5_000);
        await(Set.of("new"), 5_000);
        awaitCommitted(5_000);
    }

    @Test
    void shouldReadLaterTopicFromFirstMessage() throws MQClientException
    {
        consume(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        createTopic();
        publish("new", 20);
        await(Set.of("new"), 20);
    }

    @Test
    void shouldConsumeAgainAfterReset() throws MQClientException
    {
        createTopic();
        publish("old", 500);
        consume(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        await(Set.of("old"), 500);
        awaitCommitted(500);
        received.clear();
        final Commands.Result result = run(
            "groups", "reset-offset", GROUP, "--topic", TOPIC, "--to", "100", "-n", server.nameServer());
        assertTrue(result.out().contains("100"), result.out());
        await(Set.of("old"), 400);
        awaitCommitted(500);
        assertEquals(400, received.size());
    }

    private void consume(final ConsumeFromWhere where) throws MQClientException
    {
        consumer = new DefaultMQPushConsumer(GROUP);
        consumer.setNamesrvAddr(server.nameServer());
        consumer.setPersistConsumerOffsetInterval(100);
        consumer.subscribe(TOPIC, "*");
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            for (final MessageExt message : messages)
            {
                received.add(new String(message.getBody()));
            }
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.setConsumeFromWhere(where);
        consumer.start();
    }

    private void createTopic()
    {
        run("topics", "create", TOPIC, "--queues", "1", "-n", server.nameServer());
    }

    private void publish(final String prefix, final int count)
    {
        final StringBuilder lines = new StringBuilder();
        for (int i = 0; i < count; i++)
        {
            lines.append(prefix).append(' ').append(i).append('\n');
        }
        Commands.runWithInput(
            lines.toString(), "pub", TOPIC, "--lines", "-", "--quiet", "-n", server.nameServer()).expect(ExitCode.OK);
    }

    /** Waits for this many messages of each kind. */
    private void await(final Set<String> prefixes, final int count)
    {
        for (final String prefix : prefixes)
        {
            Await.until(() ->
                new HashSet<>(received).stream().filter((body) -> body.startsWith(prefix)).count() >= count);
        }
    }

    private void awaitCommitted(final int queueOffset)
    {
        Await.until(() -> run("topics", "describe", TOPIC, "--group", GROUP, "-o", "json", "-n", server.nameServer())
            .out().contains("\"committedOffset\":" + queueOffset + ","));
    }

    private static void copy(final Path from, final Path to)
    {
        try (Stream<Path> paths = Files.walk(from))
        {
            for (final Path path : paths.toList())
            {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private void restart(final Runnable change)
    {
        final int port = Integer.parseInt(server.nameServer().substring(server.nameServer().lastIndexOf(':') + 1));
        server.close();
        change.run();
        server = launch(port);
    }

    private PerigeeServer launch(final int port)
    {
        return Servers.launch(new PerigeeServerContext()
            .set(JournalContext.DIRECTORY, data)
            .set(PORT, port)
            .set(JournalContext.SEGMENT_LENGTH, SEGMENT_LENGTH)
            .set(IDLE_STRATEGY, IdleStrategyKind.BACKOFF));
    }

    private static Commands.Result run(final String... args)
    {
        return Commands.run(args).expect(ExitCode.OK);
    }
}
