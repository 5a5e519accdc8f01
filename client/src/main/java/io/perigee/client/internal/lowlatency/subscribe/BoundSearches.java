package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.Bound;
import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayDeque;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * The searches of one session for the {@linkplain Bound bounds} of a period, a few at a time. An end in the future
 * stays <i>open</i>. Only the first open search is repeated, and the others follow when that has its result.
 */
final class BoundSearches
{
    /** A broker has room for 16 searches of all its clients, and each refusal costs a pause. */
    static final int MAX_RUNNING = 4;

    private static final long BUSY_MS = 20;
    private static final long REFUSED_MS = 250;
    /** The clock of the broker may step. */
    private static final long MAX_PAUSE_MS = 1_000;

    private final ArrayDeque<Search> due = new ArrayDeque<>();
    private final ArrayDeque<Search> open = new ArrayDeque<>();
    private final Connection connection;
    private final BoundCalls<Search> running;
    private int unansweredCount;
    private long nowNs;
    private long pauseEndNs;

    private static final class Search
    {
        private final String topic;
        private final ToLongFunction<RequestProxy> request;
        private final Predicate<Bound> receiver;
        private boolean isAnswered;

        Search(final String topic, final ToLongFunction<RequestProxy> request, final Predicate<Bound> receiver)
        {
            this.topic = topic;
            this.request = request;
            this.receiver = receiver;
        }
    }

    BoundSearches(final Connection connection)
    {
        this.connection = connection;
        running = connection.calls().bind(this::onAnswer);
    }

    /** Forget the searches of the last session. */
    void clear(final long timeNs)
    {
        due.clear();
        open.clear();
        running.cancelAll();
        unansweredCount = 0;
        pauseEndNs = timeNs;
    }

    /** @param receiver returns false to leave the search open. */
    void add(final String topic, final ToLongFunction<RequestProxy> request, final Predicate<Bound> receiver)
    {
        due.add(new Search(topic, request, receiver));
        unansweredCount++;
    }

    /** Whether each search has had an answer. */
    boolean areAnswered()
    {
        return 0 == unansweredCount;
    }

    /** Whether each search has had its result. */
    boolean areDone()
    {
        return due.isEmpty() && open.isEmpty() && running.isEmpty();
    }

    void poll(final long timeNs)
    {
        nowNs = timeNs;
        if (nowNs - pauseEndNs < 0)
        {
            return;
        }
        if (!open.isEmpty() && due.isEmpty() && running.isEmpty())
        {
            due.add(open.remove());
        }
        while (!due.isEmpty() && running.size() < MAX_RUNNING &&
            running.add(due.element(), due.element().request.applyAsLong(connection.calls().requests())))
        {
            due.remove();
        }
    }

    private void onAnswer(final Search search, final Answer answer)
    {
        switch (answer.status())
        {
            case OK -> onBound(search, Bound.of(answer));
            case TOPIC_NOT_FOUND, QUEUE_NOT_FOUND -> connection.session().end(ErrorCode.TOPIC_CHANGED, search.topic);
            default ->
            {
                final boolean isBusy = ErrorCode.SEARCH_BUSY == answer.status();
                if (!search.isAnswered)
                {
                    connection.fault(answer.status(), "the period in '" + search.topic + "' was not found");
                }
                due.add(search);
                pauseEndNs = nowNs + MILLISECONDS.toNanos(isBusy ? BUSY_MS : REFUSED_MS);
            }
        }
    }

    private void onBound(final Search search, final Bound bound)
    {
        final boolean wasOpen = search.isAnswered;
        unansweredCount -= wasOpen ? 0 : 1;
        search.isAnswered = true;
        if (!search.receiver.test(bound))
        {
            open.addFirst(search);
            pauseEndNs = wasOpen ? nowNs + MILLISECONDS.toNanos(Math.min(bound.openMs(), MAX_PAUSE_MS)) : pauseEndNs;
        }
        else if (wasOpen)
        {
            due.addAll(open);
            open.clear();
        }
    }
}
