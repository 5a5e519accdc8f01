package io.perigee.platform.thread;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.lang.reflect.Constructor;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class SharedThreadTest
{
    private static final int MAX_COLLECTIONS = 50;

    private final CompletableFuture<Thread> created = new CompletableFuture<>();

    @Test
    void shouldKeepNothingOfTheApplicationThatCreatesIt() throws Exception
    {
        assertCollected(deploy(() -> SharedThread.create("shared", () -> {})));
    }

    /** Aeron creates ordinary threads. */
    @Test
    void shouldPassNothingToAThreadOfUninterruptibleWork() throws Exception
    {
        assertCollected(deploy(() -> Uninterruptible.call(Thread::new)));
    }

    @Test
    void shouldStayInTheGroupOfAnApplicationThatHasLoadedPerigee()
    {
        final ThreadGroup group = new ThreadGroup("launcher");
        final Thread main = new Thread(group, () -> created.complete(SharedThread.create("shared", () -> {})));
        main.setContextClassLoader(SharedThread.class.getClassLoader());
        main.start();

        assertSame(group, created.join().getThreadGroup());
    }

    @Test
    void shouldReturnTheTaskOnlyInItsOwnThread()
    {
        final CompletableFuture<Runnable> seen = new CompletableFuture<>();
        final Runnable task = () -> seen.complete(SharedThread.currentTask());
        SharedThread.create("shared", task).start();

        assertSame(task, seen.join());
        assertNull(SharedThread.currentTask());
    }

    private void assertCollected(final Reference<ClassLoader> loader)
    {
        for (int i = 0; i < MAX_COLLECTIONS && !loader.refersTo(null); i++)
        {
            System.gc();
        }

        assertTrue(loader.refersTo(null), "the class loader of the application is still reachable");
        assertEquals(Thread.NORM_PRIORITY, created.join().getPriority());
    }

    @SuppressWarnings("unchecked")
    private Reference<ClassLoader> deploy(final Supplier<Thread> factory) throws Exception
    {
        final Loader loader = new Loader();
        final Constructor<?> constructor = loader.define(Application.class).getDeclaredConstructor();
        constructor.setAccessible(true);
        final ThreadGroup group = (ThreadGroup)constructor.newInstance();
        created.complete(((Function<Supplier<Thread>, Thread>)group).apply(factory));

        return new WeakReference<>(loader);
    }

    /** Calls the factory in a thread that refers to the application in each way that a new thread can inherit. */
    static final class Application extends ThreadGroup implements Function<Supplier<Thread>, Thread>
    {
        Application()
        {
            super("application");
        }

        @Override
        public Thread apply(final Supplier<Thread> factory)
        {
            final CompletableFuture<Thread> result = new CompletableFuture<>();
            final InheritableThreadLocal<Object> local = new InheritableThreadLocal<>();
            final Thread thread = new Thread(this, () ->
            {
                local.set(this);
                result.complete(factory.get());
            });
            thread.setContextClassLoader(getClass().getClassLoader());
            thread.setPriority(Thread.MIN_PRIORITY);
            thread.start();
            while (thread.isAlive())
            {
                Thread.yield();
            }

            return result.getNow(null);
        }
    }

    private static final class Loader extends ClassLoader
    {
        Class<?> define(final Class<?> type) throws IOException
        {
            try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class"))
            {
                final byte[] code = file.readAllBytes();
                return defineClass(type.getName(), code, 0, code.length);
            }
        }
    }
}
