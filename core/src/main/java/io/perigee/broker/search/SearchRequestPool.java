package io.perigee.broker.search;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.request.Feature;
import io.perigee.broker.request.RequestTable;
import io.perigee.broker.session.Session;
import io.perigee.broker.state.Signals;
import io.perigee.broker.timer.WaitingTimers;
import io.perigee.broker.topic.TopicTable;
import io.perigee.protocol.RecordSearch;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

import java.util.Queue;
import java.util.stream.Stream;

/**
 * Searches that wait for housekeeping, which alone reads the files that they need, or for delivery, which has the last
 * values. Their number is bounded, and further ones are refused. A long search delays other searches only.
 */
public final class SearchRequestPool implements Feature
{
    final Queue<SearchRequest> forHousekeeping;
    final Queue<SearchRequest> forDelivery;

    private final SearchRequest[] searches;
    private final TopicTable topics;
    private final WaitingTimers.Source timers;
    private final RecordWriter writer;
    private final Signals signals;

    public SearchRequestPool(
        final int capacity,
        final TopicTable topics,
        final WaitingTimers.Source timers,
        final RecordWriter writer,
        final Signals signals)
    {
        this.signals = signals;
        this.topics = topics;
        this.timers = timers;
        this.writer = writer;
        forHousekeeping = new OneToOneConcurrentArrayQueue<>(capacity);
        forDelivery = new OneToOneConcurrentArrayQueue<>(capacity);
        searches = new SearchRequest[capacity];
        for (int i = 0; i < capacity; i++)
        {
            searches[i] = new SearchRequest();
        }
    }

    @Override
    public void addRequests(final RequestTable requests)
    {
        requests.add(() -> new MessageQueryRequest(this, topics, timers, writer));
    }

    /**
     * Take a search that is free; a user gets at most half of them. Ingress only.
     *
     * @return null if there is none.
     */
    SearchRequest claim(final Session session)
    {
        if (null != session.user && 2 * Stream.of(searches).filter((search) ->
            SearchRequest.State.FREE != search.state() && session.user == search.session.user).count() >=
            searches.length)
        {
            return null;
        }

        for (final SearchRequest search : searches)
        {
            if (SearchRequest.State.FREE == search.state())
            {
                search.session = session;
                search.transition(SearchRequest.State.CLAIMED);
                return search;
            }
        }
        return null;
    }

    /** Pass a search to the agent that does it. Ack only. */
    void submit(final SearchRequest search)
    {
        final boolean isOfValues = RecordSearch.isKind(search.kind) && RecordSearch.DELAYED != search.kind;
        search.transition(SearchRequest.State.SUBMITTED);
        (isOfValues ? forDelivery : forHousekeeping).add(search);
        if (!isOfValues)
        {
            signals.wakeHousekeeping();
        }
    }
}
