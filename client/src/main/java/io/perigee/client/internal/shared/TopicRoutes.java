package io.perigee.client.internal.shared;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;

import java.util.List;

/**
 * Follows the routes of topics: at which brokers they are. It asks the NameServers for a new topic at once, for one
 * without a route soon again, and for all others every {@link ClientContext#ROUTE_INTERVAL}. Belongs to one thread.
 * <p>
 * Routes are complete unless they are reported as partial, and sorted by the names of the brokers. A broker that stops
 * stays in the routes of its topics, as {@linkplain BrokerInfo#isAway() away}.
 */
public interface TopicRoutes extends AutoCloseable
{
    /**
     * Receives each answer, and the reason if there is none.
     */
    @FunctionalInterface
    interface Listener
    {
        /**
         * The route of a topic is known, or not.
         *
         * @param brokers with the topic, one replica for each name; empty if the code is not OK.
         * @param code    {@link ErrorCode#OK}, or why there is no new route. The last one may still be right.
         */
        void onRoute(String topic, List<BrokerInfo> brokers, ErrorCode code);

        /**
         * Brokers may be missing, because the NameServers have just started or the topic is being created. Another
         * answer follows soon. By default this is reported as {@link ErrorCode#ROUTE_INCOMPLETE}.
         *
         * @param brokers that are known to have the topic; may be empty.
         */
        default void onPartialRoute(final String topic, final List<BrokerInfo> brokers)
        {
            onRoute(topic, List.of(), ErrorCode.ROUTE_INCOMPLETE);
        }
    }

    /**
     * Follow another topic.
     */
    void add(String topic);

    /**
     * Follow a topic no longer.
     */
    default void remove(final String topic)
    {
    }

    /**
     * Ask soon for a topic that is followed, because its route may have changed.
     */
    default void refresh(final String topic)
    {
    }

    /**
     * Why a broker has refused to create a missing topic, for error texts; empty if none has.
     */
    default String explanation(final String topic)
    {
        return "";
    }

    /** Why access control has kept a missing topic from being created; null if it has not. */
    default PerigeeException refusal(final String topic)
    {
        return null;
    }

    /**
     * Ask, and report answers to the listener. Never waits.
     *
     * @return how much was done; 0 if nothing.
     */
    int poll();

    /**
     * The NameServers, each with the reason why it did not answer, for error texts.
     */
    String nameServers();

    /**
     * Follow no topic any more. Idempotent.
     */
    @Override
    void close();
}
