package io.perigee.client.internal.lowlatency.session;

import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.Object2LongHashMap;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Requests of one kind that end with their session, such as commits and leases. They do not allocate, and are not
 * repeated: their owner writes the next ones from its own state.
 *
 * @param <S> the subject of a request, such as a queue.
 */
public final class BoundCalls<S>
{
    private final Long2ObjectHashMap<S> subjects = new Long2ObjectHashMap<>();
    private final Object2LongHashMap<S> latest = new Object2LongHashMap<>(0);
    private final Long2ObjectHashMap<BoundCalls<?>> table;
    private final BiConsumer<S, Answer> listener;

    BoundCalls(final Long2ObjectHashMap<BoundCalls<?>> table, final BiConsumer<S, Answer> listener)
    {
        this.table = table;
        this.listener = listener;
    }

    /**
     * Await the answer to a request.
     *
     * @param written the result of a method of a {@link RequestProxy}.
     * @return false if the request was not written.
     */
    public boolean add(final S subject, final long written)
    {
        if (written > 0)
        {
            table.put(written, this);
            subjects.put(written, subject);
            latest.put(subject, written);
        }
        return written > 0;
    }

    /** The number of unanswered requests. */
    public int size()
    {
        return subjects.size();
    }

    public boolean isEmpty()
    {
        return subjects.isEmpty();
    }

    /** Whether the latest request of a subject is unanswered. */
    public boolean contains(final S subject)
    {
        return latest.containsKey(subject);
    }

    /** Ignore the answer to the latest request of a subject. */
    public void cancel(final S subject)
    {
        subjects.remove(latest.removeKey(subject));
    }

    /** Ignore all answers. Returns the subjects of the unanswered requests. */
    public List<S> cancelAll()
    {
        if (isEmpty())
        {
            return List.of();
        }
        final List<S> unanswered = new ArrayList<>(subjects.values());
        subjects.clear();
        latest.clear();
        return unanswered;
    }

    void onAnswer(final long written, final Answer answer)
    {
        final S subject = subjects.remove(written);
        if (null != subject)
        {
            answer.isLatest = written == latest.getValue(subject);
            if (answer.isLatest)
            {
                latest.removeKey(subject);
            }
            listener.accept(subject, answer);
        }
    }
}
