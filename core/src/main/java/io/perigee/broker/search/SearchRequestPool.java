package io.perigee.broker.search;

import io.perigee.broker.request.Feature;
import io.perigee.broker.request.RequestTable;
import io.perigee.broker.session.Session;

import java.util.stream.Stream;

/**
 * Searches that wait for housekeeping, which alone reads the files that they need. Their number is bounded, and further
 * ones are refused. A long search delays other searches only.
 */
public final class SearchRequestPool implements Feature
{
    private final SearchRequest[] searches;
    private int nextSubmitted;

    public SearchRequestPool(final int capacity)
    {
        searches = new SearchRequest[capacity];
        for (int i = 0; i < capacity; i++)
        {
            searches[i] = new SearchRequest();
        }
    }

    @Override
    public void addRequests(final RequestTable requests)
    {
        requests.add(() -> new MessageQueryRequest(this));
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

    /**
     * The next search to do, each in its turn. Housekeeping only.
     *
     * @return null if there is none.
     */
    SearchRequest next()
    {
        for (int i = 0; i < searches.length; i++)
        {
            final int index = (nextSubmitted + i) % searches.length;
            if (SearchRequest.State.SUBMITTED == searches[index].state())
            {
                nextSubmitted = index + 1;
                return searches[index];
            }
        }
        return null;
    }
}
