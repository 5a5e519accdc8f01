package io.perigee.nameserver;

import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

import java.util.List;
import java.util.Queue;

/**
 * The placements in a broker's log, as its {@link RegistrationAgent} reaches them from another thread.
 *
 * @param committed the broker changes them.
 * @param fetched   pages from the NameServers, which the broker has yet to append.
 */
public record PlacementStore(Placements committed, Queue<List<Placement>> fetched)
{
    private static final int MAX_FETCHED_PAGES = 64;

    public PlacementStore()
    {
        this(new Placements(), new OneToOneConcurrentArrayQueue<>(MAX_FETCHED_PAGES));
    }
}
