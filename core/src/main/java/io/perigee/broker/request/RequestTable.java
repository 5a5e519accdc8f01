package io.perigee.broker.request;

import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

import java.util.Queue;
import java.util.function.Supplier;

/** Makes the request of each frame. Features fill it before the start; then it belongs to ingress. */
public final class RequestTable
{
    private static final int PREALLOCATED = 64;
    private static final int MAX_KEPT = 4096;

    private final Int2ObjectHashMap<Supplier<Request>> byTemplate = new Int2ObjectHashMap<>();

    /** Add a request that is made for each frame. */
    public void add(final Supplier<Request> factory)
    {
        put(factory.get().templateId, factory);
    }

    /** Add a request that clients repeat while they consume. The ack stage returns its instances. */
    public void addReused(final Supplier<Request> factory)
    {
        final Queue<Request> pool = new OneToOneConcurrentArrayQueue<>(MAX_KEPT);
        for (int i = 0; i < PREALLOCATED; i++)
        {
            pool.offer(factory.get());
        }
        put(pool.peek().templateId, () ->
        {
            final Request kept = pool.poll();
            final Request request = null == kept ? factory.get() : kept;
            request.pool = pool;
            return request;
        });
    }

    /** A request for the frames of a template; null if they are no requests. */
    public Request take(final int templateId)
    {
        final Supplier<Request> source = byTemplate.get(templateId);
        return null == source ? null : source.get();
    }

    private void put(final int templateId, final Supplier<Request> source)
    {
        if (null != byTemplate.put(templateId, source))
        {
            throw new IllegalStateException("two requests have the template " + templateId);
        }
    }
}
