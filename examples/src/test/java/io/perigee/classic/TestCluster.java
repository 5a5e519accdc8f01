package io.perigee.classic;

import io.perigee.client.ClientContext;
import io.perigee.client.exception.MQClientException;
import io.perigee.protocol.access.Policy;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Running brokers and NameServers. Used by the test's thread.
 */
public interface TestCluster
{
    /** The shape of a cluster. */
    enum Topology
    {
        ONE_BROKER(List.of("b0")),
        /** They start in another order than that of their names. */
        THREE_BROKERS(List.of("b2", "b0", "b1")),
        RAFT_GROUP(List.of("b0", "b0", "b0"));

        private final List<String> processNames;

        Topology(final List<String> processNames)
        {
            this.processNames = processNames;
        }

        /** The broker name of each process. */
        List<String> processNames()
        {
            return processNames;
        }

        /** The names in a route, sorted. */
        List<String> brokerNames()
        {
            return processNames.stream().distinct().sorted().toList();
        }
    }

    Topology topology();

    String nameServers();

    /** The file of one of the {@link Users}; null if the cluster is not secured. */
    Path credentials(String user);

    /** Returns when all brokers have stored the policy. */
    void applyPolicy(Policy policy);

    default ClientContext newContext(final String user)
    {
        return new ClientContext().nameServers(nameServers()).credentials(credentials(user));
    }

    /** The time of day. */
    long nowMs();

    /** Let a millisecond pass. */
    void pause();

    /** Restart all NameServers at once. They may not know any broker yet when this returns. */
    void restartNameServers();

    /** Restart the process that serves {@code b0}, and wait until it is back. A Raft group changes its leader. */
    void restartBroker();

    default void await(final String what, final Callable<Boolean> condition)
    {
        final long deadlineMs = nowMs() + Application.TIMEOUT_MS;
        MQClientException lastFailure = null;
        while (nowMs() < deadlineMs)
        {
            try
            {
                if (condition.call())
                {
                    return;
                }
            }
            catch (final MQClientException ex)
            {
                lastFailure = ex;
            }
            catch (final Exception ex)
            {
                throw new AssertionError(what, ex);
            }
            pause();
        }
        throw new AssertionError("not within " + Application.TIMEOUT_MS + " ms: " + what, lastFailure);
    }
}
