package io.perigee.server;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.journal.JournalContext;
import io.perigee.remoting.protocol.heartbeat.MessageModel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;

import static io.perigee.broker.config.BrokerContext.MAX_MESSAGE_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A broadcasting consumer of version 0.6 has stored its offsets after three of the six messages of a sample. */
@Tag("system")
@Timeout(60)
class StoredOffsetsSystemTest
{
    private static final Path SAMPLE = Path.of("../core/src/test/resources/samples/version-6-alone.zip");
    private static final String DIRECTORY_PROPERTY = "perigee.client.localOffsetStoreDir";

    @TempDir
    private Path directory;

    @AfterEach
    void clearProperty()
    {
        System.clearProperty(DIRECTORY_PROPERTY);
    }

    @Test
    void shouldResumeFromLocalOffsetsOfRelease() throws Exception
    {
        unpackSample();
        System.setProperty(DIRECTORY_PROPERTY, directory.resolve("offsets").toString());
        final BlockingQueue<String> bodies = new LinkedBlockingQueue<>();
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("screens");
        try (PerigeeServer server = PerigeeServer.launch(new PerigeeServerContext()
            .set(PerigeeServerContext.PORT, 0)
            .set(JournalContext.DIRECTORY, directory.resolve("1"))
            .set(JournalContext.SEGMENT_LENGTH, 128 * 1024)
            .set(JournalContext.RETENTION_TIME, 0L)
            .set(MAX_MESSAGE_LENGTH, 32 * 1024)))
        {
            assertTrue(server.awaitReady(Duration.ofSeconds(30)));
            consumer.setNamesrvAddr(server.nameServer());
            consumer.setInstanceName("left");
            consumer.setMessageModel(MessageModel.BROADCASTING);
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            consumer.setConsumeThreadMin(1);
            consumer.setConsumeThreadMax(1);
            consumer.subscribe("checks", "*");
            consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
            {
                messages.forEach((message) -> bodies.add(new String(message.getBody(), StandardCharsets.UTF_8)));
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
            consumer.start();

            assertEquals(
                List.of("order 303", "order 304", "order 305"), List.of(bodies.take(), bodies.take(), bodies.take()));
        }
        finally
        {
            consumer.shutdown();
        }
    }

    private void unpackSample() throws IOException
    {
        try (FileSystem zip = FileSystems.newFileSystem(SAMPLE); Stream<Path> files = Files.walk(zip.getPath("")))
        {
            for (final Path file : files.filter(Files::isRegularFile).toList())
            {
                final Path copy = directory.resolve(file.toString());
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
    }
}
