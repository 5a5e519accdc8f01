package io.perigee.broker;

import io.perigee.broker.config.FlushMode;
import io.perigee.journal.storage.FileStorageIo;
import io.perigee.pipeline.ThreadingMode;
import org.agrona.concurrent.AgentRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static io.perigee.broker.config.BrokerContext.THREADING;
import static io.perigee.broker.config.BrokerContext.THREAD_FACTORY;
import static io.perigee.journal.JournalContext.DIRECTORY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BrokerCloseTest
{
    private final List<Thread> threads = new ArrayList<>();
    private final List<AgentRunner> runners = new ArrayList<>();
    private final List<String> interruptedNames = new ArrayList<>();

    @Test
    @Timeout(60)
    void shouldWaitForItsThreadsAlsoInAnInterruptedOne(@TempDir final Path directory)
    {
        final BrokerFixture fixture = launch(directory);
        assertFalse(threads.isEmpty());
        // A close does not wait for a thread that has not begun, which then ends without running its agent.
        while (runners.stream().anyMatch((runner) -> null == runner.thread()))
        {
            Thread.yield();
        }

        Thread.currentThread().interrupt();
        fixture.close();

        assertTrue(Thread.interrupted(), "the caller is to know that it was interrupted");
        assertEquals(List.of(), threads.stream().filter(Thread::isAlive).toList());
        assertEquals(List.of(), fixture.errors);
    }

    /** A close interrupts a thread for which it has waited in vain. */
    @Test
    @Timeout(60)
    void shouldNotWaitForTheRestOfTheFilterThread(@TempDir final Path directory)
    {
        final BrokerFixture fixture = launch(directory);
        while (threads.stream().noneMatch(
            (thread) -> "perigee-filter".equals(thread.getName()) && Thread.State.TIMED_WAITING == thread.getState()))
        {
            Thread.yield();
        }

        fixture.close();

        assertEquals(List.of(), interruptedNames);
    }

    private BrokerFixture launch(final Path directory)
    {
        return new BrokerFixture(FlushMode.SYNC, (ctx) ->
        {
            ctx.journal().set(DIRECTORY, directory.resolve("data")).storageIo(new FileStorageIo());
            ctx.set(THREADING, ThreadingMode.SHARED).set(THREAD_FACTORY, this::newThread).nanoClock(System::nanoTime);
        });
    }

    private Thread newThread(final Runnable runnable)
    {
        final Thread thread = new Thread(runnable)
        {
            @Override
            public void interrupt()
            {
                interruptedNames.add(getName());
                super.interrupt();
            }
        };
        threads.add(thread);
        runners.add((AgentRunner)runnable);
        return thread;
    }
}
