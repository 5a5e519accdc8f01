package io.perigee.journal.storage;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A file system as a process with a limit of open files sees it. Counts open files and mappings.
 */
public final class LimitedStorage
{
    private static final Set<String> OPENING = Set.of("create", "open", "openForPages", "openForReading");

    public final StorageIo storageIo;
    public final AtomicInteger openFiles = new AtomicInteger();
    public final AtomicInteger directOpens = new AtomicInteger();
    public final AtomicInteger mappings = new AtomicInteger();
    public final AtomicInteger maxMappings = new AtomicInteger();
    public volatile long limit;

    public LimitedStorage(final StorageIo target, final long limit)
    {
        this.limit = limit;
        storageIo = proxy(StorageIo.class, (proxy, method, arguments) ->
        {
            if (!OPENING.contains(method.getName()))
            {
                return "openFileLimit".equals(method.getName()) ? this.limit : call(target, method, arguments);
            }
            if (openFiles.get() >= this.limit)
            {
                throw StorageErrors.translate("open", (Path)arguments[0], new IOException("Too many open files"));
            }
            directOpens.addAndGet("openForPages".equals(method.getName()) ? 1 : 0);
            return counted(StorageFile.class, call(target, method, arguments), openFiles);
        });
    }

    private <T> T counted(final Class<T> type, final Object target, final AtomicInteger count)
    {
        final AtomicBoolean isClosed = new AtomicBoolean();
        count.incrementAndGet();
        maxMappings.accumulateAndGet(mappings.get(), Math::max);
        return proxy(type, (proxy, method, arguments) ->
        {
            if ("close".equals(method.getName()) && !isClosed.getAndSet(true))
            {
                count.decrementAndGet();
            }
            final Object result = call(target, method, arguments);
            return "map".equals(method.getName()) ? counted(MappedRegion.class, result, mappings) : result;
        });
    }

    private static <T> T proxy(final Class<T> type, final InvocationHandler handler)
    {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, handler));
    }

    private static Object call(final Object target, final Method method, final Object[] arguments) throws Throwable
    {
        try
        {
            return method.invoke(target, arguments);
        }
        catch (final InvocationTargetException ex)
        {
            throw ex.getCause();
        }
    }
}
