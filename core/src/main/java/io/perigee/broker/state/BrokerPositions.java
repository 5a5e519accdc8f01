package io.perigee.broker.state;

import io.perigee.pipeline.Position;
import io.perigee.transport.CounterFactory;

/**
 * How far each agent has come in the log, and the term in which that is so. One writer each: the sequencer of append,
 * commit and the term, the flusher of durable, the dispatcher of dispatch. Always {@code dispatch <= commit <= append},
 * and {@code durable <= append}.
 */
public final class BrokerPositions
{
    private final Position append;
    private final Position durable;
    private final Position commit;
    private final Position dispatch;
    private final PlainMessages plainMessages = new PlainMessages();
    private volatile Term term;

    public BrokerPositions(final CounterFactory counters)
    {
        append = new Position(counters.newCounter(BrokerCounters.TYPE_APPEND, "append position"));
        durable = new Position(counters.newCounter(BrokerCounters.TYPE_DURABLE, "durable position"));
        commit = new Position(counters.newCounter(BrokerCounters.TYPE_COMMIT, "commit position"));
        dispatch = new Position(counters.newCounter(BrokerCounters.TYPE_DISPATCH, "dispatch position"));
    }

    public Position append()
    {
        return append;
    }

    public Position durable()
    {
        return durable;
    }

    public Position commit()
    {
        return commit;
    }

    public Position dispatch()
    {
        return dispatch;
    }

    public PlainMessages plainMessages()
    {
        return plainMessages;
    }

    /** The term at hand. */
    public Term term()
    {
        return term;
    }

    /**
     * Go to another term. The sequencer, or the thread that launches the broker.
     *
     * @param newTerm that has not begun yet.
     */
    public void term(final Term newTerm)
    {
        term = newTerm;
    }
}
