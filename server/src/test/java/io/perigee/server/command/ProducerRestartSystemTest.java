package io.perigee.server.command;

import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendCallback;
import io.perigee.client.producer.SendResult;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.server.NameServerProcess;
import io.perigee.server.Servers;
import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * A producer goes on sending while its broker is killed and started again.
 */
@Tag("system")
@Timeout(120)
class ProducerRestartSystemTest
{
    private static final String TOPIC = "orders";
    private static final int COUNT = 6_000;
    private static final int KILLS = 2;
    private static final int IN_FLIGHT = 500;
    private static final long SEND_TIMEOUT_MS = 60_000;

    @TempDir
    private Path directory;
    private final NameServerProcess nameServer = Servers.nameServer();
    private final DefaultMQProducer producer = new DefaultMQProducer("producers");
    private final Semaphore room = new Semaphore(IN_FLIGHT);
    private final Map<Integer, Long> offsets = new ConcurrentSkipListMap<>();
    private final List<Throwable> failures = Collections.synchronizedList(new ArrayList<>());
    private ChildCommand broker;

    @AfterEach
    void close()
    {
        producer.shutdown();
        broker.close();
        nameServer.close();
    }

    @Test
    @Tag("long")
    void shouldStoreEachMessageOnceAndInOrder() throws Exception
    {
        startBroker();
        producer.setNamesrvAddr(nameServer.address());
        producer.start();
        producer.createTopic("", TOPIC, 1, 0, null);
        final MessageQueue queue = producer.fetchPublishMessageQueues(TOPIC).get(0);
        final List<String> sent = new ArrayList<>();
        for (int i = 0; i < COUNT; i++)
        {
            if (0 == (i + 1) % (COUNT / (KILLS + 1)) && i < COUNT - 1)
            {
                // Some of the last sends are stored without an answer, and some are lost on their way.
                broker.close();
                startBroker();
            }
            room.acquire();
            sent.add("message " + i);
            producer.send(
                new Message(TOPIC, sent.get(i).getBytes()), queue, new Offset(i), SEND_TIMEOUT_MS);
        }
        room.acquire(IN_FLIGHT);

        assertEquals(List.of(), failures);
        for (int i = 0; i < COUNT; i++)
        {
            assertEquals(i, offsets.get(i));
        }
        final Commands.Result read =
            Commands.run("sub", TOPIC, "--until", "end", "--raw", "--nameserver", nameServer.address());
        assertEquals(ExitCode.OK, read.exitCode(), read.err());
        assertEquals(sent, read.lines());
    }

    @Test
    @Tag("long")
    void shouldReplayWithoutAGapThroughARestart() throws Exception
    {
        startBroker();
        producer.setNamesrvAddr(nameServer.address());
        producer.start();
        producer.createTopic("", TOPIC, 1, 0, null);
        producer.createTopic("", "copies", 1, 0, null);
        final List<String> sent = IntStream.range(0, 300).mapToObj(Integer::toString).toList();
        for (final String body : sent)
        {
            producer.send(new Message(TOPIC, body.getBytes()));
        }

        final CompletableFuture<Commands.Result> replay = CompletableFuture.supplyAsync(() ->
            Commands.run("replay", TOPIC, "--to", "copies", "--speed", "0.2x", "--nameserver", nameServer.address()));
        Commands.run("sub", "copies", "--from", "earliest", "--count", "1", "--nameserver", nameServer.address());
        broker.close();
        startBroker();

        assertEquals(ExitCode.OK, replay.get().exitCode(), replay.get().err());
        assertEquals(sent,
            Commands.run("sub", "copies", "--until", "end", "--raw", "--nameserver", nameServer.address()).lines());
    }

    private void startBroker()
    {
        broker = ChildCommand.broker(directory, List.of(), nameServer.address(), "b1");
    }

    /** Notes the result of a send. */
    private final class Offset implements SendCallback
    {
        private final int number;

        private Offset(final int number)
        {
            this.number = number;
        }

        @Override
        public void onSuccess(final SendResult result)
        {
            offsets.put(number, result.getQueueOffset());
            room.release();
        }

        @Override
        public void onException(final Throwable failure)
        {
            failures.add(failure);
            room.release();
        }
    }
}
